/** Turns connection errors into messages that name the host and say what to do. */
import { isShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { metPlainText } from '#lib/tls/plain-text';
import { maskPassword } from './proxy.ts';

/** Start of the error messages about refused access. */
export const accessDenied = 'pull access denied';

/** The message names the host. */
export class HttpFailure extends Error {
  override readonly name = 'HttpFailure';
}

interface Reason {
  readonly code: string;
  readonly message: string;
}

/** Returns the innermost cause. After trying several addresses, it is the error of the first. */
function reasonOf(error: unknown): Reason {
  if (error instanceof AggregateError && error.errors.length > 0) return reasonOf(error.errors[0]);
  if (!(error instanceof Error)) return { code: '', message: String(error) };
  if (!isShoalError(error) && error.cause instanceof Error) return reasonOf(error.cause);
  return { code: String((error as NodeJS.ErrnoException).code ?? ''), message: error.message };
}

const unknownAuthority = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
]);
const timeouts = new Set([
  'UND_ERR_CONNECT_TIMEOUT',
  'UND_ERR_HEADERS_TIMEOUT',
  'UND_ERR_BODY_TIMEOUT',
]);

function describeReason(host: string, { code, message }: Reason): string {
  if (metPlainText(message)) {
    return `${host} speaks HTTP: add --insecure-registry ${host} on this node`;
  }
  if (unknownAuthority.has(code)) {
    const file = `/etc/docker/certs.d/${host}/ca.crt`;
    return `the certificate of ${host} is signed by an unknown authority: put the authority's into ${file} on this node`;
  }
  if (timeouts.has(code)) return `${host} did not answer in time`;
  return `${host} is not reachable: ${printable(message || code, 300)}`;
}

/** `situation` is the start of the message. `proxy` is the URL of the proxy that was used. */
export function failureOf(cause: unknown, host: string, situation = '', proxy = ''): HttpFailure {
  if (cause instanceof HttpFailure) return cause;
  const start = situation === '' ? '' : `${situation}: `;
  const via = proxy === '' ? '' : ` (through proxy ${maskPassword(proxy)})`;
  return new HttpFailure(`${start}${describeReason(host, reasonOf(cause))}${via}`, { cause });
}
