/** Reads the registry credentials in a service's spec. */

import { decodeCredentials, type RegistryAuth } from '#machine/images/registry-client/credentials';
import { parseImageReference } from '#model/base/image-reference';

const advice =
  'the registry credentials in the service cannot be read: update it --with-registry-auth';

/** Undefined if the spec has none. Throws `invalid_argument` if they cannot be read. */
export function parseRegistryAuth(encoded: string): RegistryAuth | undefined {
  return decodeCredentials(encoded, advice);
}

/** Whether credentials for one image may be sent to the registry of the other. */
export function isSameRegistry(left: string, right: string): boolean {
  return parseImageReference(left).domain === parseImageReference(right).domain;
}
