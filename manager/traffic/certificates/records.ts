/** Reads the stored settings with which certificates are ordered. */
import type { ReadTx } from '#manager/state/store/types';
import { type AcmeSettings, acmeSettingsOf } from '#proto/model/edge/acme-settings';
import { secretNamed } from '#proto/model/secrets/named';

/** The digest also changes with a new version of the secret for DNS. */
export function acmeIn(view: ReadTx): { acme: AcmeSettings | undefined; digest: string } {
  const acme = acmeSettingsOf(view.cluster.all()[0]);
  if (acme === undefined) return { acme, digest: '' };
  return { acme, digest: `${acme.digest}${secretNamed(view, acme.dnsSecret)?.id ?? ''}` };
}
