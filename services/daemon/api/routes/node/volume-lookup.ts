/** Finds the node of the volume that a request names. It never chooses between several. */
import { isShoalError, ShoalError } from '#lib/errors';
import { isDockerEngine, runsShoald } from '#model/levels/nodes';
import { hostnameOf, isDown } from '#model/node/basics';
import { BlockedVolumes } from '#model/volumes/blocked';
import { reportedVolume } from '#model/volumes/report';
import type { Node } from '#proto/gen/swarm';
import { seesVolume } from '../../access/confine/volumes.ts';
import type { ApiRequest } from '../../http/request.ts';
import { localView } from '../cluster/control.ts';
import { resolveNode } from '../cluster/resolve.ts';
import type { RouteDeps } from '../deps.ts';
import { findVolume } from './volume-facts.ts';

const thisNode = 'self';
/** After this time, a node's last report counts instead of its answer. */
const lookupDeadlineMs = 5_000;
const namesMax = 5;

/** Only `read` goes to another node by itself. `write` may create the volume. */
type Purpose = 'read' | 'write' | 'remove';

interface Search {
  /** The other nodes that have the volume. */
  readonly owners: readonly Node[];
  /** Those that have not said whether they have it. */
  readonly silent: readonly Node[];
  /** For `--node`. A new machine may have the host name of a lost one. */
  nameOf(node: Node): string;
}

/** Undefined if the node cannot tell. It is asked, because its report lags by seconds. */
async function hasVolume(
  { backend }: RouteDeps,
  { signal }: ApiRequest,
  node: Node,
  name: string,
): Promise<boolean | undefined> {
  const isReported = reportedVolume(node, name) !== undefined;
  if (isDown(node) || isDockerEngine(node)) return isReported || undefined;
  if (!runsShoald(node)) return false;
  try {
    const options = { signal, deadlineMs: lookupDeadlineMs };
    return (await backend.agentOf(node.id).inspectVolume({ name }, options)).json !== '';
  } catch (error) {
    if (!isShoalError(error) || signal.aborted) throw error;
    return isReported || undefined;
  }
}

/** Reads this manager's own store, so that its own volumes stay in reach without a quorum. */
async function searchOthers(deps: RouteDeps, request: ApiRequest): Promise<Search> {
  const { backend, user } = deps;
  const name = request.param('name');
  const view = localView(backend.swarm);
  if (view === undefined || (user !== undefined && !seesVolume(user, name))) {
    return { owners: [], silent: [], nameOf: hostnameOf };
  }
  const all = view.node.all();
  const { nodeId } = backend.swarm.membership();
  const blocked = new BlockedVolumes(view);
  const others = all.filter((node) => node.id !== nodeId && !blocked.isOutdated(node, name));
  const answers = await Promise.all(others.map((node) => hasVolume(deps, request, node, name)));
  const isUnique = (node: Node): boolean =>
    all.every((other) => other === node || hostnameOf(other) !== hostnameOf(node));
  return {
    owners: others.filter((_, at) => answers[at] === true),
    silent: others.filter((_, at) => answers[at] === undefined),
    nameOf: (node) => (isUnique(node) ? hostnameOf(node) : node.id),
  };
}

function nodesText({ nameOf }: Search, nodes: readonly Node[]): string {
  const names = nodes.map(nameOf).sort();
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : '';
  return `${names.slice(0, namesMax).join(', ')}${more}`;
}

function ambiguity(name: string, search: Search, isHere: boolean): ShoalError {
  const nodes = `${isHere ? 'this node and ' : ''}${nodesText(search, search.owners)}`;
  const own = isHere ? `, such as --node ${thisNode} for this node` : '';
  return new ShoalError(
    'already_exists',
    `several nodes have a volume ${name} (${nodes}): choose one with --node${own}`,
  );
}

/** Throws unless "no such volume" would be true of the whole swarm. */
function refuseDoubt({ backend }: RouteDeps, name: string, search: Search): void {
  const { nodeId, controlAvailable } = backend.swarm.membership();
  if (nodeId !== '' && !controlAvailable) {
    const advice = 'run the command on a manager, which finds the volumes of all nodes';
    throw new ShoalError('not_found', `this node has no volume ${name}: ${advice}`);
  }
  if (search.silent.length === 0) return;
  throw new ShoalError(
    'unavailable',
    `cannot tell where volume ${name} is: no answer from ${nodesText(search, search.silent)}, ` +
      'and no other node has it. Check "shoal node ls", and try again',
  );
}

/** The node that the query names, or else the one with the volume. Undefined for this node. */
export async function nodeOfVolume(
  deps: RouteDeps,
  request: ApiRequest,
  purpose: Purpose,
): Promise<Node | undefined> {
  const [name, wanted] = [request.param('name'), request.text('node')];
  if (wanted === thisNode) return undefined;
  if (wanted !== '') return resolveNode(deps.backend.swarm.control(), request, wanted);
  const own = await findVolume(deps.backend, name);
  // Each node that has the plugin sees this very volume.
  if (own?.scope === 'global') return undefined;
  const search = await searchOthers(deps, request);
  const [owner, second] = search.owners;
  if (owner === undefined) {
    const needsVolume = purpose === 'read' || (purpose === 'remove' && !request.flag('force'));
    if (own === undefined && needsVolume) refuseDoubt(deps, name, search);
    return undefined;
  }
  if (own !== undefined || second !== undefined) throw ambiguity(name, search, own !== undefined);
  if (purpose === 'read') return owner;
  const node = search.nameOf(owner);
  const other = purpose === 'write' ? `, or --node ${thisNode} for this node` : '';
  throw new ShoalError('not_found', `volume ${name} is on ${node}: add --node ${node}${other}`);
}
