/** Tries the paths through WireGuard, as far as the port of the peers' tunnels. */
import type { Clock } from '#lib/clock';
import { isPublicAddress } from '#lib/ip/public-address';
import type { NetworkTable, TableNode } from '#proto/gen/shoal';
import { answers } from '../mesh/probe-once.ts';
import type { OpenProbe, ProbeSocket } from '../mesh/prober.ts';
import { type DesiredWireguard, tunnelProbe } from './desired.ts';

/** One a second. WireGuard repeats a handshake after 5 s, if the peer was not ready for the first. */
const probesMax = 8;

/** The table as the leader would send it if the swarm encrypted its public paths. */
export function asEncrypted(table: NetworkTable): NetworkTable {
  const nodes = table.nodes.map((row) => ({ ...row, isEncrypted: isPublicAddress(row.address) }));
  return { ...table, nodes };
}

/** A machine that has left and joined again has several rows. */
const machineOf = ({ hostname, address }: TableNode): string => `${hostname} ${address}`;

/** Returns the nodes whose machines do not answer, including those that have not reported a key. */
export async function silentAmong(
  own: TableNode,
  nodes: readonly TableNode[],
  applied: DesiredWireguard | undefined,
  { clock, openProbe }: { readonly clock: Clock; readonly openProbe: OpenProbe },
): Promise<TableNode[]> {
  const addresses = new Map(applied?.peers.map(({ publicKey, address }) => [publicKey, address]));
  const machines = new Map<string, string[]>();
  for (const node of nodes.filter((each) => machineOf(each) !== machineOf(own))) {
    const address = addresses.get(node.wireguardKey);
    machines.getOrInsertComputed(machineOf(node), () => []).push(...(address ? [address] : []));
  }
  const silent = new Set<string>();
  const probe = async ([machine, targets]: [string, string[]]): Promise<void> => {
    const open = (onAnswer: () => void): ProbeSocket =>
      together(targets.map((target) => openProbe(target, onAnswer, undefined, tunnelProbe)));
    if (targets.length === 0 || !(await answers(open, probesMax, clock))) silent.add(machine);
  };
  await Promise.all([...machines].map(probe));
  return nodes.filter((node) => silent.has(machineOf(node)));
}

function together(sockets: readonly ProbeSocket[]): ProbeSocket {
  return {
    ask: () => {
      for (const socket of sockets) socket.ask();
    },
    close: () => {
      for (const socket of sockets) socket.close();
    },
  };
}
