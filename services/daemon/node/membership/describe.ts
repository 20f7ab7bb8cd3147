/** Describes this node's membership for `docker info`, from local data only. */

import type { Clock } from '#lib/clock';
import { gatewayRangeOf } from '#model/network/gateway-range';
import { NodeRole } from '#proto/gen/swarm';
import type { LocalNodeState, SwarmMembership } from '#services/daemon/api/backend';
import { parseHostPort } from '#services/shared/host/address';
import type { SwarmNode } from '../swarm-node.ts';
import { groupWarnings } from './group-warnings.ts';
import { explainNoLeader } from './no-leader.ts';
import { rootWarnings } from './root-warnings.ts';

const noMembership = {
  nodeId: '',
  clusterId: '',
  nodeAddr: '',
  controlAvailable: false,
  remoteManagers: [],
  nodes: 0,
  managers: 0,
  warnings: [],
} as const;

/** For a node that is not in a swarm, or whose membership is not in effect. */
export function describeNonMember(state: LocalNodeState, error: string): SwarmMembership {
  return { ...noMembership, state, error };
}

/** `isBusy`: a change of membership is in progress. */
export function describeMember(node: SwarmNode, isBusy: boolean, clock: Clock): SwarmMembership {
  const { nodeId, clusterId } = node.material;
  const { advertiseAddr, managers, isRehearsal } = node.state;
  const status = node.localManager?.manager.raft.status();
  const view = node.localManager?.manager.store.view;
  const nodes = view?.node.all() ?? [];
  const lost = status !== undefined && !status.isLeader && status.leader === undefined;
  const failed = status?.condition === 'failed';
  const noLeader =
    status !== undefined && (lost || failed)
      ? explainNoLeader(
          status,
          clock.monotonic(),
          (id) => view?.node.get(id)?.description?.hostname,
        )
      : '';
  return {
    state: localState(node, isBusy),
    nodeId,
    clusterId,
    ...(isRehearsal && { isRehearsal }),
    nodeAddr: parseHostPort(advertiseAddr).host,
    controlAvailable: node.localManager !== undefined,
    error: node.problem || (noLeader && noLeader + refusalNote(node)) || noSession(node),
    remoteManagers:
      status !== undefined && status.members.length > 0
        ? status.members.map((member) => ({ nodeId: member.nodeId, addr: member.address }))
        : managers,
    gatewayRange: view?.network.size ? gatewayRangeOf(view) : node.gatewayRange,
    nodes: nodes.length,
    managers: nodes.filter(({ role }) => role === NodeRole.MANAGER).length,
    warnings: [
      ...node.warnings,
      ...(status === undefined ? [] : groupWarnings(status)),
      ...rootWarnings(view?.cluster.all()[0], nodes, clock.now()),
    ],
  };
}

/** A manager that was removed while it was away sees only a swarm without a leader. */
function refusalNote({ agent }: SwarmNode): string {
  if (!agent.session.wasRefused) return '';
  return (
    '. Another manager refuses this node or has another root: if the swarm works there, run ' +
    '"shoal swarm leave --force" here, then join again'
  );
}

function noSession({ agent }: SwarmNode): string {
  const { isLasting, reason } = agent.session;
  return isLasting === true ? `this node has no session with the leader: ${reason}` : '';
}

function localState(node: SwarmNode, isBusy: boolean): LocalNodeState {
  if (node.problem !== '') return 'error';
  // A manager without a control service is still starting. Clients would take an `active` one for a
  // worker.
  const isStarting = node.isManager && node.localManager === undefined;
  return isBusy || isStarting ? 'pending' : 'active';
}

/** Whether this node votes, or is a worker. Before the first applied entry this is unknown. */
export function isVoter({ localManager, isManager }: SwarmNode): boolean {
  if (localManager === undefined) return !isManager;
  const { raftId, members, applied } = localManager.manager.raft.status();
  return applied > 0 && members.some((member) => member.raftId === raftId && !member.learner);
}
