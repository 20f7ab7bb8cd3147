/** The settings that the rules with one issuer and client id share. */
import { explain, ShoalError } from '#lib/errors';
import type { Provider } from '#lib/oidc/issuers';
import { readCertificates } from '#lib/tls/bundle';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { providerIdOf, providerSettings, rulesOf } from '#model/access/trust';
import type { ProviderSettings, Trust } from '#proto/gen/swarm';
import { validateProviderSettings } from './validate-trust.ts';

const rootsMax = 10;

/** Drops whatever else the file has, such as a key. */
function rootsIn(pem: string): string {
  try {
    return readCertificates(pem, rootsMax).join('');
  } catch (error) {
    throw new ShoalError('invalid_argument', `invalid CA of the issuer: ${explain(error)}`);
  }
}

/** The stored settings, with any `changes`. Throws `invalid_argument`. */
export function providerWith(
  view: ReadTx,
  trust: Trust,
  changes?: ProviderSettings,
): Provider & { readonly redirectPort: number; readonly redirectHost: string } {
  if (changes !== undefined) validateProviderSettings(changes);
  const stored = providerSettings.get(view, providerIdOf(trust));
  const { scopes = '', onlyScopes = false } =
    (changes?.scopes === undefined ? stored : changes) ?? {};
  return {
    issuer: trust.issuer,
    clientId: trust.clientId,
    caPem: (changes?.caPem && rootsIn(changes.caPem)) ?? stored?.caPem ?? '',
    clientSecret: changes?.clientSecret ?? stored?.clientSecret ?? '',
    scopes,
    onlyScopes: onlyScopes && scopes !== '',
    redirectHost: changes?.redirectHost ?? stored?.redirectHost ?? '',
    redirectPort: changes?.redirectPort ?? stored?.redirectPort ?? 0,
  };
}

export function saveProvider(
  tx: WriteTx,
  trust: Trust,
  changes: ProviderSettings | undefined,
): void {
  providerSettings.put(tx, providerIdOf(trust), providerWith(tx, trust, changes));
}

/** A client secret goes with the last rule that uses it. */
export function pruneProviders(tx: WriteTx): void {
  const used = new Set(rulesOf(tx).map(({ trust }) => providerSettings.idOf(providerIdOf(trust))));
  for (const { id } of providerSettings.resources(tx)) if (!used.has(id)) tx.remove('resource', id);
}

export function shownProviders(view: ReadTx): Record<string, ProviderSettings> {
  return Object.fromEntries(
    rulesOf(view).map(({ trust }) => {
      const provider = providerWith(view, trust);
      return [
        providerIdOf(trust),
        { ...provider, clientSecret: provider.clientSecret && 'hidden' },
      ];
    }),
  );
}
