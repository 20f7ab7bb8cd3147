import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { drainWarnings } from '#manager/data/volumes/guard';
import { started } from '#manager/data/volumes/testing/checks';
import { taskForCommand } from '#manager/model/backup-command';
import { fullReconcilePeriodMs } from '#manager/state/loop/leader-loop';
import { unplacedOneOffMsMax } from '#manager/tasks/orchestrator/reaper/plan';
import { DataCluster, type Settings } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { observedState } from '#model/base/task-state';
import { ownLevel } from '#model/levels/table';
import { expandTemplates, templateContextOf } from '#model/templates/expand';
import {
  Annotations,
  ContainerSpec,
  ContainerStatus,
  CreateOneOffTaskRequest,
  CreateSecretRequest,
  EarlierRevision,
  FileTarget,
  GenericResource,
  ListTasksRequestFilters,
  Mount,
  MountType,
  MountVolumeOptions,
  NetworkAttachmentConfig,
  Node,
  NodeDescription,
  NodeSpec,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
  OneOffVolumes,
  Placement,
  ReleaseStatus,
  ReleaseStatusState,
  ReplicatedJob,
  ResourceRequirements,
  Resources,
  SecretReference,
  SecretSpec,
  Service,
  type ServiceSpec,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { oneOffTasksPerServiceMax, planOneOffTask } from './one-off.ts';
import { context, createFixture, errorWith, serviceSpec } from './testing/fixture.ts';

type Wanted = Partial<CreateOneOffTaskRequest>;

async function deployed(t: TestContext, settings: Partial<Settings>): Promise<DataCluster> {
  const cluster = await DataCluster.start();
  t.after(() => cluster.stop());
  await cluster.deploy(settings);
  await cluster.run();
  return cluster;
}

/** Returns how to read the task again. */
async function runIn(cluster: DataCluster, wanted: Wanted = {}): Promise<() => Task | undefined> {
  const { store, clock } = cluster;
  const { id } = await store.update((tx) => {
    const request = CreateOneOffTaskRequest.create({
      serviceId: tx.service.all()[0]?.id ?? '',
      ...wanted,
    });
    return tx.create(
      'task',
      planOneOffTask(tx, request, `run${tx.task.all().length}`, clock.now()),
    );
  });
  await cluster.run(4);
  return () => store.view.task.get(id);
}

async function taskFor(service: Partial<Service>, wanted: Wanted = {}): Promise<Task> {
  const { store, control } = createFixture();
  await store.update((tx) => tx.create('service', Service.create({ id: 's', ...service })));
  const request = CreateOneOffTaskRequest.create({ serviceId: 's', ...wanted });
  return must((await control.createOneOffTask(request, context)).task, 'it was created');
}

function specWith(container: Partial<ContainerSpec>, task: Partial<TaskSpec> = {}): ServiceSpec {
  const whole = ContainerSpec.create({ image: 'app', ...container });
  return serviceSpec('web', { task: TaskSpec.create({ container: whole, ...task }) });
}

test('run: a job that `secret update` has skipped → the new data; a rolled-back service keeps its own', async () => {
  const { store, control } = createFixture();
  const put = async (text: string): Promise<string> => {
    const annotations = Annotations.create({ name: 'pw' });
    const spec = SecretSpec.create({ annotations, data: Buffer.from(text) });
    const request = CreateSecretRequest.create({ spec, replace: true });
    return (await control.createSecret(request, context)).secret?.id ?? '';
  };
  const [old, newest] = [await put('old'), await put('new')];
  const job = { replicatedJob: ReplicatedJob.create() };
  for (const [id, secretName, mode, expected] of [
    ['job', 'pw', job, newest],
    ['pinned', 'pw.v1', job, old],
    ['web', 'pw', {}, old],
  ] as const) {
    const file = FileTarget.create({ name: 'pw' });
    const secrets = [SecretReference.create({ secretId: old, secretName, file })];
    const spec = {
      ...specWith({ secrets }),
      ...mode,
      annotations: Annotations.create({ name: id }),
    };
    await store.update((tx) => tx.create('service', Service.create({ id, spec })));
    const request = CreateOneOffTaskRequest.create({ serviceId: id });
    const { task } = await control.createOneOffTask(request, context);
    assert.equal(task?.spec?.container?.secrets[0]?.secretId, expected, id);
  }
});

test('run: any service → no name, label or port that attracts traffic, and no writable data', async () => {
  const word = fc.stringMatching(/^[a-z]{1,8}$/);
  const types = fc.constantFrom(MountType.BIND, MountType.VOLUME);
  const nfs = { driverConfig: { name: 'local', options: { type: 'nfs' } } };
  await fc.assert(
    fc.property(word, fc.array(types, { maxLength: 3 }), async (name, mountTypes) => {
      const mounts = mountTypes.map((type, index) => {
        const own = type === MountType.BIND ? { source: `/${name}` } : { source: `${name}-data` };
        const volumeOptions = type === MountType.BIND ? undefined : MountVolumeOptions.create(nfs);
        return Mount.create({ type, ...own, volumeOptions, target: `/m${index}` });
      });
      const networks = [NetworkAttachmentConfig.create({ target: 'n', aliases: [name] })];
      const labels = { [`traefik.${name}`]: 'true' };
      const task = await taskFor({
        spec: specWith({ hostname: name, labels, mounts }, { networks }),
      });
      const { container } = must(task.spec, 'it has one');
      assert.deepEqual([task.serviceId, task.endpoint, task.routePorts], ['', undefined, {}]);
      assert.deepEqual([container?.hostname, container?.labels], ['', {}]);
      assert.deepEqual(task.spec?.networks, [NetworkAttachmentConfig.create({ target: 'n' })]);
      assert.deepEqual(
        container?.mounts,
        mounts.map((mount) => ({ ...mount, readonly: true })),
      );
    }),
    { numRuns: 30 },
  );
});

test('run: a command or an entrypoint → replaces that of the service as in docker run', async () => {
  const spec = specWith({ command: ['entry'], args: ['serve'] });
  const lineOf = async (wanted: Wanted): Promise<unknown> => {
    const { command, args } = (await taskFor({ spec }, wanted)).spec?.container ?? {};
    return [command, args];
  };
  assert.deepEqual(await lineOf({}), [['entry'], ['serve']]);
  assert.deepEqual(await lineOf({ command: ['seed'] }), [['entry'], ['seed']]);
  assert.deepEqual(await lineOf({ entrypoint: ['sh'] }), [['sh'], []]);
});

test('run: variables → those of the service are templates, and those of the user stay text', async () => {
  const piece = fc.constantFrom('{{', '}}', '{', '"', '-', ' ', '.Task.ID');
  await fc.assert(
    fc.property(fc.array(piece), async (pieces) => {
      const entry = `B=${pieces.join('')}`;
      const task = await taskFor(
        { spec: specWith({ env: ['A={{.Service.ID}}'] }) },
        { env: [entry] },
      );
      const env = expandTemplates(
        task.spec?.container?.env ?? [],
        templateContextOf(task, undefined),
      );
      assert.deepEqual(env, ['A=s', entry]);
    }),
    { numRuns: 50 },
  );
});

test('run: --env names a variable that the service takes from a secret → it replaces that one', async () => {
  const spec = specWith({ labels: { 'shoal.secret-env': 'PASS=a,PASSWORD=b' } });
  const task = await taskFor({ spec }, { env: ['PASS=other'] });
  assert.deepEqual(task.spec?.container?.labels, { 'shoal.secret-env': 'PASSWORD=b' });
});

test('run: replica 1 is down → the command does not get the volumes of replica 2', async (t) => {
  const cluster = await deployed(t, { replicas: 2, sources: ['db-{{.Task.Slot}}'] });
  const { nodeId } = must(
    cluster.wanted().find(({ slot }) => slot === 1),
    'it runs',
  );
  await cluster.connect(nodeId, false);
  await cluster.run();
  const task = await runIn(cluster);
  assert.deepEqual([task()?.slot, cluster.starts.length], [undefined, 2]);
});

test('run: a release is open, or an update waits for its migration → the revision that serves', async () => {
  const [spec, before] = [specWith({ image: 'app:2' }), specWith({ image: 'app:1' })];
  const imageOf = async (service: Partial<Service>): Promise<string | undefined> =>
    (await taskFor({ spec, previousSpec: before, ...service })).spec?.container?.image;
  assert.equal(await imageOf({}), 'app:2');
  assert.equal(
    await imageOf({ release: ReleaseStatus.create({ state: ReleaseStatusState.HOLDING }) }),
    'app:1',
  );
  assert.equal(
    await imageOf({ earlierRevision: EarlierRevision.create({ spec: before }) }),
    'app:1',
  );
});

test('run: too many at once → refused; Docker’s lists of tasks have none of them', async () => {
  const { store, control } = createFixture();
  await store.update((tx) => tx.create('service', Service.create({ id: 's', spec: specWith({}) })));
  const create = () =>
    control.createOneOffTask(CreateOneOffTaskRequest.create({ serviceId: 's' }), context);
  for (let count = 0; count < oneOffTasksPerServiceMax; count++) await create();
  await assert.rejects(
    create(),
    errorWith('resource_exhausted', '100 commands run with service web'),
  );
  const filters = ListTasksRequestFilters.create({ runtimes: ['container', ''] });
  assert.deepEqual((await control.listTasks({ filters }, context)).tasks, []);
  const end = () => control.endOneOffTasks({ serviceId: 's', taskId: '' }, context);
  assert.deepEqual(
    [(await end()).names.length, (await end()).names],
    [oneOffTasksPerServiceMax, []],
  );
  assert.ok(store.view.task.all().every(({ desiredState }) => desiredState === TaskState.REMOVE));
});

test('run: a replica with volumes → on their node, also if that is drained and no task is left', async (t) => {
  const cluster = await deployed(t, { replicas: 2, sources: ['db-{{.Task.Slot}}'] });
  const { nodeId } = must(
    cluster.wanted().find(({ slot }) => slot === 2),
    'it runs',
  );
  const second = await runIn(cluster, { replica: '2' });
  assert.deepEqual([second()?.nodeId, cluster.starts.at(-1)?.name], [nodeId, 'db-2']);
  assert.deepEqual(second()?.localVolumes?.expected, ['db-{{.Task.Slot}}']);
  const first = must(
    cluster.starts.find(({ name }) => name === 'db-1'),
    'it has run',
  );
  await cluster.deploy({ replicas: 0 });
  await cluster.changeNode(first.task.nodeId, { availability: NodeSpecAvailability.DRAIN });
  await cluster.run();
  const task = await runIn(cluster);
  assert.deepEqual(
    [task()?.status?.state, cluster.starts.at(-1)?.volume],
    [TaskState.RUNNING, first.volume],
  );
});

test('run: no node has the volumes, or no such replica → refused, and no volume is made', async (t) => {
  const cluster = await deployed(t, { replicas: 0 });
  await assert.rejects(runIn(cluster), errorWith('failed_precondition', 'use --volumes none'));
  await assert.rejects(
    runIn(cluster, { replica: '7' }),
    errorWith('not_found', 'db.7 has no task'),
  );
  const task = await runIn(cluster, { volumes: OneOffVolumes.NONE });
  assert.deepEqual([task()?.status?.state, cluster.starts], [TaskState.RUNNING, []]);
});

test('run: it ends, or its service is removed → the task is deleted, and nothing replaces it', async (t) => {
  const cluster = await deployed(t, { replicas: 0, sources: [] });
  const failing = await runIn(cluster);
  await cluster.end(failing()?.nodeId ?? '');
  await cluster.run();
  assert.deepEqual(cluster.store.view.task.all(), []);
  await runIn(cluster);
  await cluster.removeService();
  await cluster.run(4);
  assert.deepEqual(cluster.store.view.task.all(), []);
});

test('run: its node is down, and so is the manager of its user → it is retired', async (t) => {
  const cluster = await deployed(t, { replicas: 0, sources: [] });
  const task = await runIn(cluster);
  await cluster.connect(task()?.nodeId ?? '', false);
  await cluster.clock.advanceAsync(fullReconcilePeriodMs);
  await cluster.run(2);
  assert.equal(task()?.desiredState, TaskState.REMOVE);
});

test('run: no named volumes → bound to the node of the replica only by bind mounts', async () => {
  const bind = Mount.create({ type: MountType.BIND, source: '/srv', target: '/srv' });
  const generic = [GenericResource.create({ discreteResourceSpec: { kind: 'gpu', value: 1 } })];
  const resources = ResourceRequirements.create({ reservations: Resources.create({ generic }) });
  const placement = Placement.create({ constraints: ['node.id!=w1'] });
  const { RUNNING, FAILED } = TaskState;
  const nodeFor = async (
    spec: ServiceSpec,
    state: TaskState,
    wanted: Wanted = {},
    nodeState: NodeStatusState = NodeStatusState.READY,
  ): Promise<string> => {
    const { store } = createFixture();
    await store.update((tx) => {
      const description = NodeDescription.create({ level: ownLevel });
      const status = NodeStatus.create({ state: nodeState });
      tx.create('node', Node.create({ id: 'w1', spec: NodeSpec.create(), description, status }));
      tx.create('service', Service.create({ id: 's', spec }));
      const replica = { id: 't', serviceId: 's', slot: 1, nodeId: 'w1' };
      tx.create('task', Task.create({ ...replica, status: TaskStatus.create({ state }) }));
    });
    const request = CreateOneOffTaskRequest.create({ serviceId: 's', ...wanted });
    return planOneOffTask(store.view, request, 'run', 0).nodeId;
  };
  const nodes = {
    running: await nodeFor(specWith({}), RUNNING),
    crashed: await nodeFor(specWith({}), FAILED),
    crashedWithBind: await nodeFor(specWith({ mounts: [bind] }), FAILED),
    holdsTheGpu: await nodeFor(specWith({}, { resources }), RUNNING),
    mustLeave: await nodeFor(specWith({}, { placement }), RUNNING),
    down: await nodeFor(specWith({}), RUNNING, { replica: '1' }, NodeStatusState.DOWN),
  };
  const free = { crashed: '', holdsTheGpu: '', mustLeave: '', down: '' };
  assert.deepEqual(nodes, { running: 'w1', crashedWithBind: 'w1', ...free });
});

test('run: it has an anonymous volume → a drain of its node warns of no lost files', async (t) => {
  const cluster = await deployed(t, { replicas: 0, sources: [] });
  const task = must((await runIn(cluster))(), 'it runs');
  const container = ContainerStatus.create({ anonymousPaths: ['/data'] });
  const status = TaskStatus.create({ state: TaskState.RUNNING, container });
  await cluster.store.update((tx) => tx.update('task', { ...task, status }));
  const { view } = cluster.store;
  assert.deepEqual(drainWarnings(view, must(view.node.get(task.nodeId), 'it is a member')), []);
});

test('run: only Docker Engines, and the manager of the user is gone → it says why, and is deleted', async (t) => {
  const cluster = await deployed(t, { replicas: 0, sources: [] });
  await cluster.store.update((tx) => {
    for (const { description, ...node } of tx.node.all()) {
      tx.update('node', {
        ...node,
        description: description && { ...description, level: 0 },
      });
    }
  });
  const task = await runIn(cluster);
  assert.match(task()?.status?.err ?? '', /run and debug need shoald on 3 nodes/);
  await cluster.clock.advanceAsync(2 * unplacedOneOffMsMax);
  await cluster.run(2);
  assert.equal(task(), undefined);
});

test('run: its volume is to move → the move waits for the command, which runs no backup script', async (t) => {
  const cluster = await started(t);
  const task = await runIn(cluster.data);
  assert.equal(taskForCommand([must(task(), 'it runs')], 'pg_dump'), undefined);
  const move = await cluster.move('b');
  await cluster.run(4);
  assert.match(cluster.messageOf(move), /^waiting for a command of .*"shoal service run --end db"/);
  assert.equal(observedState(must(task(), 'it runs on')), TaskState.RUNNING);
  await cluster.data.store.update((tx) => {
    tx.update('task', { ...must(task(), 'it runs'), desiredState: TaskState.REMOVE });
  });
  assert.equal((await cluster.finish(move)).phase, VolumeOperationPhase.SUCCEEDED);
});

test('debug: → on the node of the target, with the service’s newest login only for the same registry', async () => {
  const { store, control } = createFixture();
  const spec = specWith({
    image: 'a.test/app',
    pullOptions: { registryAuth: 'login' },
  });
  const { task: old } = specWith({
    image: 'a.test/app',
    pullOptions: { registryAuth: 'expired' },
    env: ['A=a'],
  });
  await store.update((tx) => {
    tx.create('service', Service.create({ id: 's', spec }));
    tx.create('task', Task.create({ id: 't', serviceId: 's', nodeId: 'w2', spec: old }));
  });
  const debug = async (debugImage: string): Promise<unknown> => {
    const request = CreateOneOffTaskRequest.create({
      serviceId: 's',
      debugTaskId: 't',
      debugImage,
    });
    const { task } = await control.createOneOffTask(request, context);
    assert.equal(task?.spec?.container?.pullOptions, undefined);
    const { nodeId, spec: stored } = must(store.view.task.get(task?.id ?? ''), 'it is stored');
    return [nodeId, stored?.container?.pullOptions?.registryAuth, stored?.container?.env];
  };
  assert.deepEqual(await debug('a.test/tools'), ['w2', 'login', []]);
  assert.deepEqual(await debug('b.test/tools'), ['w2', undefined, []]);
});
