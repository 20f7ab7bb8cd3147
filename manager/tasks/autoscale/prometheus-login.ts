/** Reads the swarm's login at Prometheus from its secret. */
import { ShoalError, unlessInvalid } from '#lib/errors';
import { authorizationOf } from '#lib/text/secret-text';
import { decodeLoosely } from '#lib/text/text-file';
import type { SecretSpec } from '#proto/gen/swarm';

/** Throws `invalid_argument` unless the secret holds `USER:PASSWORD` or a bearer token. */
export function loginHeaders({ annotations, data }: SecretSpec): Readonly<Record<string, string>> {
  const headers = unlessInvalid(() => authorizationOf(decodeLoosely(Buffer.from(data))));
  if (headers !== undefined && 'authorization' in headers) return headers;
  const message = `secret ${annotations?.name} for Prometheus is neither USER:PASSWORD nor a token`;
  throw new ShoalError('invalid_argument', message);
}
