import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeTraffic } from '#manager/model/testing/fake-traffic';
import { type ServiceChange, TestCluster } from '#manager/tasks/orchestrator/testing/test-cluster';
import { desiredReplicas } from '#model/scaling/replicas';
import { createTaskUsage, type TaskUsage } from '#proto/gen/shoal';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { Autoscaler } from './autoscaler.ts';
import { nanoCpusOf } from './cpu-meter.ts';
import { sampleTasksMax } from './measure.ts';

/** A service whose running tasks share a load. */
class LoadedCluster extends TestCluster {
  cpus = 0;
  /** Undefined if Prometheus hangs. */
  queryValue: number | undefined = 0;
  mute = '';
  readonly traffic = new FakeTraffic(this.clock);
  readonly asked = new Set<string>();
  #autoscaler = this.#newAutoscaler();

  #newAutoscaler(): Autoscaler {
    const autoscaler = new Autoscaler({
      store: this.store,
      clock: this.clock,
      log: nullLogger,
      traffic: this.traffic,
      agentOf: (nodeId) => ({ watchTaskUsage: ({ taskIds }) => this.#usages(nodeId, taskIds) }),
      fetch: (_url, { signal }) =>
        new Promise((resolve, reject) => {
          signal?.addEventListener('abort', () => reject(signal.reason));
          const data = { resultType: 'scalar', result: [0, String(this.queryValue)] };
          if (this.queryValue !== undefined) resolve(Response.json({ data }));
        }),
    });
    autoscaler.start();
    return autoscaler;
  }

  async *#usages(nodeId: string, ids: readonly string[]): AsyncGenerator<{ usages: TaskUsage[] }> {
    if (nodeId === this.mute) throw new ShoalError('unavailable', 'no answer');
    for (const id of ids) this.asked.add(id);
    const cpuNs = (this.cpus * 1e9) / this.running('web').length;
    yield { usages: ids.map((taskId) => createTaskUsage({ taskId, cpuNs })) };
  }

  override async restartLeader(): Promise<void> {
    await this.#autoscaler.stop();
    this.#autoscaler = this.#newAutoscaler();
    await super.restartLeader();
  }

  /** Returns the desired replicas after this time. */
  async after(seconds: number): Promise<number> {
    await this.run(seconds * 1_000, 2_500);
    return desiredReplicas(this.service('web'));
  }

  get problem(): string | undefined {
    return this.service('web').autoscale?.problem;
  }
}

function policy(settings: Record<string, string>): ServiceChange {
  const all = { min: '2', max: '10', cpu: '50%', warmup: '0s', 'down-delay': '1m', ...settings };
  const labels = Object.fromEntries(
    Object.entries(all).map(([key, value]) => [`shoal.scale.${key}`, value]),
  );
  return { spec: { annotations: Annotations.create({ name: 'web', labels }) } };
}

async function start(
  replicas: number,
  settings: Record<string, string> = {},
): Promise<LoadedCluster> {
  const cluster = new LoadedCluster();
  const annotations = Annotations.create({ labels: { 'shoal.prometheus.url': 'http://p.test' } });
  const spec = ClusterSpec.create({ annotations });
  await cluster.store.update((tx) => tx.create('cluster', Cluster.create({ id: 'c', spec })));
  await cluster.addNodes('a', 'b');
  await cluster.createService('web', { replicas, image: 'v1', ...policy(settings) });
  await cluster.run(400);
  return cluster;
}

