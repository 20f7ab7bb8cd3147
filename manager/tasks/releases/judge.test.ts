import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { serviceSpec } from '#manager/control/testing/fixture';
import { FakeTraffic } from '#manager/model/testing/fake-traffic';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { timestampOfMs } from '#model/base/time';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  ReleaseStatus,
  ReleaseStatusState,
  type ReleaseVerdict,
  ReleaseVerdictResult,
  Service,
} from '#proto/gen/swarm';
import { Judge, lookPeriodMs } from './judge.ts';

const { UNDECIDED, PASSING, FAILED } = ReleaseVerdictResult;

class World {
  readonly clock = new FakeClock();
  readonly store = createTestStore(this.clock);
  readonly traffic = new FakeTraffic(this.clock);
  readonly queries: string[] = [];
  queryValue = 0;
  readonly judge = new Judge({
    store: this.store,
    clock: this.clock,
    traffic: this.traffic,
    log: nullLogger,
    fetch: async (_url, { body }) => {
      this.queries.push(new URLSearchParams(String(body)).get('query') ?? '');
      return Response.json({ data: { resultType: 'scalar', result: [0, `${this.queryValue}`] } });
    },
  });

  get verdict(): ReleaseVerdict | undefined {
    return this.store.view.service.get('web')?.release?.verdict;
  }

  async startStep(
    step: number,
    state: ReleaseStatusState = ReleaseStatusState.HOLDING,
  ): Promise<void> {
    const stepStartedAt = timestampOfMs(this.clock.now());
    const sides = { revision: 3, stableRevision: 1, isSideBySide: true };
    const release = ReleaseStatus.create({ ...sides, state, step, stepStartedAt });
    await this.store.update((tx) =>
      tx.update('service', { ...must(tx.service.get('web'), 'created'), release }),
    );
  }

  async serve(looks: number, requests: number, errors: number, revision = 3): Promise<void> {
    for (let look = 0; look < looks; look++) {
      this.traffic.add('web', { revision, isCanary: true, requests, errors });
      this.traffic.add('web', { revision: 1, requests: 9 * requests });
      await this.clock.advanceAsync(lookPeriodMs);
    }
    await this.clock.advanceAsync(0);
  }
}

async function start(t: TestContext, more: Record<string, string>): Promise<World> {
  const world = new World();
  const labels = { 'shoal.release': '10%:1m,50%:1m', ...more };
  const spec = serviceSpec('web', { annotations: Annotations.create({ name: 'web', labels }) });
  const annotations = Annotations.create({ labels: { 'shoal.prometheus.url': 'http://p.test' } });
  await world.store.update((tx) => {
    tx.create('cluster', Cluster.create({ id: 'c', spec: ClusterSpec.create({ annotations }) }));
    tx.create('service', Service.create({ id: 'web', spec }));
  });
  world.judge.start();
  t.after(() => world.judge.stop());
  return world;
}

const routed = { 'shoal.route': 'shop.test' };

test('the judge: a good step, then a bad one → each counts from its start; a failure stays', async (t) => {
  const world = await start(t, routed);
  await world.serve(2, 100, 100);
  await world.startStep(0);
  await world.serve(1, 100, 100, 2);
  await world.serve(7, 100, 0);
  assert.equal(world.verdict?.result, PASSING);
  assert.equal(world.verdict?.canary?.errors, 0);
  await world.startStep(1);
  await world.serve(2, 100, 10);
  const failed = world.verdict;
  assert.deepEqual([failed?.step, failed?.result], [1, FAILED]);
  await world.serve(10, 10_000, 0);
  assert.equal(world.verdict, failed);
});

test('the judge: blue and green have swapped → compares with the earlier requests of blue', async (t) => {
  const world = await start(t, { ...routed, 'shoal.release': 'blue-green' });
  await world.startStep(0);
  await world.serve(1, 100, 0, 2);
  await world.startStep(0, ReleaseStatusState.PROMOTED);
  world.traffic.add('web', { revision: 3, isCanary: true, requests: 100, errors: 20 });
  await world.serve(2, 0, 0);
  assert.equal(world.verdict?.result, FAILED);
  assert.match(world.verdict?.message ?? '', /20 of 100 .* stable tasks 0 of 900/);
});

test('the judge: the result stays → a commit every 10 s with traffic, and none without', async (t) => {
  const world = await start(t, routed);
  await world.startStep(0);
  await world.serve(1, 0, 0);
  assert.equal(world.verdict?.result, UNDECIDED);
  const { version } = world.store;
  await world.serve(30, 0, 0);
  assert.equal(world.store.version, version);
  await world.serve(30, 1, 0);
  assert.equal(world.store.version - version, 6);
});

test('the judge: a query and no routes → the query decides, with the revisions filled in', async (t) => {
  const world = await start(t, { 'shoal.release.query': 'e{r="$canary"} - e{r="$stable"}' });
  await world.startStep(0);
  await world.serve(3, 0, 0);
  assert.equal(world.verdict?.result, PASSING);
  assert.deepEqual(world.queries, ['e{r="3"} - e{r="1"}']);
  world.queryValue = 2;
  await world.serve(5, 0, 0);
  assert.equal(world.verdict?.result, FAILED);
});
