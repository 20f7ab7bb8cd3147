/** The orchestrators' test cluster with a rebalancer. */
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { LeaderLoop } from '#manager/state/loop/leader-loop';
import { TestCluster } from '#manager/tasks/orchestrator/testing/test-cluster';
import { finishedRebalance, isRebalancing, startedRebalance } from '#model/scaling/rebalance';
import { type RebalanceStatus, RebalanceStatusState, type Service } from '#proto/gen/swarm';
import { Rebalancer } from '../rebalancer.ts';

export class RebalanceCluster extends TestCluster {
  #loop = this.#newLoop();

  #newLoop(): LeaderLoop {
    const deps = { store: this.store, clock: this.clock, log: nullLogger };
    const loop = new LeaderLoop(new Rebalancer(deps), deps);
    loop.start();
    return loop;
  }

  override async restartLeader(): Promise<void> {
    await this.#loop.stop();
    this.#loop = this.#newLoop();
    await super.restartLeader();
  }

  rebalance(id: string, parallelism = 0): Promise<void> {
    return this.#set(id, (service) => ({
      ...startedRebalance(service, this.clock.now()),
      parallelism,
    }));
  }

  cancel(id: string): Promise<void> {
    const { CANCELLED } = RebalanceStatusState;
    return this.#set(
      id,
      ({ rebalance }) => rebalance && finishedRebalance(rebalance, CANCELLED, this.clock.now()),
    );
  }

  async #set(
    id: string,
    statusOf: (service: Service) => RebalanceStatus | undefined,
  ): Promise<void> {
    await this.store.update((tx) => {
      const service = must(tx.service.get(id), 'the service exists');
      tx.update('service', { ...service, rebalance: statusOf(service) });
    });
  }

  /** Runs until no service is being rebalanced, for ten minutes at most. */
  async finish(): Promise<void> {
    for (let left = 600; left > 0 && this.store.view.service.all().some(isRebalancing); left--) {
      await this.run(1_000, 1_000);
    }
    await this.run(2_000, 1_000);
  }

  /** The numbers of running tasks, in the order of the nodes' ids. */
  spread(...ids: readonly string[]): number[] {
    const tasks = ids.flatMap((id) => this.running(id));
    return this.store.view.node
      .all()
      .map(({ id }) => tasks.filter(({ nodeId }) => nodeId === id).length);
  }
}
