/** The settings of the swarm that a rehearsal accepts. It refuses all others, also later ones. */
import { isRehearsal } from '#model/rebuild/record';
import { rehearsalRefusal } from '#model/rebuild/refusal';
import { type Labels, type Setting, settings, settingsOn } from '#model/settings/table';
import type { ResourceLookup } from '#model/stored/stored-kind';

const inwardSettings: readonly Setting[] = [
  ...[settings.allow, settings.requireSignature, settings.edgeConstraint, settings.trustedProxies],
  ...[settings.dashboardHost, settings.dashboardCertificate, settings.publicTraffic],
  ...[settings.defaultUserns, settings.logRetention],
];

/** Throws `failed_precondition`. A setting may keep the value that production had, or lose it. */
export function refuseOutwardSettings(view: ResourceLookup, before?: Labels, after?: Labels): void {
  if (!isRehearsal(view)) return;
  const changed = settingsOn('cluster')
    .filter((setting) => !inwardSettings.includes(setting))
    .find(({ name }) => after?.[name] && after[name] !== before?.[name]);
  if (changed !== undefined) throw rehearsalRefusal(`set ${changed.name}`);
}
