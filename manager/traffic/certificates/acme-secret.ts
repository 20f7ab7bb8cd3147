/** Reads the credentials for DNS challenges from the secret that the swarm names. */

import {
  type CloudflareTokens,
  parseCloudflareTokens,
  tokenAdvice,
} from '#lib/acme/cloudflare-token';
import type { HookOptions, UpdateOptions } from '#lib/acme/dns-publishers';
import { parseTsigKey } from '#lib/acme/tsig';
import { isShoalError, ShoalError } from '#lib/errors';
import { authorizationOf, unwrapped } from '#lib/text/secret-text';
import { decodeLoosely } from '#lib/text/text-file';
import type { DnsTarget } from '#model/settings/types/acme';
import type { Secret } from '#proto/gen/swarm';

/** A provider with its credentials. */
export type DnsAccess =
  | { readonly kind: 'cloudflare'; readonly tokens: CloudflareTokens }
  | ({ readonly kind: 'hook' } & Omit<HookOptions, 'ca'>)
  | ({ readonly kind: 'rfc2136' } & UpdateOptions);

function accessOf(dns: DnsTarget, text: string | undefined): DnsAccess {
  switch (dns.kind) {
    case 'cloudflare':
      return { ...dns, tokens: parseCloudflareTokens(text ?? '') };
    case 'hook':
      return { ...dns, authorization: authorizationOf(text ?? '') };
    case 'rfc2136':
      return { ...dns, key: text === undefined ? undefined : parseTsigKey(unwrapped(text)) };
  }
}

/**
 * `name` is empty if the swarm names no secret. Throws `failed_precondition` if the secret is
 * missing or unusable.
 */
export function readDnsSecret(dns: DnsTarget, name: string, secret: Secret | undefined): DnsAccess {
  if (name === '' && dns.kind === 'cloudflare') {
    const message = `--acme-dns cloudflare needs --acme-dns-secret, a secret with ${tokenAdvice}`;
    throw new ShoalError('failed_precondition', message);
  }
  if (name === '') return accessOf(dns, undefined);
  try {
    if (secret?.spec === undefined) throw new ShoalError('not_found', 'it does not exist');
    // Without its zero bytes, ASCII in UTF-16 is readable even if it has no byte-order mark.
    return accessOf(dns, decodeLoosely(Buffer.from(secret.spec.data)).replaceAll('\0', ''));
  } catch (error) {
    if (!isShoalError(error)) throw error;
    const message = `secret ${name} cannot serve as --acme-dns-secret: ${error.message}`;
    throw new ShoalError('failed_precondition', message);
  }
}
