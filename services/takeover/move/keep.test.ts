/** Replicas keep their images and the data of their anonymous volumes, in both directions. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import type { Finding } from '#model/base/finding';
import type { DockerImage } from '#services/daemon/takeover/steps';
import { runs } from '#test/support/runs';
import { problemsIn } from './compare.ts';
import { replicasIn } from './replicas.ts';
import { answering, attempt, type Command, move, textOf, timeoutMs, undo } from './testing/shop.ts';
import { type Fate, nodeIds, specOf, World } from './testing/world.ts';
import { undoGroups } from './undo.ts';
import { verifyGroups } from './verify.ts';

const three = { Mode: { Replicated: { Replicas: 3 } } };
const digest = `sha256:${'d'.repeat(64)}`;

function image(id: string, ...references: string[]): DockerImage {
  return { id: `sha256:${id}`, references, bytes: 0 };
}

function setImages(world: World, of: (nodeId: string) => DockerImage[]): void {
  for (const id of nodeIds) world.contents.images.set(id, of(id));
}

/** The service `db` has an anonymous volume, and runs the image `old`. */
function running(change = {}, seed = 1, id = (_node: string): string => 'old'): World {
  const world = new World(seed, [specOf('db', change)]);
  world.contents.declaring.add('db');
  setImages(world, (node) => [image(id(node), 'db')]);
  world.pass(5_000);
  return world;
}

function imageInDocker(world: World): string | undefined {
  return world.docker.find('db')?.spec.TaskTemplate.ContainerSpec.Image;
}

/** Returns what the undo says about data, and declines it. */
async function dataLosses(world: World): Promise<string> {
  const shown: Finding[] = [];
  const decline: Command = (all) => undoGroups(all, 'db', { timeoutMs, anywhere: false });
  await attempt(world, answering(false, shown, decline));
  return textOf(shown.filter(({ Harm }) => Harm === 'data'));
}

test('move and undo: killed, interrupted or failing, with a rebuilt tag → the same images and data', async () => {
  const fates: readonly Fate[] = ['is killed', 'is interrupted', 'fails'];
  for (let seed = 1; seed <= runs(48); seed++) {
    const world = running(seed % 4 === 0 ? { Mode: { Global: {} } } : three, seed);
    const { random, contents } = world;
    const before = contents.of('docker', 'db');
    setImages(world, () => [image('old'), image('new', 'db')]);
    for (let round = 0; round < 3; round++) {
      let left = random.integer(300);
      const fate = fates[random.integer(fates.length)] ?? 'passes';
      await attempt(world, round === 1 ? undo : move, () => (left-- === 0 ? fate : 'passes'));
    }
    const system = seed % 3 === 0 ? 'shoal' : 'docker';
    assert.equal(await attempt(world, system === 'shoal' ? move : undo), '');
    world.pass(1_000);
    assert.deepEqual(contents.of(system, 'db'), before, `seed ${seed}\n${world.lines.join('\n')}`);
    assert.deepEqual(contents.prunable(), [], `seed ${seed}`);
  }
});

test('move: Docker has replaced a task since a killed move → the new task is the one that is kept', async () => {
  const world = running();
  await attempt(world, move, (call, isAfter) =>
    call === 'keepReplicas' && isAfter ? 'is killed' : 'passes',
  );
  for (const task of world.docker.tasks) {
    Object.assign(task, { state: 'failed', desired: 'shutdown', hasProcess: false });
  }
  world.pass(2_000);
  const before = world.contents.of('docker', 'db');
  assert.equal(await attempt(world, move), '');
  assert.deepEqual(world.contents.of('shoal', 'db'), before);
});

test('move: Shoal starts another image → undone, and Docker has the data', async () => {
  const world = running();
  const before = world.contents.of('docker', 'db');
  setImages(world, () => [image('old'), image('new', 'db')]);
  world.contents.inherits = false;
  assert.match(
    await attempt(world, move),
    /replica 1 runs new, and ran old in Docker.*\nIt runs in Docker/,
  );
  assert.deepEqual(world.contents.of('docker', 'db'), before);
  assert.match(
    world.lines.join('\n'),
    /at \/data in volume db-kept-\w+-\{\{\.Task\.Slot\}\}: mount/,
  );
});

