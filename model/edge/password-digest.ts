/** The digests by which a node's proxy checks passwords. A slow hash would run for each request. */
import { sha256Hex } from '#lib/sha256';

export function passwordSalt(usersKey: string, serviceId: string): string {
  return sha256Hex(`${usersKey} ${serviceId}`);
}

/** The proxy computes the same from the header `Authorization`. */
export function passwordDigest(name: string, password: string, salt: string): string {
  return sha256Hex(Buffer.from(`${name}:${password}`).toString('base64') + salt).toUpperCase();
}