describe('autoscaling by requests', () => {
  const labels = {
    'shoal.route': 'shop.test',
    'shoal.scale.max': '10',
    'shoal.scale.requests': '50',
    'shoal.scale.down-delay': '1m',
  };

  async function startRouted(): Promise<LoadedCluster> {
    const cluster = new LoadedCluster();
    await cluster.addNodes('a', 'b');
    const spec = { annotations: Annotations.create({ name: 'web', labels }) };
    await cluster.createService('web', { replicas: 2, spec });
    await cluster.run(400);
    return cluster;
  }

  /** A third of the requests finds no task. Returns the desired replicas at the end. */
  async function load(cluster: LoadedCluster, perSecond: number, seconds: number): Promise<number> {
    for (let passed = 0; passed < seconds; passed += 2) {
      cluster.traffic.add('web', { revision: 1, requests: (perSecond * 4) / 3 });
      cluster.traffic.add('web', { revision: 0, requests: (perSecond * 2) / 3 });
      await cluster.run(2_000, 1_000);
    }
    return desiredReplicas(cluster.service('web'));
  }

  test('an overloaded service answers nothing → its requests count all the same', async () => {
    const cluster = await startRouted();
    for (let report = 1; report <= 30; report++) {
      cluster.traffic.add('web', { abandoned: 270, waiting: 270 * report });
      await cluster.run(2_000, 1_000);
    }
    assert.equal(desiredReplicas(cluster.service('web')), 6);
    await cluster.stop();
  });

  test('requests wait for a planned stop, and then arrive together → the replicas stay', async () => {
    const cluster = await startRouted();
    assert.equal(await load(cluster, 100, 30), 2);
    cluster.behave = () => 'slow';
    await cluster.store.update((tx) => {
      for (const task of cluster.running('web')) tx.update('task', { ...task, stoppedFor: 'move' });
    });
    await cluster.run(26_000, 1_000);
    cluster.behave = () => 'healthy';
    cluster.traffic.add('web', { revision: 1, requests: 2_600 });
    assert.equal(await load(cluster, 100, 40), 2);
    await cluster.stop();
  });

  test('the requests rise and fall → the replicas follow, and stay while the load does', async () => {
    const cluster = await startRouted();
    assert.equal(await load(cluster, 270, 40), 6);
    const { autoscale } = cluster.service('web');
    assert.match(autoscale?.reason ?? '', /to 6: 2\d\d(\.\d)? requests per second, target 50 per/);
    await load(cluster, 270, 80);
    assert.equal(cluster.service('web').autoscale, autoscale);
    assert.equal(await load(cluster, 60, 100), 2);
    await cluster.stop();
  });

  test('a node does not report → replicas are added, but none is removed', async () => {
    const cluster = await startRouted();
    cluster.traffic.silent = ['b'];
    assert.equal(await load(cluster, 180, 40), 4);
    assert.equal(await load(cluster, 0, 100), 4);
    assert.equal(cluster.problem, 'node b does not report its requests');
    cluster.traffic.silent = [];
    assert.equal(await load(cluster, 0, 70), 1);
    await cluster.stop();
  });
});