test('move: replicas with data run different builds, and the tag has moved → refused, with both ids', async () => {
  const world = running({ Mode: { Global: {} } }, 1, (node) => (node === 'w1' ? 'older' : 'old'));
  world.contents.images.set('w1', [image('older'), image('new', 'db')]);
  assert.match(
    await attempt(world, move),
    /different images \(old on m1, older on w1, old on w2\)/,
  );
  assert.equal(world.record, undefined);
});

test('undo: the tag is local and unchanged, or a registry has it → stays, or is pinned to its digest', async () => {
  for (const [references, expected] of [
    [['db'], 'db'],
    [['db', `db@${digest}`], `db@${digest}`],
  ] as const) {
    const world = running();
    setImages(world, () => [image('old', ...references)]);
    await attempt(world, move);
    assert.equal(await attempt(world, undo), '');
    assert.equal(imageInDocker(world), expected);
  }
});

test('replicas: one has a number that an undo cannot give it → its volume has the number that it gets', () => {
  const world = running();
  for (const task of world.docker.tasks) Object.assign(task, { slot: 4 });
  const service = must(world.docker.servicesJson()[0], 'db exists');
  const member = {
    id: service.ID,
    name: 'db',
    service,
    tasks: world.docker.tasksJson([service.ID]),
  };
  const engines = new Map(nodeIds.map((id) => [id, world.contents.dockerTasks(id)]));
  const [replica] = replicasIn(member, engines);
  assert.match(`${replica?.slot} ${replica?.volumes[0]?.name}`, /^4 db-kept-\w{8}-1$/);
});

test('verify and undo: a later task in Shoal has another image and volume → both say so', async () => {
  const world = running();
  await attempt(world, move);
  setImages(world, () => [image('old'), image('new', 'db')]);
  world.contents.inherits = false;
  for (const task of world.shoal.tasks) {
    Object.assign(task, { state: 'failed', desired: 'shutdown', hasProcess: false });
  }
  world.pass(2_000);
  const volume = { name: 'abc', user: '/data of db.1', directory: '/shoal/abc', hasFiles: true };
  world.contents.own.set(world.shoal.running('db')[0]?.nodeId ?? '', [volume]);
  let problems = '';
  await attempt(world, async (systems) => {
    problems = problemsIn(await verifyGroups(systems, 'db')).join('\n');
  });
  assert.match(problems, /^image .* runs new, and ran old .*\nanonymous .* without the data/);
  assert.match(await dataLosses(world), /abc .* stays in \/shoal\/abc.*\n.* runs new, and ran old/);
  assert.equal(world.shoal.running('db').length, 1);
  assert.equal(await attempt(world, undo), '');
  assert.match(world.lines.join('\n'), /volume abc on .* stays in/);
});

test('move: interrupted before the group stops → the tasks have their volumes back', async () => {
  const world = running();
  const problem = await attempt(world, move, (call, isAfter) =>
    call === 'keepReplicas' && isAfter ? 'is interrupted' : 'passes',
  );
  assert.match(problem, /It runs in Docker again/);
  assert.deepEqual(world.contents.prunable(), []);
});

test('move: → names the command that keeps the image and the data', async () => {
  const world = running();
  await attempt(world, move);
  assert.match(
    world.lines.join('\n'),
    /update --image sha256:old --mount-add 'source=db-kept-\w{8}-\{\{\.Task\.Slot\}\},target=\/data' db/,
  );
});

test('undo: Docker has pruned the image that ran → asks first', async () => {
  const world = running();
  await attempt(world, move);
  setImages(world, () => [image('new', 'db')]);
  assert.match(await dataLosses(world), /no longer lists its image \(old on /);
});

test('undo: the replica has gone on elsewhere, without its kept volume → it returns to that', async () => {
  const world = running();
  const before = world.contents.of('docker', 'db');
  await attempt(world, move);
  const task = must(world.shoal.running('db')[0], 'db runs');
  Object.assign(task, { nodeId: nodeIds.find((id) => id !== task.nodeId) });
  assert.equal(await attempt(world, undo), '');
  world.pass(1_000);
  assert.deepEqual(world.contents.of('docker', 'db'), before);
});
