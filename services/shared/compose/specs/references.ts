/** What a service uses: networks, secrets and configs. */
import { definedFields, own } from '#lib/objects';
import type { NetworkAttachmentJson } from '#services/shared/api-types/specs';
import { modeDefault, type Reference } from '#services/shared/parse/reference';
import type { ProjectService } from '../load.ts';
import { defaultNetwork, networkKeysOf } from '../model/name-checks.ts';
import { declared, type Scope } from './scope.ts';

/** Networks of the node itself; containers there have no aliases. */
export const nodeNetworks: readonly string[] = ['host', 'none', 'bridge', 'default'];

export function attachmentsOf(
  name: string,
  service: ProjectService,
  scope: Scope,
): NetworkAttachmentJson[] {
  if (service.network_mode !== undefined) return [{ Target: service.network_mode }];
  const attachments = networkKeysOf(service).map((key): NetworkAttachmentJson => {
    const implicit = key === defaultNetwork ? {} : undefined;
    const Target = declared(scope, 'networks', key, implicit).name;
    const { aliases = [], driver_opts } = own(service.networks ?? {}, key) ?? {};
    const Aliases = nodeNetworks.includes(Target) ? undefined : [...aliases, name];
    return { Target, ...definedFields({ Aliases, DriverOpts: driver_opts }) };
  });
  return attachments.sort((a, b) => (a.Target < b.Target ? -1 : 1));
}

export function referencesOf(
  used: ProjectService['secrets'],
  kind: 'secrets' | 'configs',
  scope: Scope,
): Reference[] {
  const references = (used ?? []).map(
    ({ source = '', target = source, uid = '0', gid = '0', mode = modeDefault }): Reference => ({
      source: declared(scope, kind, source).name,
      file: { Name: target, UID: uid, GID: gid, Mode: mode },
    }),
  );
  // In the order of the stock client, so that deploying with either one updates nothing.
  return references.sort((a, b) => (a.source < b.source ? -1 : Number(a.source > b.source)));
}
