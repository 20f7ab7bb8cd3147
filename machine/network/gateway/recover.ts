/** Finds the endpoints of an earlier run by the sandbox's routes and the node's published ports. */
import { isIPv4 } from 'node:net';
import { addressPair, hostTable, sandboxName, sandboxTable, shortIdOfLink } from '../names.ts';
import { listTable, parseMembers, parsePorts } from '../observe.ts';
import type { ReaderDeps } from '../sandbox/kernel-reader.ts';
import { observeSandbox } from '../sandbox/observe.ts';
import type { Endpoint } from '../types.ts';
import { ownership } from './desired.ts';
import type { GatewayOptions } from './gateway.ts';

/** The container ids of the endpoints are short ids. */
export async function findEndpoints(
  { hasIpv6, namespacePrefix, netnsDirectory }: GatewayOptions,
  { kernel, run }: ReaderDeps,
): Promise<Endpoint[]> {
  const sandbox = sandboxName(namespacePrefix);
  const [observed, members, ...tables] = await Promise.all([
    observeSandbox(kernel, sandbox, ownership),
    listTable(run, `${netnsDirectory}/${sandbox}`, 'ip', sandboxTable),
    ...(hasIpv6 ? ['ip', 'ip6'] : ['ip']).map((each) => listTable(run, undefined, each, hostTable)),
  ]);
  const [ports = [], ports6 = []] = tables.map(parsePorts);
  const [closed, bridged] = [parseMembers(members, 'closed'), parseMembers(members, 'bridged')];
  return [...(observed?.routes ?? [])].flatMap(([destination, { device }]): Endpoint[] => {
    const id = shortIdOfLink(device ?? '');
    if (id === undefined || !isIPv4(destination)) return [];
    const pair = addressPair(destination, hasIpv6);
    const own = [
      ...ports.filter(({ address }) => address === pair.v4),
      // Ports without a host address are in both tables: take them from the first only.
      ...ports6.filter(({ address, port }) => address === pair.v6 && port.hostIp !== undefined),
    ];
    return [
      {
        containerId: id,
        address: pair,
        ports: own.map(({ port }) => port),
        isInternal: closed.has(destination),
        isBridged: bridged.has(destination),
        pid: undefined,
      },
    ];
  });
}
