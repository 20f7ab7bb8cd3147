/** Reads the certificate of a route from the secret that its service names. */
import { isShoalError, orError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { type Bundle, coversHost, pemText, readBundle } from '#lib/tls/bundle';
import type { Secret } from '#proto/gen/swarm';
import { type SecretsView, secretNamed } from '../secrets/named.ts';

const shownNamesMax = 5;

const bundles = new WeakMap<Secret, Bundle | string>();

function read({ spec }: Secret): Bundle | string {
  const bundle = orError(() => readBundle(pemText(spec?.data ?? new Uint8Array(0))));
  if (!isShoalError(bundle)) return bundle;
  return `secret ${spec?.annotations?.name} cannot serve as a certificate: ${bundle.message}`;
}

/** Returns the content of the secret, or why it is unusable. Reads each secret once. */
export function bundleIn(secret: Secret): Bundle | string {
  const bundle = bundles.get(secret) ?? read(secret);
  bundles.set(secret, bundle);
  return bundle;
}

export function missingIssuerText(name: string): string {
  return (
    `secret ${name} lacks the issuer of its certificate, so clients may refuse it: ` +
    'add the intermediate (fullchain.pem), or your own root if that has signed it'
  );
}

/** Returns the certificate for `host`, or why there is none. Does not look at its validity. */
export function secretCertificate(view: SecretsView, name: string, host: string): Bundle | string {
  const secret = secretNamed(view, name);
  if (secret === undefined) {
    return `secret ${printable(name, 100)} does not exist: create it from a PEM file with the certificate and its key`;
  }
  const bundle = bundleIn(secret);
  if (typeof bundle === 'string' || coversHost(bundle, host)) return bundle;
  const { names } = bundle;
  const more = names.length > shownNamesMax ? ` and ${names.length - shownNamesMax} more` : '';
  const actual =
    names.length === 0
      ? 'it has no DNS names (subjectAltName), and clients ignore the common name'
      : `it is for ${printable(names.slice(0, shownNamesMax).join(', '))}${more}`;
  return `the certificate in secret ${name} is not for ${host}: ${actual}`;
}
