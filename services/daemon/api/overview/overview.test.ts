import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { describeLacks } from '#model/node/conditions';
import { firewallDrops, silentTunnel } from '#model/reasons/lacks';
import {
  Annotations,
  ContainerSpec,
  Node,
  NodeDescription,
  ReplicatedJob,
  Service,
  ServiceSpec,
  TaskSpec,
  TaskState,
  Version,
} from '#proto/gen/swarm';
import { Cluster } from '#services/dashboard/model/cluster';
import type { OverviewMessage } from '#services/dashboard/overview';
import { runs } from '#test/support/runs';
import { Harness } from '../testing/harness.ts';
import { makeTask, managerId, webSpec } from '../testing/objects.ts';
import { runPending } from '../testing/reading.ts';
import { Backlog } from './backlog.ts';
import { coalesceMs, managersMs, overviewFeed, rowsPerMessageMax } from './feed.ts';
import { rowOf, type StackFilter } from './rows.ts';

function putService(tx: WriteTx, id: string, stack = '', image = 'web:1'): Service {
  const old = tx.service.get(id);
  const spec = ServiceSpec.create({
    annotations: Annotations.create({ name: id, labels: { 'com.docker.stack.namespace': stack } }),
    task: TaskSpec.create({ container: ContainerSpec.create({ image }) }),
  });
  const specVersion = Version.create({ index: (old?.specVersion?.index ?? 0) + 1 });
  return tx[old ? 'update' : 'create'](
    'service',
    Service.create({ ...old, id, spec, specVersion }),
  );
}

function deliver(backlog: Backlog, view: ReadTx, cluster: Cluster, count = Infinity): Cluster {
  cluster.apply(JSON.parse(JSON.stringify({ Rows: backlog.take(view, count) })));
  return cluster;
}

describe('overview backlog', () => {
  it('the job of a drill, and its namesake in a copy → their rows say so', async () => {
    const store = createTestStore();
    await store.update((tx) => {
      for (const copyId of ['', 'c1']) {
        const annotations = Annotations.create({
          name: `j${copyId}`,
          labels: { 'shoal.drill': '@daily' },
        });
        const spec = ServiceSpec.create({ annotations, replicatedJob: ReplicatedJob.create() });
        tx.create('service', Service.create({ id: annotations.name, spec, copyId }));
      }
    });
    const [job, copy] = ['j', 'jc1'].map((id) => rowOf(store.view, 'service', id, () => true));
    assert.deepEqual([job?.IsDrill, job?.InCopy], [true, undefined]);
    assert.deepEqual([copy?.IsDrill, copy?.InCopy], [undefined, true]);
  });

  it('any changes, read at any pace → the client ends with the picture of a new client', async () => {
    const step = fc.record({
      action: fc.constantFrom('service', 'task', 'task', 'remove task', 'remove service'),
      id: fc.constantFrom('a', 'b'),
      stack: fc.constantFrom('mine', 'mine', 'other'),
      number: fc.nat(2),
      reads: fc.nat(2),
    });
    const sees: StackFilter = (stack) => stack === 'mine';
    const property = fc.property(fc.array(step, { minLength: 20 }), async (steps) => {
      const store = createTestStore();
      const backlog = new Backlog(store.view, sees);
      store.watch((commit) => backlog.add(commit, store.view));
      const cluster = new Cluster();
      for (const { action, id, stack, number, reads } of steps) {
        await store.update((tx) => {
          const service = tx.service.get(id);
          const task = tx.task.get(id + number);
          if (action === 'service' || service === undefined)
            putService(tx, id, stack, `web:${number}`);
          else if (action === 'remove service') tx.remove('service', id);
          else if (task === undefined)
            tx.create('task', { ...makeTask(service, number, TaskState.NEW, 0), id: id + number });
          else if (action === 'task') tx.update('task', { ...task, nodeId: stack });
          else tx.remove('task', task.id);
        });
        deliver(backlog, store.view, cluster, reads);
        assert.ok(cluster.list('service').every(({ Stack }) => Stack === 'mine'));
      }
      deliver(backlog, store.view, cluster);
      const fresh = deliver(new Backlog(store.view, sees), store.view, new Cluster());
      assert.deepEqual(cluster.rows, fresh.rows);
      assert.deepEqual(cluster.list('service'), fresh.list('service'));
      assert.deepEqual(
        new Set(cluster.tasksByNode.get('mine')),
        new Set(fresh.tasksByNode.get('mine')),
      );
    });
    await fc.assert(property, { seed: 1, numRuns: runs(200, 20) });
  });

  it('tasks come and go while the client does not read → the backlog does not grow', async () => {
    const store = createTestStore();
    const service = await store.update((tx) => putService(tx, 'web'));
    const backlog = new Backlog(store.view, () => true);
    store.watch((commit) => backlog.add(commit, store.view));
    for (let slot = 1; slot < 20; slot++) {
      const { id } = await store.update((tx) =>
        tx.create('task', makeTask(service, slot, TaskState.NEW, 0)),
      );
      await store.update((tx) => tx.remove('task', id));
    }
    assert.equal(backlog.size, 0);
  });

  it('a node that does not reach another → its row does not blame it', async () => {
    const store = createTestStore();
    const own = firewallDrops('FORWARD', ['to'], 'accept them');
    const all = [silentTunnel({ nodeId: 'w2', hostname: 'w2', address: '192.0.2.2' }, 4789), own];
    const description = NodeDescription.create(describeLacks(all));
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1', description })));
    const [row] = deliver(new Backlog(store.view, () => true), store.view, new Cluster()).list(
      'node',
    );
    assert.equal(row?.Message, own.message);
    assert.deepEqual(row?.Conditions, ['firewall drops packets of containers']);
  });

  it('a service and a task of another stack → not even their ids are sent', async () => {
    const store = createTestStore();
    await store.update((tx) =>
      tx.create('task', makeTask(putService(tx, 'web', 'other'), 1, TaskState.NEW, 0)),
    );
    assert.equal(
      new Backlog(store.view, (stack) => stack === 'mine').take(store.view, 10),
      undefined,
    );
  });
});

