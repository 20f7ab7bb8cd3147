/** Parses registry credentials in the forms that clients send and that services store. */
import { ShoalError } from '#lib/errors';
import { type Fields, isObject, tryParseJson } from '#lib/objects';

export interface RegistryAuth {
  readonly username: string;
  readonly password: string;
  readonly identityToken?: string;
  /** A bearer token for the registry. It replaces all other credentials. */
  readonly registryToken?: string;
}

/** Ignores the case of keys, because clients differ in it. */
function field(fields: Fields, name: string): string {
  const key = Object.keys(fields).find((candidate) => candidate.toLowerCase() === name);
  const value = key === undefined ? '' : fields[key];
  return typeof value === 'string' ? value : '';
}

/** `auth` is base64 of `user:password`, as in the client's config.json. */
function splitPair(auth: string): readonly [string, string] {
  const text = Buffer.from(auth, 'base64').toString();
  const colon = text.indexOf(':');
  return colon < 0 ? ['', ''] : [text.slice(0, colon), text.slice(colon + 1)];
}

/** Returns undefined if the object has no credentials. */
export function credentialsOf(fields: Fields): RegistryAuth | undefined {
  const [user, password] = splitPair(field(fields, 'auth'));
  const username = field(fields, 'username') || user;
  const identityToken = field(fields, 'identitytoken');
  const registryToken = field(fields, 'registrytoken');
  if (username === '' && identityToken === '' && registryToken === '') return undefined;
  return {
    username,
    password: field(fields, 'password') || password,
    ...(identityToken === '' ? {} : { identityToken }),
    ...(registryToken === '' ? {} : { registryToken }),
  };
}

/**
 * Decodes a JSON object in base64url. Returns undefined if it has no credentials. Errors:
 * invalid_argument with `advice` as the message, which never quotes the text.
 */
export function decodeCredentials(encoded: string, advice: string): RegistryAuth | undefined {
  if (encoded === '') return undefined;
  const value = tryParseJson(Buffer.from(encoded, 'base64url').toString());
  if (isObject(value)) return credentialsOf(value);
  throw new ShoalError('invalid_argument', advice);
}

export function hasCredentials(auth: RegistryAuth | undefined): boolean {
  return Boolean(auth?.username || auth?.identityToken || auth?.registryToken);
}
