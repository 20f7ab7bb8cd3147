/** Finds out whether something else has the UDP port of the mesh, which is also Netmaker's default. */
import type { RunCommand } from '#lib/process/command';
import { wireguardPort } from '#model/network/tunnel-ports';
import type { ReadProcNet } from '../listeners.ts';
import { listenersOn, ownerOf } from '../port-owners.ts';

export interface TakenPortDeps {
  readonly readProcNet: ReadProcNet;
  readonly run: RunCommand;
}

/** Says who has the port; undefined if it is free. Ask only while the mesh has no interface. */
export async function describeTakenPort({
  readProcNet,
  run,
}: TakenPortDeps): Promise<string | undefined> {
  const [listener] = await listenersOn('udp', [wireguardPort], readProcNet);
  if (listener === undefined) return undefined;
  // The sockets of the kernel's WireGuard belong to no process.
  const { stdout } = await run('wg', ['show', 'all', 'listen-port'], '');
  const link = new RegExp(`^(\\S+)\\t${wireguardPort}$`, 'm').exec(stdout)?.[1];
  const owner =
    link === undefined ? await ownerOf(listener.inode) : `the WireGuard interface ${link}`;
  return (
    `port ${wireguardPort}/udp is taken by ${owner}, and Shoal needs it to encrypt traffic ` +
    'between nodes: stop that program or move it to another port'
  );
}