interface Feed {
  readonly api: Harness;
  readonly clock: FakeClock;
  /** Moves the clock until a message has this field, and returns the messages up to it. */
  until(field: keyof OverviewMessage): Promise<OverviewMessage[]>;
  close(): Promise<unknown>;
}

async function startFeed(t: TestContext): Promise<Feed> {
  const api = await Harness.start();
  t.after(() => api.stop());
  const clock = new FakeClock();
  const feed = overviewFeed(
    { swarm: api.backend.swarm, clock },
    () => true,
    new AbortController().signal,
  );
  const until = async (field: keyof OverviewMessage): Promise<OverviewMessage[]> => {
    const next = feed.next();
    for (let ms = 0; ms < 5 * managersMs; ms += coalesceMs) {
      const result = await Promise.race([next, runPending()]);
      if (result?.done) return [];
      if (result) return [result.value, ...(field in result.value ? [] : await until(field))];
      clock.advance(coalesceMs);
    }
    assert.fail('the feed is silent');
  };
  return { api, clock, until, close: () => feed.return(undefined) };
}

describe('overview feed', () => {
  it('many tasks → bounded messages, then only the last state of the changed row', async (t) => {
    const { api, clock, until, close } = await startFeed(t);
    const { store } = api.backend;
    const service = await store.update((tx) => putService(tx, 'web'));
    for (let slot = 1; slot <= 300; slot++)
      await store.update((tx) => tx.create('task', makeTask(service, slot, TaskState.RUNNING, 0)));
    const sizes = (await until('Synced')).map(({ Rows }) => Object.keys(Rows?.task ?? {}).length);
    assert.equal(
      sizes.reduce((sum, size) => sum + size),
      300,
    );
    assert.ok(Math.max(...sizes) <= rowsPerMessageMax);
    for (const nodeId of ['first', 'last'])
      await store.update((tx) =>
        tx.update('task', { ...must(tx.task.all()[0], 'created'), nodeId }),
      );
    const changed = Object.values((await until('Rows')).at(-1)?.Rows?.task ?? {});
    assert.deepEqual(
      changed.map((task) => task?.NodeID),
      ['last'],
    );
    await close();
    await runPending();
    assert.equal(clock.pendingCount, 0);
  });

  it('secrets, configs and environment → names only', async (t) => {
    const { api, until } = await startFeed(t);
    const Data = btoa('hunter2!!');
    for (const kind of ['secret', 'config'])
      await api.call('POST', `/${kind}s/create`, { body: { Name: `my-${kind}`, Data } });
    await api.call('POST', '/services/create', {
      body: webSpec({
        TaskTemplate: { ContainerSpec: { Image: 'my-image', Env: ['KEY=hunter2'] } },
      }),
    });
    const text = JSON.stringify(await until('Synced'));
    assert.match(text, /my-image.*my-secret.*my-config/);
    assert.doesNotMatch(text, new RegExp(`hunter2|${Data}|SWMTKN`));
  });

  it('a schedule and volumes → the next run, and the names with templates expanded', async (t) => {
    const { api, until } = await startFeed(t);
    const Mounts = ['data', 'cache-{{.Task.Slot}}'].map((Source, at) => ({
      Type: 'volume',
      Source,
      Target: `/${at}`,
    }));
    await api.call('POST', '/services/create', {
      body: webSpec({
        Labels: { 'shoal.schedule': '@hourly' },
        Mode: { ReplicatedJob: {} },
        TaskTemplate: { ContainerSpec: { Image: 'web:1', Mounts } },
      }),
    });
    await api.backend.store.update((tx) =>
      tx.create('task', makeTask(must(tx.service.all()[0], 'created'), 2, TaskState.RUNNING, 0)),
    );
    const cluster = new Cluster();
    for (const message of await until('Synced')) cluster.apply(message);
    const { ID, Volumes, NextRun = 0, CreatedAt } = must(cluster.list('service')[0], 'sent');
    assert.deepEqual(
      [Volumes, cluster.tasksByService.get(ID)[0]?.Volumes],
      [['data'], ['cache-2']],
    );
    assert.ok(NextRun > CreatedAt && NextRun % 3_600_000 === 0);
  });

  it('the leader is lost → the feed goes on and says why; the manager restarts → it ends', async (t) => {
    const { api, until } = await startFeed(t);
    const { swarm, store } = api.backend;
    assert.equal((await until('Managers')).at(-1)?.Managers?.Leader, managerId);
    swarm.localStore = () => store;
    swarm.control = () => {
      throw new ShoalError('unavailable', 'no leader');
    };
    assert.equal((await until('Managers')).at(-1)?.Managers?.Problem, 'no leader');
    swarm.localStore = () => createTestStore();
    assert.deepEqual(await until('Managers'), []);
  });

  it('a worker → 503', async (t) => {
    const { api } = await startFeed(t);
    api.backend.swarmRole = 'worker';
    assert.equal((await api.call('GET', '/shoal/v1/overview')).status, 503);
  });
});
