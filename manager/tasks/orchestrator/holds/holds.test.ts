/** Which work makes requests wait. The real orchestrators stop and start the tasks. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { observedState } from '#model/base/task-state';
import { ownLevel } from '#model/levels/table';
import { runsReady } from '#model/probes/ready';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  ContainerSpec,
  Mount,
  MountType,
  NetworkAttachmentConfig,
  NodeDescription,
  NodeSpec,
  NodeSpecAvailability,
  NodeStatusState,
  OrchestrationConfig,
  PrimaryStatus,
  TaskState,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { firstAnswersMs } from '../limits.ts';
import { type ServiceChange, TestCluster } from '../testing/test-cluster.ts';
import { rolledBack } from '../update/status.ts';
import { holdOf } from './holds.ts';

const { ROLLBACK, PAUSE } = UpdateConfigFailureAction;
const route = { 'shoal.route': 'a.test' };
const database = { 'shoal.hold-routes': 'true' };

function specOf(
  labels: Record<string, string>,
  network = 'a',
  failureAction: UpdateConfigFailureAction = ROLLBACK,
): ServiceChange {
  const update = UpdateConfig.create({ order: UpdateConfigUpdateOrder.STOP_FIRST, failureAction });
  const networks = [NetworkAttachmentConfig.create({ target: network })];
  const spec = { annotations: Annotations.create({ labels }), update, rollback: update };
  return { replicas: 1, image: 'good', spec, task: { networks } };
}

class Site extends TestCluster {
  /** The services that were held, and those that were neither held nor running, after any commit. */
  readonly held = new Set<string>();
  readonly failing = new Set<string>();

  static async with(services: Record<string, ServiceChange>, historyLimit = 5): Promise<Site> {
    const site = new Site();
    const orchestration = OrchestrationConfig.create({ taskHistoryRetentionLimit: historyLimit });
    const cluster = Cluster.create({ id: 'c', spec: ClusterSpec.create({ orchestration }) });
    await site.store.update((tx) => tx.create('cluster', cluster));
    await site.addNodes('n1', 'n2');
    await site.store.update((tx) => {
      for (const node of tx.node.all()) {
        tx.update('node', { ...node, description: NodeDescription.create({ level: ownLevel }) });
      }
    });
    site.behave = ({ spec }) => (spec?.container?.image === 'bad' ? 'rejects' : 'healthy');
    for (const [id, change] of Object.entries(services)) await site.createService(id, change);
    await site.settle();
    site.store.watch(() => {
      for (const id of Object.keys(services)) {
        if (site.isHeld(id)) site.held.add(id);
        else if (site.running(id).length === 0) site.failing.add(id);
      }
    });
    return site;
  }

  isHeld(id: string): boolean {
    return holdOf(this.store.view, this.service(id)) !== undefined;
  }

  settle(): Promise<void> {
    return this.run(20_000, 500);
  }

  /** As an operation on its volumes does. */
  async interrupt(id: string): Promise<void> {
    const task = must(this.running(id)[0], 'a task runs');
    await this.store.update((tx) => tx.update('task', { ...task, stoppedFor: 'move' }));
  }

  async crash(id: string): Promise<void> {
    const [usual, [victim]] = [this.behave, this.running(id)];
    this.behave = (task) => (task.id === victim?.id ? 'fails' : usual(task));
    await this.step();
  }
}

test('holds: an update replaces a task that has no place → requests do not wait', async (t) => {
  const site = await Site.with({ web: specOf(route) });
  t.after(() => site.stop());
  for (const id of ['n1', 'n2']) await site.setNode(id, { state: NodeStatusState.DOWN });
  await site.settle();
  await site.updateService('web', { image: 'next' });
  await site.settle();
  await site.store.update((tx) => {
    for (const task of tx.task.all().filter(({ nodeId }) => nodeId === '')) {
      const status = task.status && { ...task.status, state: TaskState.SHUTDOWN };
      if (task.desiredState === TaskState.SHUTDOWN) tx.update('task', { ...task, status });
    }
  });
  assert.deepEqual([...site.held], []);
});

const work = {
  update: (site: Site, at: number) => site.updateService('web', { image: `v${at}` }),
  'rejected update': (site: Site) => site.updateService('web', { image: 'bad' }),
  move: (site: Site) => site.interrupt('web'),
  crash: (site: Site) => site.crash('web'),
  'lost node': async (site: Site) => {
    const { nodeId } = must(site.running('web')[0], 'a task runs');
    await site.setNode(nodeId, { state: NodeStatusState.DOWN });
    await site.settle();
    await site.returnNode(nodeId);
  },
  'scaled to zero': async (site: Site) => {
    await site.updateService('web', { replicas: 0 });
    await site.settle();
    await site.updateService('web', { replicas: 1 });
  },
};

