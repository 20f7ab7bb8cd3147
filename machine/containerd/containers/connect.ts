/** Connects to a TCP port of a container from inside its network namespace. */
import type { Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { messageOf, ShoalError } from '#lib/errors';
import { inNamespace } from '#lib/linux/namespaces';
import { isErrno } from '#lib/linux/native';
import { connectTcp } from '#lib/linux/sockets';
import { refusedError, requireConnectable } from '../../runtime/connection.ts';
import type { ContainerInfo } from '../../runtime/types.ts';

const loopbacks = ['127.0.0.1', '::1'];
/** Another address may still accept. The last two: the namespace or the kernel has no IPv6. */
const refusals = [
  'ECONNREFUSED',
  'ECONNRESET',
  'ENETUNREACH',
  'EHOSTUNREACH',
  'EADDRNOTAVAIL',
  'EAFNOSUPPORT',
] as const;

/** Lists the interfaces only if needed. Leaves out link-local addresses, which have a scope. */
function* addressesIn(netnsPath: string): Generator<string> {
  yield* loopbacks;
  for (const own of Object.values(inNamespace(netnsPath, networkInterfaces)).flat()) {
    if (own !== undefined && !own.scopeid && !loopbacks.includes(own.address)) yield own.address;
  }
}

/** See `Containers.connect`. */
export async function connectToPort(
  container: ContainerInfo,
  port: number,
  signal: AbortSignal,
): Promise<Socket> {
  requireConnectable(container, port);
  const netnsPath = container.request.netnsPath || `/proc/${container.pid}/ns/net`;
  try {
    for (const address of addressesIn(netnsPath)) {
      try {
        return (await connectTcp(netnsPath, { address, port }, signal)).setNoDelay();
      } catch (error) {
        if (!isErrno(error, ...refusals)) throw error;
      }
    }
  } catch (cause) {
    signal.throwIfAborted();
    const isNodeShort = isErrno(cause, 'EMFILE', 'ENFILE', 'ENOMEM', 'ENOBUFS');
    const why = isErrno(cause, 'ENOENT') ? 'it is not running' : messageOf(cause);
    const code = isNodeShort ? 'unavailable' : 'failed_precondition';
    throw new ShoalError(code, `container ${container.name}: ${why}`, { cause });
  }
  throw refusedError(container, port);
}
