/**
 * A published port also takes the connections to that port on a node's loopback, and so hides a
 * server that starts to listen there later. Shoal's own servers avoid that with this module.
 */
import { type AddressInfo, connect, type Server, type Socket } from 'node:net';
import { type Clock, within } from '../clock.ts';

/** The one loopback address on which no published port answers. Only Linux has it by default. */
export const ownLoopback = '127.0.0.83';

/** A connection on loopback is made within microseconds. */
const arrivalWaitMs = 1_000;

/** Whether a connection to the address of a listening server arrives at that server. */
export async function isReachable(server: Server, clock: Clock): Promise<boolean> {
  const { address, port } = server.address() as AddressInfo;
  const arrived = Promise.withResolvers<boolean>();
  const probe = connect(port, address).on('error', () => arrived.resolve(false));
  const onConnection = ({ remotePort }: Socket): void => {
    if (remotePort === probe.localPort) arrived.resolve(true);
  };
  server.on('connection', onConnection);
  try {
    return (await within(clock, arrivalWaitMs, arrived.promise)) === true;
  } finally {
    server.off('connection', onConnection);
    probe.destroy();
  }
}
