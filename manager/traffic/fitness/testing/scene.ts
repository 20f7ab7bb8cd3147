/** Managers with a floating address on a LAN, whose reports a test sets. Node `a` leads and holds. */
import type { TestContext } from 'node:test';
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { statusBeforeStart } from '#manager/state/raft/driver/status';
import type { RaftStatus } from '#manager/state/raft/types';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { makeNode } from '#manager/tasks/scheduler/testing/objects';
import { ownLevel } from '#model/levels/table';
import { isDown } from '#model/node/basics';
import { ReportTablesRequest } from '#proto/gen/shoal';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  FloatingReport,
  type Node,
  type NodeDescription,
  type NodeFitness,
  NodeStatus,
  NodeStatusState,
  PrimaryStatus,
  Service,
} from '#proto/gen/swarm';
import { type Sight, type Sights, sightIn } from '../../network-tables/sight.ts';
import { FitnessKeeper } from '../keeper.ts';

const address = '192.0.2.200';

export class Scene implements Sights {
  readonly #clock = new FakeClock();
  readonly store = createTestStore(this.#clock);
  /** The nodes to which the leader has tried to hand over. */
  readonly successors: string[] = [];
  /** Whether the other managers store entries much faster than the leader. */
  isOutrun = false;
  readonly #unreachable = new Set<string>();
  readonly #ids: readonly string[];
  readonly #reports = new Map<string, Partial<ReportTablesRequest>>();
  #keeper: FitnessKeeper | undefined;

  private constructor(ids: readonly string[]) {
    this.#ids = ids;
  }

  /** Each letter of `names` is a node. */
  static async start(t: TestContext, names = 'abc', primaryOn?: string): Promise<Scene> {
    const scene = new Scene([...names]);
    await scene.store.update((tx) => {
      const annotations = Annotations.create({ labels: { 'shoal.edge.address': address } });
      tx.create(
        'cluster',
        Cluster.create({ id: 'swarm', spec: ClusterSpec.create({ annotations }) }),
      );
      for (const id of names) tx.create('node', makeNode(id, { level: ownLevel }));
      if (primaryOn === undefined) return;
      tx.create(
        'service',
        Service.create({ id: 'db', primary: PrimaryStatus.create({ nodeId: primaryOn }) }),
      );
    });
    for (const id of names) await scene.setHolding(id, id === 'a');
    await scene.elect();
    t.after(() => scene.#keeper?.stop());
    return scene;
  }

  /** Starts a keeper that knows only the store. */
  async elect(): Promise<void> {
    await this.#keeper?.stop();
    const members = this.#ids.map((nodeId, raftId) => ({
      nodeId,
      raftId,
      address: '',
      learner: false,
    }));
    const raft = {
      status: (): RaftStatus => ({
        ...statusBeforeStart('running', undefined),
        members: members.map((one) => ({ ...one, reachable: !this.#unreachable.has(one.nodeId) })),
        isOutrun: this.isOutrun,
      }),
      transferLeadership: async (to = 0): Promise<void> => {
        this.successors.push(this.#ids[to] ?? '');
      },
    };
    this.#keeper = new FitnessKeeper({
      store: this.store,
      clock: this.#clock,
      log: nullLogger,
      raft,
      sights: this,
    });
    this.#keeper.start();
  }

  sightOf(id: string): Sight | undefined {
    return isDown(this.#node(id))
      ? undefined
      : sightIn(ReportTablesRequest.create(this.#reports.get(id)));
  }

  probes(): boolean {
    return true;
  }

  report(id: string, change: Partial<ReportTablesRequest>): void {
    this.#reports.set(id, { ...this.#reports.get(id), ...change });
    this.#keeper?.wake();
  }

  /** Breaks exactly these links, such as `ab`. */
  cut(...links: readonly string[]): void {
    for (const id of this.#ids) {
      const own = links.filter((link) => link.includes(id));
      this.report(id, { silentNodes: own.map((link) => link.replace(id, '')) });
    }
  }

  describe(id: string, change: Partial<NodeDescription>): Promise<unknown> {
    const description = { ...must(this.#node(id).description, 'a description'), ...change };
    return this.store.update((tx) => tx.update('node', { ...this.#node(id), description }));
  }

  setHolding(id: string, isHolding: boolean): Promise<unknown> {
    const floating = FloatingReport.create({ addresses: [address], canHold: true, isHolding });
    return this.describe(id, { floating, edge: { haproxyVersion: '3.0' } });
  }

  setDown(id: string): Promise<unknown> {
    this.#unreachable.add(id);
    return this.endSession(id, NodeStatusState.DOWN);
  }

  /** The node's daemon is back, but gets no session. */
  reachByRaft(id: string): void {
    this.#unreachable.delete(id);
  }

  /** Raft still reaches the node. */
  endSession(id: string, state: NodeStatusState): Promise<unknown> {
    const status = NodeStatus.create({ state });
    return this.store.update((tx) => tx.update('node', { ...this.#node(id), status }));
  }

  /** Returns the worst fault of each node that has one then. */
  async after(seconds: number): Promise<Record<string, string>> {
    for (let left = seconds; left > 0; left--) await this.#clock.advanceAsync(1_000);
    const worst = this.#ids.map((id) => [id, this.#node(id).fitness?.faults[0]]);
    return Object.fromEntries(worst.filter(([, fault]) => fault !== undefined));
  }

  /** The names of the nodes that have this field set. */
  having(field: keyof NodeFitness): string {
    return this.#ids.filter((id) => this.#node(id).fitness?.[field]).join('');
  }

  #node(id: string): Node {
    return must(this.store.view.node.get(id), `node ${id}`);
  }
}
