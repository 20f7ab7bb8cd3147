/**
 * Reads registry credentials: URL-safe base64 of JSON in a header, or JSON in the body of a login.
 * They are never logged and never part of an answer.
 */

import { ShoalError } from '#lib/errors';
import { isObject } from '#lib/objects';
import type { RegistryAuth } from '#machine/images/registry-client/credentials';
import { credentialsOf, decodeCredentials } from '#machine/images/registry-client/credentials';
import type { ApiRequest } from '../http/request.ts';

export const registryAuthHeader = 'x-registry-auth';
const invalidHeaderMessage =
  'invalid X-Registry-Auth header: want URL-safe base64 of a JSON object';

/** Undefined if the client sent no credentials. Throws `invalid_argument` if they are malformed. */
export function registryAuth(request: ApiRequest): RegistryAuth | undefined {
  return decodeCredentials(request.header(registryAuthHeader), invalidHeaderMessage);
}

/** The credentials and the name of the registry in the body of a login. */
export function loginOf(body: unknown): { readonly server: string; readonly auth: RegistryAuth } {
  const value = isObject(body) ? body : {};
  const auth = credentialsOf(value);
  if (auth === undefined) {
    throw new ShoalError('invalid_argument', 'login needs a username and a password, or a token');
  }
  const server = Object.entries(value).find(([key]) => key.toLowerCase() === 'serveraddress')?.[1];
  return { server: typeof server === 'string' ? server : '', auth };
}
