/** Finds out when a quiet client has vanished, such as a laptop that has lost its network. */
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';

/** Node.js then sends ten probes, one each second. */
const quietMs = 15_000;

/**
 * Lets the kernel probe a TCP connection, and returns true. Then write nothing only to test the
 * client: unacknowledged data suspends the probes, and is repeated for a quarter of an hour. On a
 * unix socket, which may lead to sshd, only a write can tell.
 */
export function probesByItself(connection: Duplex): boolean {
  if (!(connection instanceof Socket) || connection.remoteAddress === undefined) return false;
  connection.setKeepAlive(true, quietMs);
  return true;
}
