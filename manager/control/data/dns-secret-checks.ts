/** Refuses a secret for DNS challenges that the leader could not use at its next order. */
import { explain, ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { readDnsSecret } from '#manager/traffic/certificates/acme-secret';
import { swarmLabels } from '#model/alerts/records';
import { secretNamed } from '#model/secrets/named';
import { parseLabel, readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import type { ClusterSpec, Secret } from '#proto/gen/swarm';

const { acmeDns, acmeDnsSecret } = settings;

/** Checks only a change of the provider or the secret, so that a bad pair blocks no other update. */
export function refuseBadDnsSettings(view: ReadTx, { annotations }: ClusterSpec): void {
  const [labels, stored] = [annotations?.labels ?? {}, swarmLabels(view)];
  const dns = readStored(labels, acmeDns);
  const isSame = [acmeDns, acmeDnsSecret].every(({ name }) => labels[name] === stored[name]);
  if (dns === undefined || isSame) return;
  const name = labels[acmeDnsSecret.name] ?? '';
  parseLabel(acmeDnsSecret.name, () => readDnsSecret(dns, name, secretNamed(view, name)));
}

/** Refuses new data for the secret that the swarm names. `swarm init` names it before it exists. */
export function refuseBadDnsSecret(view: ReadTx, next: Secret): void {
  const labels = swarmLabels(view);
  const dns = readStored(labels, acmeDns);
  const name = next.spec?.annotations?.name ?? '';
  if (dns === undefined || labels[acmeDnsSecret.name] !== name) return;
  const stored = secretNamed(view, name)?.spec?.data;
  if (stored && next.spec && Buffer.compare(stored, next.spec.data) === 0) return;
  try {
    readDnsSecret(dns, name, next);
  } catch (error) {
    throw new ShoalError('invalid_argument', `with the new data, ${explain(error)}`);
  }
}
