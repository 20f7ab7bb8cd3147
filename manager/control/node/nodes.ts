/** Nodes: lists them with the live status of managers, and updates their specs. */

import { tooOldRefusal } from '#manager/model/too-old';
import { countsForQuorum } from '#manager/model/voters';
import { deepEqual } from '#model/base/equal';
import { refuseUnfitManager } from '#model/checks/levels/managers';
import { validateNodeSpec } from '#model/checks/node';
import { isTooOld, lacks } from '#model/levels/nodes';
import { settings } from '#model/settings/table';
import { isDrained } from '#model/volumes/drain';
import {
  type ListNodesRequestFilters,
  ManagerStatus,
  type Node,
  NodeRole,
  type NodeSpec,
  RaftMemberStatusReachability,
  type UpdateNodeRequest,
} from '#proto/gen/swarm';
import { emptyOrSome, hasLabels, matchesFilters } from '../filters.ts';
import { requireId, requireStored, requireVersion } from '../request.ts';
import type { ControlDeps, ControlHandlers, GroupMember, Membership } from '../types.ts';
import { lastManager, refuseQuorumLoss } from './quorum.ts';
import { removeNode } from './removal.ts';

type NodeMethods = 'getNode' | 'listNodes' | 'updateNode' | 'removeNode';

export function nodeHandlers(deps: ControlDeps): Pick<ControlHandlers, NodeMethods> {
  return {
    getNode: async ({ nodeId }) => {
      const node = requireStored(deps.store.view, 'node', nodeId);
      return { node: withManagerStatus(node, deps.membership()) };
    },
    listNodes: async ({ filters }) => {
      const membership = deps.membership();
      const nodes = deps.store.view.node.all().filter((node) => matches(filters, node));
      return {
        nodes: nodes.map((node) => withManagerStatus(node, membership)),
      };
    },
    updateNode: async (request) => {
      const node = await updateNode(deps, request);
      return { node: withManagerStatus(node, deps.membership()) };
    },
    removeNode: (request) => removeNode(deps, request),
  };
}

/** Fills in the manager status from Raft, which is current, instead of from the store. */
function withManagerStatus(node: Node, { leader, members }: Membership): Node {
  const member = members.find(({ nodeId }) => nodeId === node.id);
  if (member === undefined) return { ...node, managerStatus: undefined };
  const managerStatus = ManagerStatus.create({
    raftId: member.raftId,
    addr: member.address,
    leader: leader === node.id,
    reachability: reachabilityOf(member),
    isCatchingUp: member.reachable && member.isBehind === true,
  });
  return { ...node, managerStatus };
}

/** Clients count the reachable managers towards the quorum, so no other is shown as reachable. */
function reachabilityOf(member: GroupMember): RaftMemberStatusReachability {
  const { REACHABLE, UNREACHABLE, UNKNOWN } = RaftMemberStatusReachability;
  if (!countsForQuorum(member)) return UNREACHABLE;
  return member.learner === true ? UNKNOWN : REACHABLE;
}

/** Users know a node by its host name. The name in its spec is an alias that is normally empty. */
function matches(filters: ListNodesRequestFilters | undefined, node: Node): boolean {
  if (filters === undefined) return true;
  const name = node.description?.hostname ?? '';
  const engineLabels = node.description?.engine?.labels ?? {};
  return (
    matchesFilters(filters, { id: node.id, name, labels: engineLabels }) &&
    hasLabels(filters.nodeLabels, node.spec?.annotations?.labels ?? {}) &&
    emptyOrSome(filters.memberships, (membership) => membership === node.spec?.membership) &&
    emptyOrSome(filters.roles, (role) => role === node.role)
  );
}

function updateNode(deps: ControlDeps, request: UpdateNodeRequest): Promise<Node> {
  const { spec } = request;
  const id = requireId('node', request.nodeId);
  const version = requireVersion('node', request.nodeVersion);
  validateNodeSpec(spec, deps.store.view.node.get(id)?.spec);
  return deps.store.update((tx) => {
    const node = requireStored(tx, 'node', id);
    const isDemotion =
      node.spec?.desiredRole === NodeRole.MANAGER && spec.desiredRole === NodeRole.WORKER;
    if (isDemotion) refuseDemotion(id, tx.node.all(), deps.membership());
    const isPromotion =
      node.spec?.desiredRole !== NodeRole.MANAGER && spec.desiredRole === NodeRole.MANAGER;
    if (isPromotion && isTooOld(node)) throw tooOldRefusal();
    if (isPromotion) refuseUnfitManager(tx, id, (feature) => lacks(node, feature));
    return tx.update('node', { ...node, meta: version, spec: afterDrain(spec, node) });
  });
}

/**
 * The label of `shoal node drain` ends with the drain, so that a later plain one moves nothing. A drain
 * that keeps volumes also becomes a plain one by `--availability drain`, which sends the same spec.
 */
function afterDrain(spec: NodeSpec, before: Node): NodeSpec {
  const { annotations } = spec;
  if (annotations === undefined || !isDrained(before)) return spec;
  const { [settings.volumesDrain.name]: volumes, ...labels } = annotations.labels;
  const becomesPlain = volumes === 'keep' && deepEqual(spec, before.spec);
  if (isDrained({ ...before, spec }) && !becomesPlain) return spec;
  return { ...spec, annotations: { ...annotations, labels } };
}

/** Counts managers by desired role, so that two concurrent demotions cannot remove the last two. */
export function refuseDemotion(id: string, nodes: readonly Node[], membership: Membership): void {
  const managers = nodes.filter(({ spec }) => spec?.desiredRole === NodeRole.MANAGER);
  if (managers.length <= 1) throw lastManager(id);
  refuseQuorumLoss(id, membership);
}
