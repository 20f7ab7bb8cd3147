/** What a move expects of replicas that have failed before. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import type { Finding } from '#model/base/finding';
import { shortfallOf } from './compare.ts';
import { moveGroups } from './move.ts';
import { isStarting } from './tasks.ts';
import type { FakeTask } from './testing/fake-swarm.ts';
import {
  answering,
  assertRunsIn,
  attempt,
  type Command,
  move,
  settled,
  textOf,
  undo,
} from './testing/shop.ts';
import { specOf, World } from './testing/world.ts';
import { verifyGroups } from './verify.ts';
import type { Member } from './view.ts';

const flap = specOf('flap');
const failed = { state: 'failed', desired: 'shutdown', error: 'exit code 1' } as const;

/** The service has failed a few times with `former`, and has just started with its own spec. */
function recovered(seed: number, former = flap): World {
  const world = new World(seed, [former]);
  world.failing.docker.add('flap');
  world.pass(2_000);
  world.docker.deploy(flap);
  world.failing.docker.clear();
  while (world.docker.running('flap').length === 0) world.pass(50);
  return world;
}

/** Has too little time to wait for a recovery. */
function hastyMove(answer: boolean, asked: Finding[]): Command {
  return answering(answer, asked, (systems) => moveGroups(systems, 'shop', 4_000));
}

test('move: a replica has recovered in Docker at any time, and fails in Shoal → never a success', async () => {
  for (const [seed, agoMs] of [0, 2_000, 8_000, 20_000].entries()) {
    const world = recovered(seed + 1);
    world.pass(agoMs);
    world.failing.shoal.add('flap');
    assert.match(await attempt(world, move), /flap: 0 of 1 run.*\nIt runs in Docker again/);
    assert.doesNotMatch(world.lines.join('\n'), /stops again/);
    assertRunsIn(world, 'docker', [flap]);
  }
});

test('verify: a replica had recovered in Docker, and fails after the move → reported', async () => {
  const world = recovered(1);
  assert.equal(await attempt(world, move), '');
  world.failing.shoal.add('flap');
  Object.assign(must(world.shoal.running('flap')[0], 'flap runs'), failed, { hasProcess: false });
  const [outcome] = await world.run([(systems) => verifyGroups(systems, undefined)]);
  assert.match(JSON.stringify(outcome), /replicas of service flap","problem":"0 of 1 run/);
});

test('move: a replica is in doubt until the deadline → asks once, before anything stops', async () => {
  for (const answer of [false, true]) {
    const world = recovered(1);
    const asked: Finding[] = [];
    const message = await attempt(world, hastyMove(answer, asked));
    assert.equal(asked.length, 1);
    assert.match(textOf(asked), /service flap has only just started/);
    assert.match(message, answer ? /^$/ : /nothing was changed/);
    assert.equal(world.starts.get('flap'), answer ? 2 : 1);
  }
});

test('move: only an older spec has failed → no doubt, and the replica counts', async () => {
  const world = recovered(
    1,
    specOf('flap', { TaskTemplate: { ...flap.TaskTemplate, ForceUpdate: 1 } }),
  );
  const asked: Finding[] = [];
  assert.equal(await attempt(world, hastyMove(false, asked)), '');
  assert.deepEqual([asked, world.record?.value.baseline.running], [[], { idflap: 1 }]);
});

test('move: a replica in doubt fails again → it is broken, and does not hold up its group', async () => {
  const world = recovered(1);
  world.failing.docker.add('flap');
  world.failing.shoal.add('flap');
  const task = must(world.docker.running('flap')[0], 'flap runs');
  world.clock.schedule(2_000, () => Object.assign(task, failed, { hasProcess: false }));
  assert.equal(await attempt(world, move), '');
  assert.match(world.lines.join('\n'), /service flap runs only 0 of 1 replicas in Docker/);
});

test('undo: a replica runs only for moments in Docker → not reported as running', async () => {
  const world = settled(1, [flap]);
  assert.equal(await attempt(world, move), '');
  const crash = (): void => {
    for (const task of world.docker.running('flap'))
      Object.assign(task, failed, { hasProcess: false });
    world.clock.schedule(1_000, crash);
  };
  crash();
  assert.match(await attempt(world, undo), /is back in Docker, but does not run/);
});

/** A replica with a failed task, and a new one `gapMs` later. */
function replaced(former: Partial<FakeTask>, gapMs: number, state: string): Member {
  const { docker } = settled(1, []);
  const stored = docker.deploy(flap);
  const { createdMs } = docker.addTask(stored, 1, { ...failed, ...former });
  docker.addTask(stored, 1, { createdMs: createdMs + gapMs, state: state as FakeTask['state'] });
  const service = must(docker.servicesJson()[0], 'flap exists');
  return { id: stored.id, name: 'flap', service, tasks: docker.tasksJson([stored.id]) };
}

test('a replica is on its way → the move waits for it, unless its present spec has failed', () => {
  const template = { ...flap.TaskTemplate, ForceUpdate: 1 };
  assert.ok(isStarting(replaced({ template }, 1, 'starting')));
  assert.ok(!isStarting(replaced({}, 1, 'starting')));
});

test('a waiting line: a task has failed → quoted only if that was just now, and may happen again', () => {
  const rejected = { state: 'rejected' as FakeTask['state'], error: 'No such image' };
  assert.equal(shortfallOf(replaced(rejected, 1, 'ready'), 1), '0 of 1 run (No such image)');
  assert.equal(shortfallOf(replaced(rejected, 60_000, 'preparing'), 1), '0 of 1 run');
  assert.match(shortfallOf(replaced(rejected, 1, 'starting'), 1), /\(a task is starting/);
  assert.match(shortfallOf(replaced({}, 60_000, 'starting'), 1), /\(a task is starting/);
  assert.equal(shortfallOf(replaced({}, 1, 'starting'), 1), '0 of 1 run (exit code 1)');
});
