/** After the faults: the store, the Raft group, and each host's daemon and disk agree. */
import type { Manager } from '#manager/manager';
import type { TableName } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { NodeRole, NodeStatusState } from '#proto/gen/swarm';
import type { SimCluster } from '../../cluster.ts';
import type { SimHost } from '../../host.ts';
import { certificateOf, infoOf, managerFileOf } from './host-facts.ts';

/** How far a follower may be behind, and how often the copies of the state are compared. */
const lagMs = 2_000;

function memberProblem(cluster: SimCluster, host: SimHost, leader: Manager): string | undefined {
  const info = infoOf(host);
  if (info === undefined) return 'does not answer';
  if (info.state !== 'active' || info.error !== '') return `is ${info.state}: ${info.error}`;
  const node = cluster.view.node.get(info.nodeId);
  if (node?.status?.state !== NodeStatusState.READY) return 'is not shown as ready';
  if (host.daemon?.swarm?.node?.agent.session.manager === undefined) return 'has no session';
  const isManager = node.spec?.desiredRole === NodeRole.MANAGER;
  const own = leader.raft.status().members.filter(({ nodeId }) => nodeId === node.id);
  const facts = {
    'shown role': node.role === NodeRole.MANAGER,
    certificate: certificateOf(host)?.subject.includes('OU=swarm-manager') === true,
    'control API': info.controlAvailable,
    'Raft membership': isManager ? own.length === 1 && own[0]?.learner === false : own.length > 0,
    files: managerFileOf(host) !== undefined,
  };
  const [odd] = Object.entries(facts).find(([, fact]) => fact !== isManager) ?? [];
  return odd && `should be a ${isManager ? 'manager' : 'worker'}, but not by its ${odd}`;
}

export class Agreement {
  readonly #cluster: SimCluster;
  #last = { atMs: 0, applied: 0, problem: undefined as string | undefined };

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  problem(): string | undefined {
    const cluster = this.#cluster;
    const leaders = cluster.hosts.filter(({ daemon }) => daemon?.manager?.raft.status().isLeader);
    const leader = leaders[0]?.daemon?.manager;
    if (leader === undefined || leaders.length > 1) return `${leaders.length} managers lead`;
    for (const host of cluster.hosts) {
      const problem = memberProblem(cluster, host, leader);
      if (problem !== undefined) return `${host.name} ${problem}`;
    }
    const ids = [...cluster.view.node.all().map(({ id }) => id)];
    ids.push(...leader.raft.status().members.map(({ nodeId }) => nodeId));
    const stranger = ids.find((id) => !cluster.hosts.some(({ nodeId }) => nodeId === id));
    if (stranger !== undefined) return `no host is node ${stranger}`;
    if (cluster.nowMs >= this.#last.atMs + lagMs) {
      const { applied } = leader.raft.status();
      this.#last = { atMs: cluster.nowMs, applied, problem: this.#compareWith(leader) };
    }
    return this.#last.problem;
  }

  #compareWith(leader: Manager): string | undefined {
    const { view } = leader.store;
    for (const { name, daemon } of this.#cluster.hosts) {
      const manager = daemon?.manager;
      if (manager === undefined || manager === leader) continue;
      const { applied } = manager.raft.status();
      if (applied < this.#last.applied) return `${name} is behind the leader`;
      if (applied !== leader.raft.status().applied) continue;
      const table = (Object.keys(view) as TableName[]).find(
        (each) => !deepEqual(view[each].all(), manager.store.view[each].all()),
      );
      if (table === undefined) continue;
      this.#cluster.fail('all managers have the same state', `${name} differs in ${table}`);
    }
    return undefined;
  }
}
