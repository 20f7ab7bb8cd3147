/** Refuses a secret that cannot be the login at Prometheus. It may be named before it exists. */

import type { ReadTx } from '#manager/state/store/types';
import { loginHeaders } from '#manager/tasks/autoscale/prometheus-login';
import { swarmLabels } from '#model/alerts/records';
import { secretNamed } from '#model/secrets/named';
import { settings } from '#model/settings/table';
import type { ClusterSpec, Secret } from '#proto/gen/swarm';

const label = settings.prometheusSecret.name;

export function refuseBadPrometheusSettings(view: ReadTx, { annotations }: ClusterSpec): void {
  const name = annotations?.labels[label] ?? '';
  const secret = secretNamed(view, name)?.spec;
  if (secret !== undefined && name !== swarmLabels(view)[label]) loginHeaders(secret);
}

export function refuseBadPrometheusSecret(view: ReadTx, { spec }: Secret): void {
  if (spec !== undefined && spec.annotations?.name === swarmLabels(view)[label]) loginHeaders(spec);
}