test('holds: any history → requests wait through all of a planned stop, and never for a failure', () => {
  const names = fc.constantFrom(...(Object.keys(work) as (keyof typeof work)[]));
  const steps = fc.array(fc.tuple(names, fc.nat(8)), { minLength: 1, maxLength: 4 });
  return fc.assert(
    fc.property(steps, fc.constantFrom(0, 1, 5), async (history, limit) => {
      const site = await Site.with({ web: specOf(route) }, limit);
      for (const [at, [name, electionStep]] of history.entries()) {
        site.held.clear();
        site.failing.clear();
        await work[name](site, at);
        await site.run(electionStep * 50);
        await site.restartLeader();
        await site.settle();
        const isPlanned = ['update', 'move'].includes(name);
        const isFailure = !isPlanned && name !== 'rejected update';
        const found = [site.held.has('web'), site.failing.has('web'), site.isHeld('web')];
        assert.deepEqual(found, [isPlanned, isFailure, false], name);
        if (name === 'move') assert.ok(site.tasks('web').length <= Math.max(1, limit));
      }
      await site.stop();
    }),
    { seed: 1, numRuns: runs(60) },
  );
});

test('holds: the new task of an update crashes → they last through a rollback, and end with a pause', async () => {
  for (const action of [ROLLBACK, PAUSE]) {
    const site = await Site.with({ web: specOf(route, 'a', action) });
    site.behave = ({ spec }) => (spec?.container?.image === 'bad' ? 'fails' : 'healthy');
    await site.updateService('web', { image: 'bad' });
    // This is shorter than the restart delay, which a rollback does not wait for.
    await site.run(2_000);
    assert.equal(site.running('web').length, Number(action === ROLLBACK));
    await site.settle();
    assert.deepEqual([site.held.has('web'), site.failing.has('web')], [true, action === PAUSE]);
    await site.stop();
  }
});

test('holds: a database stops → the routes of its stack and network wait, unless they have no wait', async () => {
  const site = await Site.with({
    db: specOf(database),
    cache: specOf({}),
    web: specOf(route),
    apart: specOf(route, 'b'),
    foreign: specOf({ ...route, 'com.docker.stack.namespace': 'other' }),
    eager: specOf({ ...route, 'shoal.route.wait': '0s' }),
  });
  await site.interrupt('cache');
  await site.crash('db');
  await site.settle();
  assert.deepEqual([...site.held], []);
  await site.interrupt('db');
  await site.interrupt('eager');
  await site.settle();
  assert.deepEqual([[...site.held], site.isHeld('web')], [['web'], false]);
  await site.stop();
});

test('holds: a node hands its primary over → only that task stops, and requests wait for the next one', async () => {
  const check = { labels: { 'shoal.primary-cmd': 'true' }, image: 'good' };
  const site = await Site.with({ db: specOf(database), web: specOf(route) });
  const mounts = [Mount.create({ type: MountType.VOLUME, source: 'data' })];
  await site.updateService('db', {
    replicas: 4,
    task: { container: ContainerSpec.create({ ...check, mounts }) },
  });
  await site.settle();
  const elect = (taskId: string): Promise<unknown> =>
    site.store.update((tx) =>
      tx.update('service', { ...site.service('db'), primary: PrimaryStatus.create({ taskId }) }),
    );
  const on = (node: string): string[] =>
    site.running('db').flatMap(({ id, nodeId }) => (nodeId === node ? id : []));
  const [primary = '', standby] = on('n1');
  await elect(primary);
  await site.store.update((tx) => {
    const node = must(tx.node.get('n1'), 'added');
    const labels = {
      'shoal.volumes.drain': 'keep',
      'shoal.reboot': 'active:1',
      'shoal.reboot.hand-over': 'true',
    };
    const annotations = Annotations.create({ labels });
    const spec = NodeSpec.create({ annotations, availability: NodeSpecAvailability.DRAIN });
    tx.update('node', { ...node, spec });
  });
  await site.settle();
  assert.deepEqual(on('n1'), [standby]);
  assert.deepEqual(holdOf(site.store.view, site.service('web')), {
    taskId: primary,
    waitMs: 30_000,
    awaitedIds: ['db'],
  });
  await elect(must(on('n2')[0], 'a task runs'));
  assert.equal(site.isHeld('web'), false);
  await site.stop();
});

