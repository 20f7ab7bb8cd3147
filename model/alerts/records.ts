/** What the swarm stores about alerts, and the settings that name their secrets. */
import { AlertFailure, AlertLedger, AlertMute, type Cluster } from '#proto/gen/swarm';
import { type Labels, settings } from '../settings/table.ts';
import { StoredKind } from '../stored/stored-kind.ts';

export const ledgerKey = 'swarm';
export const alertLedgers = new StoredKind('shoal.alert-ledger', AlertLedger);
/** The key is a `Destination`. */
export const alertFailures = new StoredKind('shoal.alert-failure', AlertFailure);
/** The key is the scope. */
export const alertMutes = new StoredKind('shoal.alert-mute', AlertMute);

export const destinations = ['receiver', 'heartbeat'] as const;
export type Destination = (typeof destinations)[number];

export const secretSettings = {
  receiver: settings.alertSecret,
  heartbeat: settings.alertHeartbeatSecret,
} as const;

export interface ClusterView {
  readonly cluster: { all(): readonly Cluster[] };
}

export function swarmLabels(view: ClusterView): Labels {
  return view.cluster.all()[0]?.spec?.annotations?.labels ?? {};
}

/** Empty if the destination is not set. */
export function secretNameOf(labels: Labels, destination: Destination): string {
  return labels[secretSettings[destination].name] ?? '';
}

export function hasAlerts(labels: Labels): boolean {
  return destinations.some((one) => secretNameOf(labels, one) !== '');
}

/** The names of secrets are unique ignoring case. */
export function destinationsUsing(view: ClusterView, secretName: string): Destination[] {
  const [labels, name] = [swarmLabels(view), secretName.toLowerCase()];
  return destinations.filter((one) => name && secretNameOf(labels, one).toLowerCase() === name);
}