describe('the autoscaler', () => {
  test('the query gives a negative value → the replicas stay, with the reason', async () => {
    const cluster = await start(4, { query: 'queue', target: '1' });
    cluster.queryValue = -1;
    assert.equal(await cluster.after(80), 4);
    assert.equal(cluster.problem, 'the value of the query is negative');
  });

  test('the service runs in Docker, or is in a copy → it is not scaled', async () => {
    for (const change of [{ runsInDocker: true }, { copyId: 'c' }]) {
      const cluster = await start(2, { query: 'queue', target: '1' });
      cluster.queryValue = 9;
      await cluster.store.update((tx) =>
        tx.update('service', { ...cluster.service('web'), ...change }),
      );
      const held = cluster.service('web');
      await cluster.after(60);
      assert.equal(cluster.service('web'), held);
    }
  });

  test('the load rises and falls → tasks follow, and the spec stays', async () => {
    const cluster = await start(2);
    const { spec, specVersion } = cluster.service('web');
    cluster.cpus = 3;
    await cluster.after(40);
    assert.equal(cluster.running('web').length, 6);
    const scaled = cluster.service('web');
    assert.equal(scaled.autoscale?.reason, 'from 2 to 6: CPU at 150%, target 50%');
    assert.deepEqual(
      [scaled.spec, scaled.specVersion, scaled.updateStatus],
      [spec, specVersion, undefined],
    );
    cluster.cpus = 0;
    await cluster.after(50);
    assert.equal(cluster.service('web'), scaled, 'measurements are not written');
    await cluster.after(20);
    assert.equal(cluster.running('web').length, 2);
  });

  test('more load than the maximum allows → says so while it lasts', async () => {
    const cluster = await start(2);
    cluster.cpus = 30;
    assert.equal(await cluster.after(40), 10);
    assert.equal(cluster.problem, 'the load needs more than the maximum of 10 replicas');
    cluster.cpus = 5;
    await cluster.after(40);
    assert.equal(cluster.problem, '');
  });

  test('new tasks find no node → no more are added, and they go with the load', async () => {
    const cluster = await start(2);
    cluster.behave = () => 'stuck';
    cluster.cpus = 2;
    assert.equal(await cluster.after(100), 4);
    cluster.cpus = 0.5;
    assert.equal(await cluster.after(70), 2);
  });

  test('most tasks crash and the rest is busy → does not shrink', async () => {
    const cluster = await start(8);
    cluster.behave = ({ slot }) => (slot > 2 ? 'rejects' : 'healthy');
    await cluster.store.update((tx) => {
      for (const { id, slot } of tx.task.all()) if (slot > 2) tx.remove('task', id);
    });
    cluster.cpus = 2;
    assert.equal(await cluster.after(80), 8);
  });

  test('tasks warm up → their use does not count', async () => {
    const cluster = await start(2, { warmup: '1m' });
    cluster.cpus = 2;
    assert.equal(await cluster.after(55), 2);
    assert.equal(await cluster.after(25), 4);
  });

  test('a node does not answer → its tasks count as busy', async () => {
    const cluster = await start(8);
    cluster.mute = 'b';
    assert.equal(await cluster.after(70), 4);
    assert.equal(cluster.problem, 'node b does not report the CPU use of its tasks');
  });

  test('a new leader → keeps the count for a whole delay', async () => {
    const cluster = await start(2);
    cluster.cpus = 3;
    await cluster.after(40);
    cluster.cpus = 0;
    await cluster.after(40);
    await cluster.restartLeader();
    assert.equal(await cluster.after(55), 6);
    assert.equal(await cluster.after(10), 2);
  });

  test('an update hangs, then rolls back → the count stays', async () => {
    const cluster = await start(2);
    cluster.cpus = 3;
    await cluster.after(40);
    cluster.cpus = 0;
    cluster.behave = () => 'slow';
    const update = UpdateConfig.create({
      parallelism: 1,
      order: UpdateConfigUpdateOrder.STOP_FIRST,
      failureAction: UpdateConfigFailureAction.ROLLBACK,
    });
    await cluster.updateService('web', { image: 'v2', spec: { update } });
    assert.equal(await cluster.after(100), 6);
    cluster.behave = ({ spec }) => (spec?.container?.image === 'v2' ? 'fails' : 'healthy');
    assert.equal(await cluster.after(30), 6);
    assert.equal(cluster.service('web').spec?.task?.container?.image, 'v1');
  });

  test('a query and CPU → the higher need wins; without Prometheus it only grows', async () => {
    const cluster = await start(2, { query: 'sum(jobs)', target: '100' });
    cluster.queryValue = 450;
    assert.equal(await cluster.after(30), 5);
    cluster.queryValue = undefined;
    assert.equal(await cluster.after(100), 5);
    assert.equal(cluster.problem, 'Prometheus does not answer within 4s');
    cluster.cpus = 4;
    assert.equal(await cluster.after(30), 8);
  });

  test('scaled to zero → stays stopped', async () => {
    const cluster = await start(0, { query: 'sum(jobs)', target: '1' });
    cluster.queryValue = 5;
    assert.equal(await cluster.after(30), 0);
  });

  test('a large service → a sample stands for all tasks', async () => {
    const cluster = await start(120, { max: '200' });
    cluster.cpus = 75;
    await cluster.updateService('web', policy({ max: '199' }));
    assert.equal(await cluster.after(1), 150);
    assert.equal(cluster.asked.size, sampleTasksMax);
  });
});

test('nanoCpusOf: the mean between two counters, else the last second', () => {
  const at = (readAtMs: number, cpuTotalUs: number): TaskUsage =>
    createTaskUsage({ readAtMs, cpuTotalUs, cpuNs: 7 });
  assert.equal(nanoCpusOf(at(6_000, 3e6), at(1_000, 1e6)), 0.4e9);
  for (const before of [undefined, at(0, 0), at(1_000, 4e6), at(9_000, 1e6)]) {
    assert.equal(nanoCpusOf(at(6_000, 3e6), before), 7);
  }
});
