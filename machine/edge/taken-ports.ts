/** Finds the process that listens on a port of the edge. */
import { ShoalError } from '#lib/errors';
import { readProcNet } from '#lib/linux/kernel-files';
import { listenersOn, ownerOf } from '#machine/network/port-owners';
import type { Listen } from './config.ts';

const anyAddress = ['0.0.0.0', '::'];

/** Throws `failed_precondition` if a port is taken. */
export async function requireFreePorts({ addresses, ports }: Listen): Promise<void> {
  const isEverywhere = addresses.some((address) => anyAddress.includes(address));
  const conflict = (await listenersOn('tcp', Object.values(ports), readProcNet)).find(
    ({ host }) => isEverywhere || [...addresses, ...anyAddress].includes(host),
  );
  if (conflict === undefined) return;
  const { port, inode, address } = conflict;
  throw new ShoalError(
    'failed_precondition',
    `port ${port} is taken by ${await ownerOf(inode)}, which listens on ${address}: ` +
      'stop that program or move it to another port',
  );
}

/** Such as `nginx (process 12)`. Undefined if nothing listens on the TCP port. */
export async function portOwner(port: number): Promise<string | undefined> {
  const [listener] = await listenersOn('tcp', [port], readProcNet);
  return listener && ownerOf(listener.inode);
}
