/** Reads and writes what the store holds about the certificates of routes. */
import type { ReadTx, WriteTx } from '#manager/store/types';
import { HostCertificate } from '#proto/gen/swarm';
import { type AcmeSettings, acmeSettingsOf } from '#proto/model/edge/acme-settings';
import { certificateId, certificateIn, certificateKind } from '#proto/model/edge/certificates';
import { secretNamed } from '#proto/model/edge/secret-certificate';
import { putResource } from '#proto/model/volumes/resources';

export function storedCertificates(view: ReadTx): HostCertificate[] {
  return view.resource.where('kind', certificateKind).map(certificateIn);
}

/** Without a record, removes the stored one. Writes nothing if nothing changes. */
export function putCertificate(tx: WriteTx, host: string, record?: HostCertificate): void {
  const identity = { id: certificateId(host), kind: certificateKind };
  putResource(tx, identity, record && HostCertificate.encode(record));
}

/** The digest also changes with a new version of the secret for DNS. */
export function acmeIn(view: ReadTx): { acme: AcmeSettings | undefined; digest: string } {
  const acme = acmeSettingsOf(view.cluster.all()[0]);
  if (acme === undefined) return { acme, digest: '' };
  return { acme, digest: `${acme.digest}${secretNamed(view, acme.dnsSecret)?.id ?? ''}` };
}
