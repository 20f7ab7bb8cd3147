/** What must hold at all times about roles, availability and what nodes say of themselves. */
import type { Commit, ReadTx } from '#manager/state/store/types';
import { formerHeartbeatMs, heartbeatSettingMs } from '#model/cluster/heartbeat';
import { NodeRole, NodeSpecAvailability, NodeStatusState, TaskState } from '#proto/gen/swarm';
import type { SentMessage } from '../../../world/transport/stacks.ts';
import type { SimCluster } from '../../cluster.ts';
import { checkPeriodMs } from '../../feature.ts';
import type { SimHost } from '../../host.ts';
import { staysWithVolumes } from '../ledger/operations.ts';
import { infoOf } from './host-facts.ts';

const beyondRule = 'no node acts beyond its role';
/** Checks, of four a second, in which the leader may still answer calls that it has admitted. */
const graceChecks = 8;
/** Checks without any fault in which a node must notice that it has no session. */
const noticeChecks = 120;
const forManagers = /\.(RaftPeer|Control|RaftMembership)\//;
const forMembers = /\.(Dispatcher|NetworkTables)\//;

export class RoleWatch {
  readonly #cluster: SimCluster;
  #leader: SimHost | undefined;
  /** By address: for how many checks the leader has known that the node is not a manager. */
  readonly #outsiders = new Map<string, { standing: string; checks: number }>();
  readonly #unnoticed = new Map<SimHost, number>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.stacks.taps.push((sent) => this.#sent(sent));
    cluster.on('commit', (commit, view) => this.#committed(commit, view));
  }

  check(): void {
    const { leader, hosts } = this.#cluster;
    if (leader !== this.#leader || leader?.daemon?.process.isFrozen) this.#outsiders.clear();
    this.#leader = leader;
    for (const host of hosts) this.#checkInfo(host);
    this.#checkVoters();
    for (const host of hosts) {
      const standing = this.#standingOf(host);
      const known = this.#outsiders.get(host.address);
      const checks = known?.standing === standing ? known.checks + 1 : 0;
      if (standing === '') this.#outsiders.delete(host.address);
      else this.#outsiders.set(host.address, { standing, checks });
    }
  }

  #checkVoters(): void {
    const manager = this.#cluster.leader?.daemon?.manager;
    if (manager === undefined) return;
    const nodes = manager.store.view.node;
    for (const { nodeId, learner } of manager.raft.status().members) {
      if (learner || nodes.get(nodeId)?.role === NodeRole.MANAGER) continue;
      this.#cluster.fail(beyondRule, `${this.#cluster.hostOf(nodeId)?.name} votes as a worker`);
    }
  }

  /** What the leader's own state says; empty for a manager or a host outside the swarm. */
  #standingOf({ nodeId }: SimHost): '' | 'worker' | 'removed node' {
    const manager = this.#leader?.daemon?.manager;
    if (nodeId === '' || manager?.raft.status().isLeader !== true) return '';
    const node = manager.store.view.node.get(nodeId);
    if (node === undefined) return 'removed node';
    return node.role === NodeRole.WORKER ? 'worker' : '';
  }

  #sent({ from, to, path }: SentMessage): void {
    if (from !== this.#leader?.address) return;
    const known = this.#outsiders.get(to);
    if (known === undefined || known.checks < graceChecks) return;
    if (!forManagers.test(path) && (known.standing === 'worker' || !forMembers.test(path))) return;
    const host = this.#cluster.hosts.find(({ address }) => address === to);
    if (host === undefined || this.#standingOf(host) !== known.standing) return;
    // The leader's own agent may ask a former manager for a session.
    if (!forManagers.test(path) && host.daemon?.manager !== undefined) return;
    this.#cluster.fail(beyondRule, `the ${known.standing} ${host.name} gets a message of ${path}`);
  }

  #checkInfo(host: SimHost): void {
    const cluster = this.#cluster;
    const isReady = cluster.view.node.get(host.nodeId)?.status?.state === NodeStatusState.READY;
    const info =
      isReady || cluster.faultsSince(cluster.nowMs).length > 0 ? undefined : infoOf(host);
    const isFine = info?.state === 'active' && info.error === '';
    const checks = isFine ? (this.#unnoticed.get(host) ?? 0) + 1 : 0;
    this.#unnoticed.set(host, checks);
    if (checks <= noticeChecks) return;
    // A node learns only from its next heartbeat that the leader's machine is gone.
    const [settings] = cluster.view.cluster.all();
    const periodMs = Math.max(heartbeatSettingMs(settings?.spec), formerHeartbeatMs(settings));
    if (checks <= noticeChecks + periodMs / checkPeriodMs) return;
    cluster.fail('a broken node says so', `${host.name} is not ready, and its info has no error`);
  }

  #committed({ changes }: Commit, view: ReadTx): void {
    if (changes.some(({ table }) => table === 'node')) this.#checkVoters();
    for (const change of changes) {
      if (change.table !== 'task' || change.kind === 'remove') continue;
      const { object: task, previous } = change;
      const wasAssigned = (previous?.status?.state ?? TaskState.NEW) >= TaskState.ASSIGNED;
      if (wasAssigned || task.status?.state !== TaskState.ASSIGNED || task.serviceId === '')
        continue;
      const node = view.node.get(task.nodeId);
      if (node?.spec?.availability === NodeSpecAvailability.ACTIVE) continue;
      if (staysWithVolumes(this.#cluster, task, view)) continue;
      const name = node?.description?.hostname ?? `the removed node ${task.nodeId}`;
      this.#cluster.fail('only active nodes get new tasks', `${name} gets task ${task.id}`);
    }
  }
}
