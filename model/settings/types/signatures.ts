/** The value of the label `shoal.require-signature`: `PREFIX=KEY,…`, one entry for each key. */
import { unlessInvalid } from '#lib/errors';
import { parseImageReference } from '../../base/image-reference.ts';
import type { ValueType } from '../values.ts';

/** The public keys for each prefix, as DER in base64. */
export type SignatureRules = ReadonlyMap<string, readonly string[]>;

/** Each node gets all of them in its session. */
const entriesMax = 64;
/** Each key is tried on each signature. A rotation needs two. */
const keysPerPrefixMax = 8;

const hubHost = /^(?:(?:index\.|registry-1\.|registry\.)?docker\.io|registry\.hub\.docker\.com)$/;
/** How the public keys of ECDSA P-256, and of RSA with 2048 to 4096 bits, begin. */
const publicKey =
  /^(?:MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE[A-Za-z0-9+/]{86}==|MII(?:BI|Bo|CI)jANBgkqhkiG9w0BAQEFAAOC[A-Za-z0-9+/]{364,708}={0,2})$/;

export function isSupportedKey(key: string): boolean {
  return publicKey.test(key);
}

/** One spelling for all that reach the same registry. */
export function registryKey(domain: string): string {
  const host = domain
    .toLowerCase()
    .replace(/:(\d+)$/, (_, port) => `:${Number(port)}`)
    .replace(/:(?:443|80)$/, '');
  return hubHost.test(host) ? 'docker.io' : host;
}

/** Returns the prefix with its registry, or undefined if it is not the start of an image's name. */
export function plainPrefix(text: string): string | undefined {
  const name = text.trim().replace(/\/$/, '');
  // A name with two more segments gets no `library/`, and a lone host counts as a registry.
  const parsed = unlessInvalid(() => parseImageReference(`${name}/x/x`));
  if (parsed === undefined) return undefined;
  return `${registryKey(parsed.domain)}/${parsed.path}`.slice(0, -'/x/x'.length);
}

/** Never throws. An unusable key stays in its rule, where it admits nothing. */
export function readRules(text: string): SignatureRules {
  const rules = new Map<string, string[]>();
  for (const entry of text.split(',').filter((one) => one !== '')) {
    const [written = '', ...rest] = entry.split('=');
    const prefix = plainPrefix(written) ?? '';
    rules.set(prefix, [...new Set([...(rules.get(prefix) ?? []), rest.join('=')])]);
  }
  return rules;
}

export function rulesText(rules: SignatureRules): string {
  return [...rules].flatMap(([prefix, keys]) => keys.map((key) => `${prefix}=${key}`)).join(',');
}

/** Its errors never quote the text, which may be a private key. */
function parse(text: string): SignatureRules {
  if (text.split(',').length > entriesMax) throw new Error(`it has more than ${entriesMax} keys`);
  const rules = readRules(text);
  for (const [prefix, keys] of rules) {
    if (prefix === '') throw new Error('an entry does not begin with a registry or a repository');
    if (!keys.every(isSupportedKey)) {
      throw new Error('an entry has no public key of ECDSA P-256 or RSA, as DER in base64');
    }
    if (keys.length > keysPerPrefixMax) {
      throw new Error(`${prefix} has more than ${keysPerPrefixMax} keys`);
    }
  }
  return rules;
}

export const signatureRules: ValueType<SignatureRules> = {
  syntax: 'PREFIX=KEY,… with each public key as DER in base64',
  parse,
};
