/** Says what managers and nodes hide of a secret in the output of its tasks. */
import type { Secret } from '#proto/gen/swarm';
import { carriedPathLabel } from '../files/carried.ts';

/** Larger ones are no passwords or keys, and would cost time for each piece of the output. */
const secretBytesMax = 32 * 1024;

export function maskableText(secret: Secret | undefined): string {
  const { annotations, data = new Uint8Array() } = secret?.spec ?? {};
  const isKey = data.length <= secretBytesMax && !annotations?.labels[carriedPathLabel];
  return isKey ? Buffer.from(data).toString() : '';
}
