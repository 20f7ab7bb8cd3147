import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { context, createFixture } from '#manager/control/testing/fixture';
import { judgeFollowedStacks } from '#manager/health/problems/git';
import { unnumberedMax } from '#manager/state/history/limits';
import { gitLimits } from '#model/git/limits';
import { lastingPrefix } from '#model/updates/deployment';
import {
  DeploymentState,
  GitSpec,
  GitStatus,
  GitStatusState as State,
  UpdateDeploymentRequest,
} from '#proto/gen/swarm';
import { changeFollowed } from './pushes.ts';
import { first, second, url, World } from './testing/world.ts';

const { SUCCEEDED, RUNNING } = DeploymentState;
const git = 'git:local:m1';

async function following(): Promise<World> {
  const world = new World();
  await world.follow();
  return world;
}

const live = ({ runs }: World): string[] =>
  runs.filter(({ signal }) => !signal.aborted).map(({ order }) => order.commit);

test('pushes: a newer commit → replaces a build, and waits for a rollout', async () => {
  const world = await following();
  world.head = second;
  await world.pass();
  assert.deepEqual(
    [live(world), world.records[0]?.error],
    [[second], 'commit bbbbbbb has replaced it'],
  );
  await world.record(git, { id: world.shop.openId, number: 1, commit: second }, RUNNING);
  world.head = first;
  await world.sync();
  assert.deepEqual(live(world), [second]);
  await world.end('deployed');
  assert.equal(world.runs.at(-1)?.order.commit, first);
  assert.ok(world.shop.answered < world.shop.asked);
});

test('pushes: one each minute, and builds of a quarter of an hour → one gets its time', async () => {
  const world = await following();
  let undisturbed = 0;
  for (let minute = 0; minute < 40 && undisturbed < 15; minute++) {
    const before = world.runs.length;
    world.head = String(minute).padStart(40, '0');
    await world.sync();
    await world.pass();
    undisturbed = world.runs.length === before ? undisturbed + 1 : 0;
  }
  assert.equal(undisturbed, 15);
  await world.control.cancelDeployment({ stack: 'shop', id: '' }, context);
  await world.pass(0);
  assert.deepEqual(live(world), [world.head]);
});

test('pushes: the image is missing → one record waits without a problem, until its time is over', async () => {
  const world = await following();
  await world.end('no-image');
  await world.pass(gitLimits.imagePeriodMs);
  assert.deepEqual([world.runs.length, world.records.length, world.problems], [2, 1, []]);
  await world.pass(gitLimits.imageWaitMs);
  await world.end('no-image');
  assert.deepEqual(world.problems, ['commit-failed']);
});

test('pushes: the files pull always → each sync deploys again, but undoes no rollback', async () => {
  const world = await following();
  const end = async (): Promise<number> => {
    world.runs.at(-1)?.end({ result: 'deployed', pulls: true });
    await world.pass();
    return world.runs.length;
  };
  assert.equal(await end(), 1);
  await world.sync();
  await world.sync();
  assert.deepEqual([await end(), await end()], [3, 3]);
  await world.record('user:ann', { number: 2, restored: 1 }, SUCCEEDED);
  await world.sync();
  assert.equal(world.runs.length, 3);
});

test('pushes: an accepted warning about a file → stays accepted for later commits', async () => {
  const world = await following();
  await world.end('refused', 'data', `${lastingPrefix}logo`);
  await world.sync(first);
  await world.end('deployed');
  world.head = second;
  await world.pass();
  assert.deepEqual(world.runs.at(-1)?.order.accepted, [`${lastingPrefix}logo`]);
});

for (const [what, fields] of [
  ['rollback', { restored: 1 }],
  ['deployment', {}],
] as const) {
  test(`pushes: a user's ${what} during a build → ends it, and only --accept brings it back`, async () => {
    const world = await following();
    for (const number of [2, 3]) {
      await world.record('user:ann', { number, ...fields }, SUCCEEDED);
      await world.pass();
      await world.sync();
      await world.sync();
      assert.deepEqual([live(world), world.problems], [[], ['commit-refused']]);
      await world.sync(first);
      assert.deepEqual(live(world), [first]);
    }
  });
}

test('pushes: many failed builds → take no number, and push out no deployment', async () => {
  const world = new World();
  await world.record('user:ann', { number: 1 }, SUCCEEDED);
  await world.follow();
  for (let count = 0; count < 50; count++) {
    await world.end('failed');
    await world.sync();
  }
  assert.deepEqual(
    world.records.map(({ number }) => number),
    [1, ...Array(unnumberedMax).fill(0)],
  );
});

test('pushes: another user → cannot add builds to the record', async () => {
  const world = await following();
  const update = UpdateDeploymentRequest.create({
    stack: 'shop',
    id: world.shop.openId,
    builds: { a: 'b' },
  });
  await assert.rejects(
    world.control.updateDeployment(update, { ...context, actor: 'user:olga' }),
    /belongs to git:/,
  );
});

for (const state of [State.DEPLOYED, State.FAILED]) {
  test(`pushes: a leader of 0.5.0 has left the state ${state} → nothing is deployed again`, async () => {
    const world = await following();
    await world.end('failed');
    await world.record(git, { number: 1, commit: first }, SUCCEEDED);
    const status = GitStatus.create({ state, commit: first, deployment: 1 });
    await world.fixture.store.update((tx) => changeFollowed(tx, 'shop', { status }));
    await world.elect();
    await world.pass();
    assert.deepEqual([world.runs.length, (await world.shown()).status?.state], [1, state]);
    assert.equal((await world.shown()).runningCommit, first);
  });
}

test('stack follow: a ref that the repository lacks → the earlier settings stay', async () => {
  const world = await following();
  const look = (): Promise<string> => Promise.reject(new ShoalError('not_found', 'no such branch'));
  const { control } = createFixture({ store: world.fixture.store, gitRunner: { look } });
  const request = {
    stack: 'shop',
    spec: GitSpec.create({ url, ref: 'mian' }),
    principal: undefined,
  };
  await assert.rejects(control.followStack(request, context), /keeps its settings/);
  assert.equal(world.shop.spec?.ref, '');
});

test('pushes: a commit is cancelled → says so, and the problem of a failed one stays', async () => {
  const world = await following();
  const cancel = async (): Promise<unknown> => {
    await world.control.cancelDeployment({ stack: 'shop', id: '' }, context);
    await world.pass(0);
    return [(await world.shown()).isCancelled, world.problems];
  };
  assert.deepEqual(await cancel(), [true, []]);
  await world.sync();
  await world.end('failed');
  assert.equal((await world.shown()).isCancelled, false);
  world.head = second;
  await world.pass();
  assert.deepEqual(await cancel(), [true, ['commit-failed']]);
  const [{ problem } = {}] = judgeFollowedStacks(world.fixture.store.view);
  assert.equal(problem?.cause, `commit ${first.slice(0, 12)} has failed: why`);
  await world.sync();
  await world.end('deployed');
  world.head = first;
  await world.pass();
  assert.deepEqual(await cancel(), [true, []]);
});
