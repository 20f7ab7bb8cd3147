/** What Docker's clients see where Shoal works differently, and what Shoal's own clients see. */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import {
  ContainerSpec,
  ContainerStatus,
  PrimaryStatus,
  ReleaseStatus,
  type Service,
  type Task,
  TaskReplacement,
  TaskSpec,
  TaskState,
  TaskStatus,
  UpdateReason,
  UpdateStatus,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { Client } from '#services/shared/client/client';
import { Harness, type Loose } from '../../testing/harness.ts';
import { makeTask, managerId, webSpec } from '../../testing/objects.ts';
import { filters } from '../../testing/reading.ts';

const { READY, PREPARING, STARTING, RUNNING } = TaskState;

describe("Docker's clients", () => {
  let clock: FakeClock;
  let harness: Harness;
  let own: Client;
  beforeEach(async () => {
    clock = new FakeClock();
    harness = await Harness.start(clock);
    own = new Client(`unix://${harness.socketPath}`);
  });
  afterEach(() => {
    own.close();
    return harness.stop();
  });

  async function post(path: string, raw: string): Promise<void> {
    const headers = { 'content-type': 'application/json' };
    const { status, text } = await harness.call('POST', path, { raw, headers });
    assert.ok(status < 300, text);
  }
  const create = (spec: object): Promise<void> => post('/services/create', JSON.stringify(spec));
  async function update(spec: object | string, query = ''): Promise<Loose> {
    const { Version } = await harness.get('/services/web');
    const raw = typeof spec === 'string' ? spec : JSON.stringify(spec);
    await post(`/services/web/update?version=${Version.Index}${query}`, raw);
    return harness.get('/services/web');
  }
  async function addTask(id: string, state: TaskState, more: Partial<Task> = {}): Promise<void> {
    const { store } = harness.backend;
    const task = makeTask(must(store.view.service.all()[0], 'the test has made it'), 1, state, 0);
    await store.update((tx) => tx.create('task', { ...task, id, ...more }));
  }
  const statesOf = (tasks: Loose[]): string[] =>
    tasks.map(({ ID, Status, DesiredState }) => `${ID} ${Status.State}/${DesiredState}`).sort();
  const desiring = (state: string): string =>
    `/tasks?${filters({ service: ['web'], 'desired-state': [state] })}`;

  test('a stop-first update prepares a task → it should run, so the list is not finished', async () => {
    await create(webSpec());
    const replacement = TaskReplacement.create({ oldTaskId: 'old' });
    await addTask('old', RUNNING);
    await addTask('new', PREPARING, { desiredState: READY, replacement });
    await addTask('delayed', READY, { desiredState: READY, slot: 2 });
    assert.deepEqual(statesOf(await harness.get(desiring('running'))), [
      'new preparing/running',
      'old running/running',
    ]);
    assert.deepEqual(statesOf(await harness.get(desiring('ready'))), ['delayed ready/ready']);
    assert.equal((await harness.get('/tasks/new')).DesiredState, 'running');
    assert.deepEqual(statesOf(await own.get(desiring('running'))), ['old running/running']);
    assert.equal((await own.get<Loose>('/tasks/new')).DesiredState, 'ready');
  });

  test('a task that has not begun to start → names no container', async () => {
    await create(webSpec());
    const container = ContainerStatus.create({ containerId: 'c1' });
    for (const state of [READY, STARTING]) {
      await addTask(`t${state}`, state, { status: TaskStatus.create({ state, container }) });
    }
    assert.equal((await harness.get(`/tasks/t${READY}`)).Status.ContainerStatus, undefined);
    assert.equal(
      (await harness.get(`/tasks/t${STARTING}`)).Status.ContainerStatus.ContainerID,
      'c1',
    );
    assert.equal(
      (await own.get<Loose>(`/tasks/t${READY}`)).Status.ContainerStatus.ContainerID,
      'c1',
    );
  });

  test('an unready task → is starting, and does not count as a running replica', async () => {
    await create(webSpec());
    const { task } = must(harness.backend.store.view.service.all()[0]?.spec, 'it was created');
    const labels = { 'shoal.ready-cmd': 'true' };
    const spec = task?.container && { ...task, container: { ...task.container, labels } };
    const status = TaskStatus.create({ state: RUNNING, err: 'not ready' });
    await addTask('copying', RUNNING, { spec, status });
    await addTask('serving', RUNNING, { spec, slot: 2 });
    assert.deepEqual(statesOf(await harness.get('/tasks')), [
      'copying starting/running',
      'serving running/running',
    ]);
    assert.equal((await own.get<Loose>('/tasks/copying')).Status.State, 'running');
    const path = '/services?status=true';
    const lists: Loose[] = [await harness.get(path), await own.get(path)];
    assert.deepEqual(
      lists.map(([web]) => web.ServiceStatus.RunningTasks),
      [1, 2],
    );
  });

  test('the new task of a release → is starting until it gets traffic', async () => {
    await create(webSpec());
    const canarySpecVersion = { index: 9 };
    await addTask('blue', RUNNING);
    await addTask('green', RUNNING, { specVersion: canarySpecVersion });
    const statesAt = async (percent: number): Promise<string[]> => {
      const release = ReleaseStatus.create({ canarySpecVersion, isSideBySide: true, percent });
      await harness.backend.store.update((tx) => {
        tx.update('service', { ...must(tx.service.all()[0], 'it was created'), release });
      });
      return statesOf(await harness.get('/tasks'));
    };
    assert.deepEqual(await statesAt(0), ['blue running/running', 'green starting/running']);
    assert.deepEqual(await statesAt(100), ['blue running/running', 'green running/running']);
  });

  const oldId = 'old0000000';
  const finished = [`${oldId} running/running`];
  const unfinished = [...finished, 'waitingold pending/running'];
  const updating = UpdateStatus.create({ state: UpdateStatusUpdateState.UPDATING });
  async function polledWith(patch: Partial<Service>): Promise<string[]> {
    await harness.backend.store.update((tx) => {
      tx.update('service', { ...must(tx.service.all()[0], 'it was created'), ...patch });
    });
    return statesOf(await harness.get(desiring('running')));
  }

  test('an update waits for a job → a placeholder in the polled list only; none for a delay', async () => {
    await create(webSpec());
    await addTask(oldId, RUNNING, { slot: 3 });
    const reason = UpdateReason.create({ wait: 'job migrate', waitCode: 'service-missing' });
    assert.deepEqual(await polledWith({ updateStatus: { ...updating, reason } }), unfinished);
    const { ID, Slot, NodeID } = await harness.get('/tasks/waitingol');
    assert.deepEqual([ID, Slot, NodeID], ['waitingold', 3, undefined]);
    assert.deepEqual(statesOf(await own.get(desiring('running'))), finished);
    assert.deepEqual(
      statesOf(await harness.get(`/tasks?${filters({ service: ['web'] })}`)),
      finished,
    );
    assert.deepEqual(await polledWith({ updateStatus: updating }), finished);
    assert.equal((await harness.call('GET', '/tasks/waitingold')).status, 404);
  });

  test('a canary gets its share → it runs, beside a placeholder', async () => {
    await create(webSpec());
    const canarySpecVersion = { index: 9 };
    await addTask(oldId, RUNNING, { specVersion: canarySpecVersion });
    const release = ReleaseStatus.create({ canarySpecVersion, isSideBySide: true, percent: 10 });
    assert.deepEqual(await polledWith({ release }), unfinished);
  });

  test('the primary is missing, or waits for its update → a placeholder', async () => {
    await create(webSpec());
    const container = ContainerSpec.create({ labels: { 'shoal.primary-cmd': 'true' } });
    const stored = must(harness.backend.store.view.service.all()[0]?.spec, 'it was created');
    const spec = { ...stored, task: TaskSpec.create({ container }) };
    await addTask(oldId, RUNNING, { specVersion: { index: 1 } });
    assert.deepEqual(await polledWith({ spec, specVersion: { index: 2 } }), unfinished);
    const primary = PrimaryStatus.create({ taskId: oldId });
    assert.deepEqual(await polledWith({ primary }), finished);
    assert.deepEqual(await polledWith({ updateStatus: updating }), unfinished);
    assert.deepEqual(await polledWith({ specVersion: { index: 1 } }), finished);
  });

  test('a global service waits for another one → its nodes count as desired', async () => {
    await create(webSpec({ Mode: { Global: {} } }));
    await addTask('held', READY, { desiredState: READY, slot: 0 });
    await addTask('old', RUNNING, { slot: 0, nodeId: managerId });
    await addTask('new', READY, { desiredState: READY, slot: 0, nodeId: managerId });
    const [{ ServiceStatus }] = await harness.get('/services?status=true');
    assert.deepEqual([ServiceStatus.RunningTasks, ServiceStatus.DesiredTasks], [1, 2]);
  });

  test("an update repeats the spec of a stack's service → that is the previous one, but a rollback goes further", async () => {
    const specOf = (Image: string): object =>
      webSpec({
        Labels: { 'com.docker.stack.namespace': 'shop' },
        TaskTemplate: { ContainerSpec: { Image } },
      });
    const imagesOf = ({ PreviousSpec, Spec }: Loose): unknown[] =>
      [PreviousSpec, Spec].map((spec) => spec?.TaskTemplate.ContainerSpec.Image);
    await create(specOf('app:1'));
    assert.deepEqual(imagesOf(await harness.get('/services/web')), [undefined, 'app:1']);
    assert.deepEqual(imagesOf(await update(specOf('app:1'))), ['app:1', 'app:1']);
    assert.deepEqual(imagesOf(await update(specOf('app:2'))), ['app:1', 'app:2']);
    const repeated = await update(specOf('app:2'));
    assert.deepEqual(imagesOf(repeated), ['app:2', 'app:2']);
    assert.deepEqual(imagesOf((await harness.get('/services'))[0]), ['app:2', 'app:2']);
    assert.deepEqual((await update(specOf('app:2'))).Version, repeated.Version, 'it writes once');
    assert.deepEqual(imagesOf(await own.get('/services/web')), ['app:1', 'app:2']);
    assert.deepEqual(imagesOf(await update({}, '&rollback=previous')), ['app:2', 'app:1']);
  });

  test('ForceUpdate of up to 64 bits → each other number is a change, and one can be added', async () => {
    await create(webSpec());
    const specWith = (count: bigint): string =>
      `{"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"a"},"ForceUpdate": ${count}}}`;
    const stored = async (count: bigint): Promise<number> =>
      (await update(specWith(count))).Spec.TaskTemplate.ForceUpdate;
    assert.equal(await stored(2n ** 53n - 1n), Number.MAX_SAFE_INTEGER);
    assert.equal(await stored(17_989_128_890_047_888n), 989_128_890_047_888);
    assert.equal(await stored(17_989_128_890_047_889n), 989_128_890_047_889);
    assert.equal(await stored(2n ** 64n - 1n), 744_073_709_551_615);
    for (const count of [2n ** 64n, -1n]) {
      await assert.rejects(stored(count), /ForceUpdate: want a whole number between 0 and 18446/);
    }
  });

  test('the manager starts → requests about the cluster wait for it, and _ping does not', async (t) => {
    const { backend } = harness;
    backend.swarmRole = 'outside';
    t.mock.method(backend.swarm, 'isManagerStarting', () => backend.swarmRole === 'outside');
    const timers = clock.pendingCount;
    const asked = harness.call('GET', '/nodes/m1');
    assert.equal((await harness.call('GET', '/_ping')).status, 200);
    for (let round = 0; clock.pendingCount === timers && round < 1_000; round++) await settle();
    backend.swarmRole = 'manager';
    await clock.advanceAsync(100);
    assert.equal((await asked).status, 200);
  });
});
