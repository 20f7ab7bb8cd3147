/** What deployments and updates ask about the files in anonymous volumes. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, mock, test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { noteResting } from '#manager/state/places/inheritance';
import { oldestLevel, ownLevel } from '#model/levels/table';
import { isAccepted } from '#model/updates/discard-consent';
import { anonymousVolumeName } from '#model/volumes/anonymous';
import type { FindWrittenPathsRequest } from '#proto/gen/shoal';
import {
  ContainerStatus,
  DiscardedVolume,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
  NodeVolume,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { Harness, type Loose } from '#services/daemon/api/testing/harness';
import { makeTask, managerId, workerId } from '#services/daemon/api/testing/objects';
import { type Outcome, shoal } from '../../testing/shoal.ts';

let harness: Harness;
let folder = '';
/** What the worker finds when it is asked. */
let written: string[] = [];
/** By the name of a repository. Others cannot be read. */
const imageVolumes: Readonly<Record<string, readonly string[]>> = { redis: ['/srv/data'], web: [] };

const run = (line: string): Promise<Outcome> =>
  shoal(line.split(' '), { socket: harness.socketPath });
const version = (): number => harness.backend.store.version;

function deploy(services: string, flags = ''): Promise<Outcome> {
  const file = join(folder, 'compose.yml');
  writeFileSync(file, `services: {${services}}\nvolumes: {data: }\n`);
  return run(`stack deploy -d -c ${file} s ${flags}`.trim());
}

const redis = (more = ''): string => `redis: {image: redis, ${more}}`;
const changed = (value: number): string => redis(`environment: {A: ${value}}`);

async function setLevel(nodeId: string, level: number): Promise<void> {
  await harness.backend.store.update((tx) => {
    const node = must(tx.node.get(nodeId), nodeId);
    const description = NodeDescription.create({ ...node.description, level });
    tx.update('node', { ...node, description });
  });
}

/** Deploys Redis, and gives it a task on the worker. */
async function startRedis(writtenPaths: readonly string[] = [], others = ''): Promise<void> {
  assert.equal((await deploy(`${redis()}, ${others}`)).code, 0);
  await harness.backend.store.update((tx) => {
    const service = must(tx.service.where('name', 's_redis')[0], 'it is deployed');
    const container = ContainerStatus.create({ anonymousPaths: ['/srv/data'], writtenPaths });
    const status = TaskStatus.create({ state: TaskState.RUNNING, container });
    tx.create('task', { ...makeTask(service, 1, TaskState.RUNNING, 0), status });
  });
}

async function assertRefused(outcome: () => Promise<Outcome>, pattern: RegExp): Promise<void> {
  const before = version();
  const { code, err } = await outcome();
  assert.match(err, pattern);
  assert.deepEqual([code, version()], [1, before]);
}

async function assertQuiet(outcome: Promise<Outcome>): Promise<void> {
  const { code, err } = await outcome;
  assert.doesNotMatch(err, /anonymous|VOLUME/);
  assert.equal(code, 0);
}

const discards = /service s_redis has written files to the anonymous volume at \/srv\/data/;

