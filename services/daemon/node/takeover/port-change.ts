/**
 * Moves a node to another manager port without a restart. A manager also listens on its former port
 * until all nodes know the new one, because a node that was away has only the former addresses.
 */
import type { Clock, Timer } from '#lib/clock';
import { explain, isShoalError, messageOf, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { daemonWaitMs, heartbeatPeriodMs, missesMax } from '#manager/nodes/dispatcher/limits';
import type { RaftStatus } from '#manager/state/raft/types';
import { heartbeatSettingMs } from '#model/cluster/heartbeat';
import { type Cluster, type Node, NodeStatusState } from '#proto/gen/swarm';
import { formatHostPort, parseHostPort } from '#services/shared/host/address';
import type { LocalManager } from '../local-manager.ts';
import type { NodeState, NodeStateFile } from '../node-state.ts';
import { waitUntil } from '../wait-until.ts';

/** The leader records a new address within a heartbeat. This covers an election. */
const recordDeadlineMs = 20_000;
const pollMs = 1_000;

type Ports = Pick<NodeState, 'listenAddr' | 'advertiseAddr' | 'formerPort'>;

/** A worker does not listen, so it has no former port. Pure. */
export function withPort(state: Ports, port: number, isManager: boolean): Ports {
  const move = (text: string): string => formatHostPort({ ...parseHostPort(text), port });
  const before = parseHostPort(state.listenAddr).port;
  return {
    listenAddr: move(state.listenAddr),
    advertiseAddr: move(state.advertiseAddr),
    formerPort: isManager && before !== port ? before : state.formerPort,
  };
}

type Group = Pick<RaftStatus, 'raftId' | 'leader' | 'members'>;

function isRecorded({ raftId, members }: Group, address: string): boolean {
  return members.some((member) => member.raftId === raftId && member.address === address);
}

/** Whether the leader has this manager's address, and a session with every node to send it. Pure. */
export function reachesAll(group: Group, nodes: readonly Node[], address: string): boolean {
  return (
    group.leader !== undefined &&
    isRecorded(group, address) &&
    group.members.every(({ reachable }) => reachable) &&
    nodes.every(({ status }) => status?.state === NodeStatusState.READY)
  );
}

/** How long `reachesAll` must hold: twice the time for which a silent node may still be Ready. */
export function proofMs(cluster: Cluster | undefined, nodes: number): number {
  const periodMs = heartbeatPeriodMs(nodes, heartbeatSettingMs(cluster?.spec));
  return 2 * (missesMax * periodMs + daemonWaitMs(nodes));
}

export interface PortChangeDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly file: NodeStateFile;
  readonly localManager: () => Pick<LocalManager, 'manager' | 'ports'> | undefined;
  readonly onBroken: (error: unknown) => void;
}

export class PortChange {
  readonly #deps: PortChangeDeps;
  #timer: Timer | undefined;
  #isStopped = false;
  /** Since when `reachesAll` holds, on the monotonic clock. */
  #sinceMs: number | undefined;

  constructor(deps: PortChangeDeps) {
    this.#deps = deps;
  }

  /** Resolves once the port is saved and, on a manager, recorded by the leader. Idempotent. */
  async take(port: number, isManager: boolean): Promise<void> {
    const { file, clock } = this.#deps;
    const local = this.#deps.localManager();
    const { listenAddr, advertiseAddr, formerPort } = file.state;
    if (isManager && local === undefined) {
      const message = `cannot take port ${port}: this node's manager does not run; see "docker info"`;
      throw new ShoalError('unavailable', message);
    }
    const next = withPort(file.state, port, isManager);
    if (formerPort !== undefined && next.formerPort !== formerPort && port !== formerPort) {
      const message = `cannot take port ${port}: some nodes may still know only port ${formerPort}`;
      throw new ShoalError('failed_precondition', `${message}; wait until all nodes are Ready`);
    }
    await local?.ports.open(port).catch((cause: unknown) => {
      const message = `${messageOf(cause)}: stop the program that has the port, such as Docker's Engine`;
      throw new ShoalError('unavailable', message, { cause });
    });
    try {
      await file.save(next);
    } catch (error) {
      // The other nodes must not learn a port that a restart would lose.
      file.update({ listenAddr, advertiseAddr, formerPort });
      throw error;
    }
    if (local === undefined) return;
    local.ports.advertiseAddr = next.advertiseAddr;
    this.#sinceMs = undefined;
    this.watch();
    await waitUntil(clock, recordDeadlineMs, `the leader to record ${next.advertiseAddr}`, () =>
      isRecorded(local.manager.raft.status(), next.advertiseAddr),
    );
  }

  /** Closes the former port in due time. Does nothing if there is none. */
  watch(): void {
    const { file, clock, onBroken } = this.#deps;
    this.#timer?.cancel();
    if (this.#isStopped || file.state.formerPort === undefined) return;
    this.#timer = clock.schedule(pollMs, () => {
      this.#closeIfKnown().then(() => this.watch(), onBroken);
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  async #closeIfKnown(): Promise<void> {
    const { file, clock, log } = this.#deps;
    const { formerPort, advertiseAddr } = file.state;
    const local = this.#deps.localManager();
    if (local === undefined || formerPort === undefined) {
      this.#sinceMs = undefined;
      return;
    }
    const { raft, store } = local.manager;
    const nodes = store.view.node.all();
    const nowMs = clock.monotonic();
    const isReaching = reachesAll(raft.status(), nodes, advertiseAddr);
    this.#sinceMs = isReaching ? (this.#sinceMs ?? nowMs) : undefined;
    if (nowMs - (this.#sinceMs ?? nowMs) < proofMs(store.view.cluster.all()[0], nodes.length))
      return;
    local.ports.close(formerPort);
    log.info('all nodes know the new manager port, and the former one is closed', { formerPort });
    await file.save({ formerPort: undefined }).catch((error: unknown) => {
      if (!isShoalError(error)) throw error;
      log.warn('the next start opens the former port again', { reason: explain(error) });
    });
  }
}