/** Its tasks need 4 s to start, or to become ready. `spans` has the lengths of holds and of the gaps. */
async function slowSite(kind: 'slow' | 'unready', limit: number, slow = 'web') {
  const labels = kind === 'unready' ? { 'shoal.ready-cmd': 'true' } : {};
  const task = { ...specOf({}).task, container: ContainerSpec.create({ labels }) };
  const site = await Site.with(
    { web: { ...specOf(route), task }, db: { ...specOf(database), task } },
    limit,
  );
  const starts = new Map<string, number>();
  site.behave = (one) => {
    if (one.serviceId !== slow || one.spec?.container?.image === 'good') return 'healthy';
    if (observedState(one) < TaskState.STARTING) return kind;
    const ageMs = site.clock.now() - starts.getOrInsertComputed(one.id, () => site.clock.now());
    if (one.spec?.container?.image === 'hangs' || ageMs < 4_000) return kind;
    return 'healthy';
  };
  const spans = { held: [] as number[], open: [] as number[] };
  let [wasHeld, sinceMs] = [false, Number.NEGATIVE_INFINITY];
  site.store.watch(() => {
    if (site.isHeld('web') === wasHeld) return;
    spans[wasHeld ? 'held' : 'open'].push(site.clock.now() - sinceMs);
    [wasHeld, sinceMs] = [!wasHeld, site.clock.now()];
    if (!wasHeld && !site.running(slow).some(runsReady)) site.failing.add('web');
  });
  const images = (): unknown[] => site.running(slow).map(({ spec }) => spec?.container?.image);
  return { site, spans, images };
}

test('holds: updates come faster than a task starts → each hold ends with a task that serves', () => {
  const gaps = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 5, maxLength: 12 });
  const scene = fc.tuple(
    fc.constantFrom('slow', 'unready' as const),
    fc.constantFrom(0, 5),
    fc.constantFrom('web', 'db'),
  );
  return fc.assert(
    fc.property(gaps, scene, async (history, [kind, limit, slow]) => {
      const { site, spans, images } = await slowSite(kind, limit, slow);
      for (const [at, gap] of history.entries()) {
        await site.updateService(slow, { image: `v${at}` });
        if (gap % 7 === 0) await site.restartLeader();
        await site.run(gap * 100, 100);
      }
      await site.run(12_000, 100);
      assert.deepEqual([images(), site.failing.has('web')], [[`v${history.length - 1}`], false]);
      assert.ok(Math.max(...spans.held) < 5_000, `held for ${spans.held}`);
      assert.ok(Math.min(...spans.open) >= firstAnswersMs, `open for ${spans.open}`);
      await site.stop();
    }),
    { seed: 1, numRuns: runs(60) },
  );
});

test('holds: the awaited task hangs → the next update replaces it when the wait is over, a rollback at once', async () => {
  for (const isRollback of [false, true]) {
    const { site, images } = await slowSite('slow', 5);
    await site.updateService('web', { image: 'hangs' });
    await site.run(2_000);
    if (isRollback) {
      const service = site.service('web');
      const patch = rolledBack(service, 'by hand', site.clock.now());
      await site.store.update((tx) => tx.update('service', { ...service, ...patch }));
    } else {
      await site.updateService('web', { image: 'good' });
      await site.run(25_000, 500);
      const { message = '' } = site.service('web').updateStatus ?? {};
      assert.match(message, /waiting for task \w+ to answer the requests that wait for it/);
    }
    await site.run(isRollback ? 1_000 : 5_000);
    assert.deepEqual([images(), site.failing.has('web')], [['good'], false]);
    await site.stop();
  }
});

test('holds: the awaited task crashes after the next update has come → they last until that one serves', async () => {
  const { site, spans, images } = await slowSite('slow', 5);
  await site.updateService('web', { image: 'hangs' });
  await site.run(2_000);
  await site.updateService('web', { image: 'v2' });
  await site.run(1_000);
  const usual = site.behave;
  site.behave = (task) => (task.spec?.container?.image === 'hangs' ? 'fails' : usual(task));
  await site.run(2_000);
  await site.updateService('web', { image: 'v3' });
  await site.settle();
  assert.deepEqual(
    [images(), site.failing.has('web'), spans.held.length > 0],
    [['v3'], false, true],
  );
  await site.stop();
});

test('holds: a label changes while the new task is not ready yet → they go on', async () => {
  const { site, spans } = await slowSite('unready', 5);
  await site.updateService('web', { image: 'v2' });
  await site.run(2_000);
  await site.updateService('web', { spec: specOf({ ...route, team: 'a' }).spec ?? {} });
  await site.settle();
  assert.deepEqual([site.failing.has('web'), spans.held.length], [false, 1]);
  await site.stop();
});