describe('anonymous volumes', () => {
  beforeEach(async () => {
    harness = await Harness.start();
    folder = mkdtempSync(join(tmpdir(), 'shoal-anonymous-'));
    written = ['/srv/data'];
    for (const id of [managerId, workerId]) await setLevel(id, ownLevel);
    const findWrittenPaths = async ({ paths }: FindWrittenPathsRequest) => ({
      paths: paths.filter((path) => written.includes(path)),
    });
    harness.backend.agents.set(workerId, { findWrittenPaths } as Loose);
    const image = {
      mediaType: '',
      digest: `sha256:${'a'.repeat(64)}`,
      sizeBytes: 1,
      platforms: [],
    };
    harness.backend.registries = {
      resolve: async () => image,
      login: async () => '',
      volumesOf: async (name) =>
        imageVolumes[/(\w+)[:@]/.exec(name)?.[1] ?? ''] ??
        Promise.reject(new ShoalError('unavailable', 'no answer')),
    };
  });
  afterEach(async () => {
    await harness.stop();
    rmSync(folder, { recursive: true });
  });

  test('a first deployment → advice with the line to add, and no question', async () => {
    const { code, err } = await deploy(redis());
    assert.equal(code, 0);
    assert.match(err, /add "- redis-data:\/srv\/data" to the volumes of redis/);
    const created = await run('service create -d --name q --replicas 2 redis');
    assert.match(
      created.err,
      /--mount type=volume,source=q-data-\{\{.Task.Slot\}\},target=\/srv\/data/,
    );
  });

  test('an update discards written files → one question, whose answer is no change', async () => {
    await startRedis();
    await assertRefused(() => deploy(changed(1)), discards);
    await assertRefused(() => run('service update -d --force s_redis'), discards);
    assert.match((await deploy(changed(1), '--dry-run --yes')).err, discards);
    assert.match((await deploy(changed(1), '--yes')).err, discards);
    const before = version();
    await assertQuiet(deploy(changed(1)));
    assert.equal(version(), before);
    await assertQuiet(deploy(changed(2)));
    await assertQuiet(run('service update -d --force s_redis'));
  });

  test('service update --yes → later deployments do not ask', async () => {
    await startRedis();
    assert.equal((await run('service update -d --force --yes s_redis')).code, 0);
    await assertQuiet(deploy(changed(1)));
  });

  test('a task has crashed before the question → the consent covers only its replacement', async () => {
    await startRedis();
    const { store } = harness.backend;
    const service = () => must(store.view.service.where('name', 's_redis')[0], 'it is deployed');
    const present = must(store.view.task.where('service', service().id)[0], 'it has a task');
    await store.update((tx) => {
      const status = TaskStatus.create({ ...present.status, state: TaskState.FAILED });
      tx.create('task', {
        ...present,
        meta: undefined,
        id: 'crashed',
        desiredState: TaskState.SHUTDOWN,
        status,
      });
    });
    assert.equal((await deploy(changed(1), '--yes')).code, 0);
    const covers = (taskId: string): boolean =>
      isAccepted(store.view, service(), { path: '/srv/data', specVersion: 0, taskId });
    assert.deepEqual([covers('crashed'), covers(present.id)], [false, true]);
  });

  test('a pruned service returns → advice names its largest copy, and not for a service like it', async () => {
    const others = 'cache: {image: redis}, web: {image: web}';
    assert.equal((await deploy(`${others}, ${redis()}`)).code, 0);
    assert.equal((await deploy('web: {image: web}', '--prune')).code, 0);
    await harness.backend.store.update((tx) => {
      const node = must(tx.node.get(workerId), workerId);
      const volumes = [88, 400_000, 90].map((sizeBytes) => {
        const origin = { serviceName: 's_redis', path: '/srv/data', sizeBytes };
        const discarded = DiscardedVolume.create(origin);
        return NodeVolume.create({ name: `copy${sizeBytes}`, setAside: 'discarded', discarded });
      });
      const description = NodeDescription.create({ ...node.description, volumes });
      tx.update('node', { ...node, description });
    });
    const { code, err } = await run('stack rollback -d s');
    assert.equal(code, 0);
    assert.deepEqual(err.match(/\S+(?= starts without the files that a former)/g), ['s_redis']);
    assert.match(err, /\(400kB\)\.\s+To save .*volume backup --node \S+ -o old.tar copy400000"/);
    await assertQuiet(deploy(`${others}, ${changed(1)}`));
  });

  test('a rollback discards written files → asks once', async () => {
    assert.equal((await deploy(changed(1))).code, 0);
    await startRedis();
    await assertRefused(() => run('service rollback -d s_redis'), discards);
    await assertRefused(() => run('stack rollback -d s'), discards);
    assert.equal((await run('stack rollback -d --yes s')).code, 0);
    await assertQuiet(deploy(changed(2)));
  });

  test('the deployment fails before it changes the service → its --yes does not count', async () => {
    await startRedis();
    const { store } = harness.backend;
    const update = store.update.bind(store);
    const failing = mock.method(store, 'update', ((body, actor) =>
      update((tx) => {
        const before = tx.service.where('name', 's_redis')[0]?.spec;
        const result = body(tx);
        if (tx.service.where('name', 's_redis')[0]?.spec === before) return result;
        throw new ShoalError('failed_precondition', 'the update fails');
      }, actor)) as typeof update);
    assert.match((await deploy(changed(1), '--yes')).err, /the update fails/);
    assert.match((await run('service update -d --force --yes s_redis')).err, /the update fails/);
    failing.mock.restore();
    await assertRefused(() => deploy(changed(1)), discards);
  });

  test('the change is rolled back → its consent is gone', async () => {
    await startRedis();
    assert.equal((await deploy(changed(1), '--yes')).code, 0);
    await assertQuiet(run('stack rollback -d s'));
    await assertRefused(() => deploy(changed(2)), discards);
  });

  for (const ending of [redis('volumes: ["data:/srv/data"]'), 'redis: {image: web}'])
    test(`a consent → inspect shows it, until it ends by ${ending}`, async () => {
      await startRedis();
      const shown = async () => (await run('service inspect --pretty s_redis')).out;
      assert.match((await deploy(changed(1), '--yes')).err, discards);
      await assertQuiet(deploy('redis: {image: "redis:8", init: true}'));
      assert.match(
        await shown(),
        /Files that updates discard:\n \/srv\/data:\s+agreed .* ago by \S+/,
      );
      await assertQuiet(deploy(ending));
      assert.doesNotMatch(await shown(), /discard/);
    });

  test('a consent to updates → a prune and a drain still ask', async () => {
    await startRedis([], 'web: {image: web}');
    assert.equal((await deploy(changed(1), '--yes')).code, 0);
    await assertRefused(() => deploy('web: {image: web}', '--prune'), discards);
    await assertRefused(() => run(`node drain -d ${workerId}`), /has written files to its anon/);
  });

  test('the node is down, and its task with written files is retired → an update asks', async () => {
    await startRedis(['/srv/data']);
    await harness.backend.store.update((tx) => {
      const status = NodeStatus.create({ state: NodeStatusState.DOWN });
      tx.update('node', { ...must(tx.node.get(workerId), workerId), status });
      for (const task of tx.task.where('node', workerId))
        tx.update('task', { ...task, desiredState: TaskState.SHUTDOWN });
    });
    await assertQuiet(deploy(redis('deploy: {labels: {a: b}}')));
    await assertRefused(() => deploy(changed(1)), discards);
  });

  test('the change keeps the task, or nothing is written, or it is a cache → no question', async () => {
    await startRedis();
    const placed = 'placement: {constraints: [node.role==worker]}';
    await assertQuiet(deploy(`${redis(`deploy: {labels: {a: b}, ${placed}}`)}, web: {image: web}`));
    await assertQuiet(
      deploy(redis('init: true, deploy: {labels: {shoal.volumes.shared: /srv/data}}')),
    );
    written = [];
    await assertQuiet(deploy(changed(1)));
  });

  test('a prune, another node or a new mount → each asks', async () => {
    await startRedis([], 'web: {image: web}');
    await assertRefused(() => deploy('web: {image: web}', '--prune'), discards);
    const elsewhere = 'deploy: {placement: {constraints: [node.role==manager]}}';
    for (const more of [elsewhere, 'volumes: ["data:/srv/data"]'])
      await assertRefused(() => deploy(redis(more)), discards);
  });

  test('fewer replicas → a question only if the node is too old to keep their volumes', async () => {
    await startRedis();
    await setLevel(workerId, oldestLevel);
    await assertRefused(() => deploy(redis('deploy: {replicas: 0}')), discards);
    await setLevel(workerId, ownLevel);
    await assertQuiet(deploy(redis('deploy: {replicas: 0}')));
  });

  test('an update of a replica that is scaled away → asks about the volume that waits for it', async () => {
    await startRedis();
    await harness.backend.store.update((tx) => {
      const task = must(
        tx.task.all().find(({ serviceAnnotations }) => serviceAnnotations?.name === 's_redis'),
        'it has a task',
      );
      tx.remove('task', task.id);
      noteResting(tx, [task]);
      const origin = { serviceId: task.serviceId, slot: 1, path: '/srv/data', isKept: true };
      const name = anonymousVolumeName(task.id, origin.path);
      const volumes = [NodeVolume.create({ name, discarded: DiscardedVolume.create(origin) })];
      const node = must(tx.node.get(workerId), workerId);
      const description = NodeDescription.create({ ...node.description, volumes });
      tx.update('node', { ...node, description });
    });
    await assertRefused(() => deploy(changed(1)), discards);
    await assertQuiet(deploy(redis('deploy: {replicas: 2}')));
  });

  test('the node does not answer → its last report counts, and a doubt is asked once', async () => {
    await startRedis();
    harness.backend.agents.clear();
    await assertRefused(() => deploy(changed(1)), /may have files in the anonymous volume/);
    assert.equal((await deploy(changed(1), '--yes')).code, 0);
    await assertQuiet(deploy(changed(2)));
  });

  test('the node does not answer, but has reported files → a loss', async () => {
    await startRedis(['/srv/data']);
    harness.backend.agents.clear();
    await assertRefused(() => deploy(changed(1)), discards);
  });

  test('a Docker Engine → asks, because it cannot set the files aside', async () => {
    await startRedis();
    await setLevel(workerId, 0);
    await assertRefused(() => deploy(changed(1)), /cannot set them aside/);
  });

  test('a mount above the VOLUME → asks when a change brings it', async () => {
    const above = 'volumes: ["data:/srv/"]';
    const bypass = /mounts volume s_data at \/srv\/?, but its image declares VOLUME \/srv\/data/;
    await assertRefused(() => deploy(redis(above)), bypass);
    await assertQuiet(deploy(`redis: {image: web, ${above}}`));
    await assertRefused(() => deploy(redis(above)), bypass);
    assert.equal((await deploy(redis(above), '--yes')).code, 0);
    await assertQuiet(deploy(`redis: {image: "redis:8", ${above}}`));
  });

  test('the mount is at the VOLUME or read-only, or the file has the anonymous volume → no question', async () => {
    await assertQuiet(deploy(redis('volumes: ["data:/srv/data/"]')));
    for (const mounts of ['src=a,dst=/srv,ro', 'src=b,dst=/srv --mount dst=/srv/data'])
      assert.equal((await run(`service create -d --mount ${mounts} redis`)).code, 0);
  });

  test('the image cannot be read → asks for a new mount, and not for a new image', async () => {
    const db = (tag: number): string => `db: {image: "private:${tag}", volumes: ["data:/srv"]}`;
    await assertRefused(() => deploy(db(1)), /image of service s_db cannot be read/);
    assert.equal((await deploy(db(1), '--yes')).code, 0);
    await assertQuiet(deploy(db(2)));
  });
});
