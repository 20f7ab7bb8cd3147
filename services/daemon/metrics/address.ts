/** Parses `--metrics-addr`. This file does not load the Prometheus client. */
import { isShoalError, orError, ShoalError } from '#lib/errors';
import { type HostPort, parseHostPort } from '#services/shared/host/address';

/** There is no default port: `parseHostPort` refuses this one. */
const noPort = 0;

/** Returns undefined for an empty text. Throws `invalid_argument`. */
export function parseMetricsAddress(text: string): HostPort | undefined {
  if (text === '') return undefined;
  const address = orError(() => parseHostPort(text, noPort));
  if (!isShoalError(address)) return address;
  const wanted = 'must be HOST:PORT or :PORT with a port from 1 to 65535, such as 127.0.0.1:9323';
  throw new ShoalError('invalid_argument', `--metrics-addr ${text}: ${wanted}`);
}
