/** Reads the stored settings with which certificates are ordered. */

import { type AcmeSettings, acmeSettingsOf } from '#manager/model/acme-settings';
import type { ReadTx } from '#manager/state/store/types';
import { secretNamed } from '#model/secrets/named';

/** The digest also changes with a new version of the secret for DNS. */
export function acmeIn(view: ReadTx): { acme: AcmeSettings | undefined; digest: string } {
  const acme = acmeSettingsOf(view.cluster.all()[0]);
  if (acme === undefined) return { acme, digest: '' };
  return { acme, digest: `${acme.digest}${secretNamed(view, acme.dnsSecret)?.id ?? ''}` };
}
