/** Tries the encrypted paths of a node that is joining, so that its operator learns of a fault at once. */
import { must } from '#lib/assert';
import type { Clock } from '#lib/clock';
import { shortened } from '#machine/network/mesh/node-probes';
import { cannotEncrypt } from '#manager/nodes/ca/join-checks';
import { wireguardPort } from '#model/network/tunnel-ports';
import { type Lack, moreNodes, wireguardSilenceText } from '#model/reasons/lacks';
import type { TableNode } from '#proto/gen/shoal';
import type { SwarmNode } from '../swarm-node.ts';
import { waitUntil } from '../wait-until.ts';
import { activeDeadlineMs, awaitSession } from './await-active.ts';

const portAdvice =
  `open UDP port ${wireguardPort} of both machines to each other, also in your provider's ` +
  'firewall. "shoal doctor" on each prints the rules for its own firewall';

export interface TrialDeps {
  readonly clock: Clock;
  readonly machine: { readonly networks: { readonly warnings: readonly Lack[] } };
}

/**
 * Rejects with `failed_precondition` if this node cannot encrypt, or does not reach the leader's node,
 * which is known to be up. Returns warnings about other nodes, which may only be away.
 */
export async function tryEncryption(
  node: SwarmNode,
  { clock, machine }: TrialDeps,
): Promise<readonly string[]> {
  const missing = machine.networks.warnings.find(({ code }) => code === 'no-wireguard');
  if (missing !== undefined) {
    throw cannotEncrypt(`this machine lacks it. ${missing.message}. Install what is missing`);
  }
  await awaitSession(node, clock);
  const { agent, material } = node;
  const hasTable = (): boolean => Boolean(agent.tables.recentGatewayRow(material.nodeId)?.address);
  await waitUntil(clock, activeDeadlineMs, "the swarm's network tables", hasTable);
  const leader = agent.managers.find(({ address }) => address === agent.session.manager);
  const isLeader = ({ nodeId }: TableNode): boolean => nodeId === leader?.nodeId;
  const { encryption } = must(agent.networks, 'an agent that gets tables has networks');
  let silent = await encryption.silentPeers();
  // A busy leader may have been slow to set up its first tunnel.
  if (silent.some(isLeader)) silent = await encryption.silentPeers();
  const fault = silent.find(isLeader);
  if (fault !== undefined)
    throw cannotEncrypt(`node ${fault.hostname} does not answer there: ${portAdvice}`);
  return shortened(
    silent.map(({ hostname }) => wireguardSilenceText(hostname)),
    (count) => moreNodes(count).message,
  );
}
