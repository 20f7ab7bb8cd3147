/**
 * The RaftMembership service, through which managers join and leave the Raft group. Runs on the
 * leader. A member's identity comes from its certificate, never from the request.
 */
import { isIP } from 'node:net';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { CallContext, Handlers } from '#lib/rpc/types';
import { tooOldRefusal } from '#manager/model/too-old';
import type { Member, Raft } from '#manager/state/raft/types';
import type { Store } from '#manager/state/store/types';
import { refuseUnfitManager } from '#model/checks/levels/managers';
import { isDockerEngine } from '#model/levels/nodes';
import { type Feature, levelFor, oldestLevel } from '#model/levels/table';
import {
  HealthCheckResponse,
  HealthCheckResponseServingStatus,
  type HealthService,
  type JoinRequest,
  JoinResponse,
  type LeaveRequest,
  LeaveResponse,
  NodeRole,
  RaftMember,
  type RaftMembershipService,
} from '#proto/gen/swarm';

export interface MembershipDeps {
  readonly raft: Raft;
  readonly store: Pick<Store, 'view'>;
  readonly log: Logger;
  /** Announces a new manager to the agents at once, before the ones they know can be demoted. */
  readonly onJoined?: () => void;
  /** Rejects unless the node answers at this address. */
  dialBack(address: string, nodeId: string): Promise<void>;
}

export const healthHandlers: Handlers<typeof HealthService> = {
  check: async () =>
    HealthCheckResponse.create({ status: HealthCheckResponseServingStatus.SERVING }),
};

/** Returns `addr` (HOST:PORT). An empty or unspecified host is replaced by `address`. */
export function reachableAddress(addr: string, address: string): string {
  const match = /^(\[?)([^\]]*)(\]?):(\d+)$/.exec(addr);
  if (match === null) {
    const message = `manager address "${addr}" is not HOST:PORT: start the node with --advertise-addr`;
    throw new ShoalError('invalid_argument', message);
  }
  const [, , host = '', , port = ''] = match;
  if (host !== '' && host !== '0.0.0.0' && host !== '::') return addr;
  return isIP(address) === 6 ? `[${address}]:${port}` : `${address}:${port}`;
}

function memberMessage({ raftId, nodeId, address }: Member): RaftMember {
  return RaftMember.create({ raftId, nodeId, addr: address });
}

export class Membership {
  readonly #deps: MembershipDeps;

  constructor(deps: MembershipDeps) {
    this.#deps = deps;
  }

  readonly handlers: Handlers<typeof RaftMembershipService> = {
    join: (request, context) => this.#join(request, context),
    leave: (request, context) => this.#leave(request, context),
  };

  async #join(request: JoinRequest, { peer }: CallContext): Promise<JoinResponse> {
    const address = reachableAddress(request.addr, peer.address);
    this.#requireManagerRole(peer.nodeId);
    this.#requireKnownVersion(peer.nodeId, request);
    const advice = 'upgrade it first. It has joined, and works as a worker until then';
    const isLacking = (feature: Feature): boolean => request.level < levelFor(feature);
    refuseUnfitManager(this.#deps.store.view, peer.nodeId, isLacking, advice);
    await this.#requireAnswer(peer.nodeId, address);
    const joined = await this.#deps.raft.addMember({ nodeId: peer.nodeId, address });
    try {
      // Adding the member may have taken long enough for the node to be demoted or removed.
      this.#requireManagerRole(peer.nodeId);
    } catch (error) {
      await this.#deps.raft.removeMember(joined.raftId);
      throw error;
    }
    this.#deps.log.info('manager joined', { nodeId: peer.nodeId, address });
    this.#deps.onJoined?.();
    return JoinResponse.create({
      raftId: joined.raftId,
      members: joined.members.map(memberMessage),
      removedMembers: joined.removed,
    });
  }

  #requireKnownVersion(nodeId: string, { level }: JoinRequest): void {
    if (level >= oldestLevel) return;
    if (!isDockerEngine(this.#deps.store.view.node.get(nodeId))) throw tooOldRefusal();
    const message = `node ${nodeId} cannot become a manager: it is a Docker Engine; demote it`;
    throw new ShoalError('failed_precondition', message);
  }

  /** A member that asks again has lost its log, and must get it back in any case. */
  async #requireAnswer(nodeId: string, address: string): Promise<void> {
    if (this.#deps.raft.status().members.some((member) => member.nodeId === nodeId)) return;
    try {
      await this.#deps.dialBack(address, nodeId);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      throw new ShoalError(
        'failed_precondition',
        `this node cannot become a manager: the leader does not reach it at ${address}, which it ` +
          `advertises (${error.message}). Open that TCP port to all nodes, also in your provider's ` +
          'firewall. If the address is wrong, let the node join with another --advertise-addr',
      );
    }
  }

  /** Checks the desired role, because a demoted node keeps its manager certificate for a moment. */
  #requireManagerRole(nodeId: string): void {
    const node = this.#deps.store.view.node.get(nodeId);
    const isManager = node?.role === NodeRole.MANAGER && node.spec?.desiredRole !== NodeRole.WORKER;
    if (isManager) return;
    const why = node === undefined ? 'it was removed from the swarm' : 'its desired role is worker';
    const advice = node === undefined ? 'let it leave and join again' : 'promote it first';
    const message = `node ${nodeId} cannot become a manager: ${why}; ${advice}`;
    throw new ShoalError('failed_precondition', message);
  }

  async #leave(request: LeaveRequest, { peer }: CallContext): Promise<LeaveResponse> {
    const { raft, log } = this.#deps;
    const own = raft.status().members.filter((member) => member.nodeId === peer.nodeId);
    const raftId = request.node?.raftId ?? 0;
    if (raftId !== 0 && !own.some((member) => member.raftId === raftId)) {
      const message = `node ${peer.nodeId} may only remove itself from the managers, not member ${raftId}`;
      throw new ShoalError('permission_denied', message);
    }
    for (const member of own) await raft.removeMember(member.raftId);
    log.info('manager left', { nodeId: peer.nodeId });
    return LeaveResponse.create();
  }
}
