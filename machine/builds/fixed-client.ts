/** A client that has sent all it has with its request, as in the classic API. */
import type { RegistryAuth } from '../images/registry-client/credentials.ts';
import type { BuildClient } from './types.ts';

export function fixedClient(
  secrets: ReadonlyMap<string, Uint8Array>,
  logins: ReadonlyMap<string, RegistryAuth>,
): BuildClient {
  return {
    secret: async (id) => secrets.get(id),
    login: async (domain) => logins.get(domain),
    agent: async () => undefined,
  };
}
