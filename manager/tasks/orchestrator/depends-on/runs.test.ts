import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { errorWith } from '#manager/control/testing/fixture';
import { observedState } from '#model/base/task-state';
import { isOfIteration } from '#model/service/iteration';
import {
  Annotations,
  GlobalJob,
  GlobalService,
  ReplicatedJob,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type ServiceSpec,
  type Task,
  TaskState,
  UpdateConfig,
  UpdateConfigUpdateOrder,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { type Edit, imageOf, ReleaseCluster } from '../release/testing/release-cluster.ts';
import { isActive, specVersionOf } from '../task.ts';
import type { Behaviour, ServiceChange } from '../testing/test-cluster.ts';

const { NONE, ON_FAILURE, ANY } = RestartPolicyRestartCondition;
const noMode = {
  replicated: undefined,
  replicatedJob: undefined,
  global: undefined,
  globalJob: undefined,
};
const replicatedJob = ReplicatedJob.create({ maxConcurrent: 1, totalCompletions: 1 });

function formOf(mode: Partial<ServiceSpec>, condition: RestartPolicyRestartCondition): Edit {
  return { spec: { ...noMode, ...mode }, task: { restart: RestartPolicy.create({ condition }) } };
}

const forms = {
  'restart no': formOf({ replicated: { replicas: 1 } }, NONE),
  'restart on-failure': formOf({ replicated: { replicas: 1 } }, ON_FAILURE),
  global: formOf({ global: GlobalService.create() }, NONE),
  job: formOf({ replicatedJob }, NONE),
  'global job': formOf({ globalJob: GlobalJob.create() }, NONE),
};

/** The cluster's own service, `web`, is the migration. It depends on `db`. */
class Scene {
  db: Behaviour = 'healthy';
  migration: Behaviour = 'completes';
  readonly cluster: ReleaseCluster;

  private constructor(cluster: ReleaseCluster) {
    this.cluster = cluster;
    cluster.behave = ({ serviceId }) => {
      if (serviceId === 'db') return this.db;
      return serviceId === cluster.id ? this.migration : 'healthy';
    };
  }

  static async start(
    t: TestContext,
    form: Edit,
    db: ServiceChange = {},
    first: Behaviour = 'completes',
  ): Promise<Scene> {
    const scene = new Scene(await ReleaseCluster.empty());
    const { cluster } = scene;
    t.after(() => cluster.stop());
    scene.migration = first;
    await cluster.createService('db', { replicas: 1, image: 'db:1', ...db });
    await cluster.create({ labels: { 'shoal.depends-on': 'db:healthy' }, ...form });
    await cluster.run(1_000);
    return scene;
  }

  /** As a deployment does it. The database's new tasks do not become healthy yet. */
  async deploy(edit: Edit = { image: 'app:2' }): Promise<void> {
    this.db = 'slow';
    await this.cluster.updateService('db', { image: `db:${this.cluster.clock.now()}` });
    await this.cluster.update(edit);
    await this.cluster.run(2_000);
  }

  async mend(): Promise<void> {
    this.db = 'healthy';
    await this.cluster.run(2_000);
  }

  async addUser(): Promise<void> {
    const labels = { 'shoal.depends-on': 'web:completed' };
    const annotations = Annotations.create({ name: 'user', labels });
    await this.cluster.createService('user', { replicas: 1, spec: { annotations } });
  }

  get run(): Task[] {
    const { web, id } = this.cluster;
    return this.cluster
      .tasks(id)
      .filter((task) => specVersionOf(task) === specVersionOf(web) && isOfIteration(web, task));
  }

  assertRun(state: TaskState, err = ''): void {
    const found = this.run.map((task) => `${observedState(task)} ${task.status?.err}`);
    assert.deepEqual([...new Set(found)], [`${state} ${err}`]);
  }

  async assertWaitsAndRuns(goal = 'be healthy'): Promise<void> {
    this.assertRun(TaskState.READY, `waiting for service db to ${goal}`);
    await this.mend();
    this.assertRun(TaskState.COMPLETE);
  }
}

for (const [name, form] of Object.entries(forms)) {
  test(`migration (${name}): updated with its database → waits before each run, also in a rollback`, async (t) => {
    const scene = await Scene.start(t, form);
    await scene.deploy();
    await scene.assertWaitsAndRuns();
    await scene.deploy({ image: 'app:3' });
    await scene.cluster.restartLeader();
    await scene.deploy({ image: 'app:4' });
    await scene.assertWaitsAndRuns();
    await scene.deploy({ image: 'app:5' });
    await scene.assertWaitsAndRuns();
    scene.db = 'slow';
    await scene.cluster.updateService('db', { image: 'db:1' });
    await scene.cluster.rollBack();
    await scene.cluster.run(2_000);
    await scene.assertWaitsAndRuns();
    assert.deepEqual([...new Set(scene.run.map(imageOf))], ['app:4']);
  });

  test(`migration (${name}): old tasks of the database are still healthy → waits for its update`, async (t) => {
    const update = UpdateConfig.create({
      parallelism: 1,
      order: UpdateConfigUpdateOrder.START_FIRST,
    });
    const scene = await Scene.start(t, form, { replicas: 2, spec: { update } });
    await scene.deploy();
    await scene.assertWaitsAndRuns('be updated');
  });
}

for (const name of ['restart no', 'job'] as const) {
  test(`migration (${name}): its loop sees the database's new spec first → waits`, async (t) => {
    // A leader plans global services and jobs in loops of their own, and each loop in any order.
    const scene = await Scene.start(t, forms[name], { spec: { replicated: undefined } });
    const { cluster } = scene;
    await cluster.stop();
    scene.db = 'slow';
    await cluster.update({ image: 'app:2' });
    await cluster.updateService('db', { image: 'db:2' });
    await cluster.restartLeader();
    await cluster.run(2_000);
    assert.deepEqual(scene.run.map(observedState), [TaskState.READY]);
    await scene.mend();
    scene.assertRun(TaskState.COMPLETE);
  });
}

test('migration: it fails after a long wait → its update pauses, and only then', async (t) => {
  const scene = await Scene.start(t, forms['restart no']);
  await scene.deploy();
  await scene.cluster.run(1_200_000, 20_000);
  assert.equal(scene.cluster.web.updateStatus?.state, UpdateStatusUpdateState.UPDATING);
  scene.migration = 'fails';
  await scene.mend();
  assert.equal(scene.cluster.web.updateStatus?.state, UpdateStatusUpdateState.PAUSED);
});

test('migration: the earlier run still goes on, and a service awaits it → the next run waits', async (t) => {
  const scene = await Scene.start(t, forms['restart on-failure'], {}, 'healthy');
  await scene.addUser();
  await scene.deploy();
  scene.migration = 'completes';
  await scene.assertWaitsAndRuns();
  assert.equal(scene.cluster.running('user').length, 1);
});

test('migration: only a label changes while the database is away → no run', async (t) => {
  const scene = await Scene.start(t, forms['restart no']);
  await scene.deploy({ labels: { team: 'a' } });
  await scene.mend();
  assert.equal(scene.cluster.tasks(scene.cluster.id).length, 1);
});

test('migration: the update of the database is paused, but it serves → the migration runs', async (t) => {
  const scene = await Scene.start(t, forms.job);
  const { cluster } = scene;
  scene.db = 'rejects';
  await cluster.updateService('db', { image: 'missing' });
  await cluster.update({ image: 'app:2' });
  await cluster.run(8_000);
  assert.equal(cluster.service('db').updateStatus?.state, UpdateStatusUpdateState.PAUSED);
  scene.assertRun(TaskState.COMPLETE);
});

test('a server with the restart policy on-failure: its database is away → is updated at once', async (t) => {
  const scene = await Scene.start(t, forms['restart on-failure'], {}, 'healthy');
  await scene.deploy();
  assert.equal(scene.cluster.picture, '1 app:2');
});

for (const [plain, job] of [
  ['restart no', 'job'],
  ['global', 'global job'],
] as const) {
  test(`migration: changes between ${plain} and ${job}, again and again → waits, and runs once each time`, async (t) => {
    const scene = await Scene.start(t, forms[plain]);
    const count = scene.run.length;
    for (const form of [job, plain, job, plain]) {
      await scene.deploy(forms[form]);
      await scene.assertWaitsAndRuns();
      assert.equal(scene.run.length, count);
    }
    await scene.cluster.rollBack();
    await scene.cluster.run(2_000);
    scene.assertRun(TaskState.COMPLETE);
    assert.deepEqual(scene.cluster.tasks(scene.cluster.id).filter(isActive), scene.run);
  });

  for (const [from, to] of [
    [job, plain],
    [plain, job],
  ] as const) {
    test(`migration: changes from ${from} to ${to} while it runs → the new task follows the old one`, async (t) => {
      const scene = await Scene.start(t, forms[from], {}, 'healthy');
      scene.cluster.stopMs = 5_000;
      await scene.cluster.update(forms[to]);
      await scene.cluster.run(4_000);
      assert.ok(scene.run.every((task) => observedState(task) <= TaskState.READY));
      await scene.cluster.run(2_000);
      scene.assertRun(TaskState.RUNNING);
    });
  }
}

test('migration: has failed, and changes its form → the service that awaits it goes on waiting', async (t) => {
  const scene = await Scene.start(t, forms['restart no'], {}, 'fails');
  await scene.addUser();
  for (const form of [forms.job, forms['restart no']]) {
    await scene.cluster.update(form);
    await scene.cluster.run(2_000);
    assert.deepEqual(scene.cluster.running('user'), []);
  }
});

test('mode: a server, a schedule or another kind of job → the change is refused', async (t) => {
  const { cluster } = await Scene.start(t, forms['restart no']);
  const refusal = errorWith('unimplemented', 'service mode change is not allowed');
  await assert.rejects(cluster.update(forms['global job']), refusal);
  await assert.rejects(
    cluster.update({ ...forms.job, labels: { 'shoal.schedule': '@daily' } }),
    refusal,
  );
  await cluster.update(forms.job);
  await assert.rejects(cluster.update(formOf({ replicated: { replicas: 1 } }, ANY)), refusal);
});
