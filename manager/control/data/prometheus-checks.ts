/** Refuses a secret that cannot be the login at Prometheus. It may be named before it exists. */

import type { ReadTx } from '#manager/state/store/types';
import type { ClusterSpec, Secret } from '#proto/gen/swarm';
import { swarmLabels } from '#proto/model/alerts/records';
import { secretNamed } from '#proto/model/secrets/named';
import { loginHeaders } from '#proto/model/secrets/prometheus-login';
import { settings } from '#proto/model/settings/table';

const label = settings.prometheusSecret.name;

export function refuseBadPrometheusSettings(view: ReadTx, { annotations }: ClusterSpec): void {
  const name = annotations?.labels[label] ?? '';
  const secret = secretNamed(view, name)?.spec;
  if (secret !== undefined && name !== swarmLabels(view)[label]) loginHeaders(secret);
}

export function refuseBadPrometheusSecret(view: ReadTx, { spec }: Secret): void {
  if (spec !== undefined && spec.annotations?.name === swarmLabels(view)[label]) loginHeaders(spec);
}
