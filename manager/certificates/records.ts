/** Reads and writes what the store holds about the certificates of routes. */
import type { ReadTx, WriteTx } from '#manager/store/types';
import type { HostCertificate } from '#proto/gen/swarm';
import { type AcmeSettings, acmeSettingsOf } from '#proto/model/edge/acme-settings';
import { hostCertificates } from '#proto/model/edge/certificates';
import { secretNamed } from '#proto/model/edge/secret-certificate';

export function storedCertificates(view: ReadTx): readonly HostCertificate[] {
  return hostCertificates.all(view);
}

/** Without a record, removes the stored one. Writes nothing if nothing changes. */
export function putCertificate(tx: WriteTx, host: string, record?: HostCertificate): void {
  hostCertificates.put(tx, host, record);
}

/** The digest also changes with a new version of the secret for DNS. */
export function acmeIn(view: ReadTx): { acme: AcmeSettings | undefined; digest: string } {
  const acme = acmeSettingsOf(view.cluster.all()[0]);
  if (acme === undefined) return { acme, digest: '' };
  return { acme, digest: `${acme.digest}${secretNamed(view, acme.dnsSecret)?.id ?? ''}` };
}
