/** Checks that the public paths carry WireGuard, before running services begin to depend on that. */
import { isShoalError, refusal, ShoalError } from '#lib/errors';
import { isFormerEntry } from '#manager/nodes/membership/former-entry';
import { listed } from '#manager/traffic/edge/publication';
import { publicPathEnds, publicTrafficOf, whyCannotEncrypt } from '#model/network/public-traffic';
import { wireguardPort } from '#model/network/tunnel-ports';
import { hostnameOf, isDown } from '#model/node/basics';
import type { Cluster, Node } from '#proto/gen/swarm';
import type { ControlDeps } from './types.ts';

/** A node probes for 8 s, and the client waits 20 s for the answer. */
const trialDeadlineMs = 15_000;

function storedFaultOf(node: Node): string[] {
  const why = isDown(node) ? 'is down: bring it back, or remove it' : whyCannotEncrypt(node);
  return why === undefined ? [] : [`node ${hostnameOf(node)} ${why}`];
}

async function trialFaultOf(
  { agentOf }: ControlDeps,
  node: Node,
  nodes: readonly Node[],
): Promise<string[]> {
  const name = `node ${hostnameOf(node)}`;
  try {
    if (agentOf === undefined) throw new ShoalError('unavailable', 'this manager calls no nodes');
    const answer = await agentOf(node.id).tryEncryption({}, { deadlineMs: trialDeadlineMs });
    const silent = new Set(answer.silentNodes);
    const peers = nodes.filter(({ id }) => silent.has(id)).map(hostnameOf);
    if (peers.length === 0) return [];
    return [
      `${name} does not reach ${listed(peers.sort())} through WireGuard: open UDP port ` +
        `${wireguardPort} between them, and run "shoal doctor" on each`,
    ];
  } catch (error) {
    if (!isShoalError(error)) throw error;
    return [`${name} could not try WireGuard: ${error.message}`];
  }
}

/**
 * Throws unless each public path among the nodes carries a probe through WireGuard. `what` begins the
 * message. All nodes are asked at once, because each may answer probes only during its own trial.
 */
async function tryPaths(deps: ControlDeps, among: readonly Node[], what: string): Promise<void> {
  const nodes = publicPathEnds(among);
  let faults = nodes.flatMap(storedFaultOf);
  if (faults.length === 0)
    faults = (await Promise.all(nodes.map((node) => trialFaultOf(deps, node, nodes)))).flat();
  if (faults.length > 0) throw refusal(`${what}: ${listed(faults, '; ')}`);
}

/** Throws `failed_precondition` if the change turns encryption on, and that would cut a path. */
export async function refuseCutPaths(
  deps: ControlDeps,
  before: Cluster,
  after: Cluster,
): Promise<void> {
  if (publicTrafficOf(before) === 'encrypted' || publicTrafficOf(after) !== 'encrypted') return;
  const { view } = deps.store;
  const what = 'the swarm cannot encrypt its traffic on public addresses';
  const nodes = view.node.all().filter((node) => !isFormerEntry(view, node));
  await tryPaths(deps, nodes, `${what}, and nothing was changed`);
}

/** Throws `failed_precondition` if a group that leaves Docker would lack a path that it has there. */
export async function refuseClosedPaths(deps: ControlDeps, group: string): Promise<void> {
  const { view } = deps.store;
  if (publicTrafficOf(view.cluster.all()[0]) !== 'encrypted') return;
  const what = `group ${group} cannot move, because Shoal encrypts traffic on public addresses`;
  const nodes = view.node.all().filter((node) => !isDown(node));
  await tryPaths(deps, nodes, what);
}
