/** Keeps the settings of alerts, and the secrets that they name, usable. */
import { ShoalError } from '#lib/errors';
import { addressIn, addressOf } from '#manager/health/alerts/address';
import type { ReadTx } from '#manager/state/store/types';
import {
  destinations,
  destinationsUsing,
  hasAlerts,
  secretNameOf,
  secretSettings,
  swarmLabels,
} from '#model/alerts/records';
import { parseLabel } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { hasSameTopic } from '#model/settings/validate';
import type { ClusterSpec, Secret } from '#proto/gen/swarm';

export function refuseBadAlertSettings(view: ReadTx, { annotations }: ClusterSpec): void {
  const labels = annotations?.labels ?? {};
  if (!hasAlerts(labels) || hasSameTopic(settings.alertSecret, labels, swarmLabels(view))) return;
  for (const one of destinations.filter((each) => secretNameOf(labels, each) !== '')) {
    parseLabel(secretSettings[one].name, () => addressOf(view, one, labels));
  }
}

export function refuseAlertsOfNewSwarm({ annotations }: ClusterSpec): void {
  if (!hasAlerts(annotations?.labels ?? {})) return;
  const message = 'a new swarm has no secret for alerts: create it, then use "shoal swarm update"';
  throw new ShoalError('invalid_argument', message);
}

export function refuseBadAlertSecret(view: ReadTx, { spec }: Secret): void {
  for (const one of destinationsUsing(view, spec?.annotations?.name ?? '')) {
    if (spec) addressIn(spec, one, swarmLabels(view));
  }
}

/** Throws `invalid_argument`, as for a secret that tasks use. */
export function refuseUsedForAlerts(view: ReadTx, { spec }: Secret): void {
  const name = spec?.annotations?.name ?? '';
  const [use] = destinationsUsing(view, name);
  if (use === undefined) return;
  const [flag] = secretSettings[use].flag.split(' ');
  const message = `secret '${name}' is in use as the swarm's ${flag}: first run shoal swarm update ${flag} ""`;
  throw new ShoalError('invalid_argument', message);
}
