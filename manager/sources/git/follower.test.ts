import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import { gitHandlers } from '#manager/control/git/handlers';
import { addNode, context, errorWith, serviceSpec } from '#manager/control/testing/fixture';
import { watch } from '#manager/health/problems/testing/watch';
import { newLeaderMs } from '#manager/health/problems/track';
import { recordRemoval } from '#manager/state/history/deployments';
import { stackLabel } from '#model/access/roles';
import { users } from '#model/access/users';
import { gitLimits } from '#model/git/limits';
import { openProblems } from '#model/problems/open';
import {
  Annotations,
  DeploymentState,
  GitSpec,
  NodeRole,
  Principal,
  Service,
  GitStatusState as State,
  Trust,
  User,
  UserSpec,
} from '#proto/gen/swarm';

import { first, second, url, World } from './testing/world.ts';

describe('git follower', () => {
  test('servers that never answer → another stack deploys', async () => {
    const world = new World();
    for (let index = 0; index < 10; index++) await world.follow({ ref: 'silent' }, '', `s${index}`);
    await world.follow();
    assert.equal(world.runs.length, 1);
  });

  test('accept → counts only for the refused commit', async () => {
    const world = new World();
    await world.follow();
    await assert.rejects(world.sync(first), /no commit is refused/);
    await world.end('refused', 'loses data');
    assert.deepEqual(world.problems, ['commit-refused']);
    for (const other of [second, 'a']) await assert.rejects(world.sync(other), /refused commit is/);
    await world.sync(first);
    await world.end('refused', 'loses a route');
    world.head = second;
    await world.sync(first);
    assert.deepEqual(
      world.runs.map(({ order }) => order.accepted),
      [[], ['loses data'], []],
    );
  });

  test('sync → repeats a failed commit, but not one that was still under way', async () => {
    const world = new World();
    await world.follow();
    await world.sync();
    await world.end('failed');
    assert.deepEqual(
      [world.runs.length, world.shop.answered, world.problems],
      [1, 2, ['commit-failed']],
    );
    await world.sync();
    assert.equal(world.runs.length, 2);
  });
});

test('problems → follow each result of a stack while no time passes', async (t) => {
  const world = new World();
  const { store } = world.fixture;
  const clock = new FakeClock();
  watch(t, { store, clock });
  await clock.advance(newLeaderMs);
  const causes = async (): Promise<string> => {
    await world.pass(0);
    return openProblems(store.view)
      .map(({ cause }) => cause)
      .join();
  };
  await world.follow();
  await world.end('failed');
  assert.match(await causes(), /has failed/);
  world.head = second;
  await world.sync();
  await world.end('failed');
  assert.equal(await causes(), `commit ${second.slice(0, 12)} has failed: why`);
  await world.sync();
  await world.end('deployed');
  assert.equal(await causes(), '');
  world.head = first;
  await world.sync();
  assert.equal(await causes(), '');
  await world.end('refused', 'loses data');
  assert.match(await causes(), /is refused/);
  await world.control.unfollowStack({ stack: 'shop', byAdmin: true }, context);
  assert.equal(await causes(), '');
});

test('a login names a secret of others → the advice says that its whole rule would get it', async () => {
  const world = new World();
  const spec = UserSpec.create({ name: 'team', role: 'operator', stacks: ['shop'] });
  const rule = User.create({ spec, trust: Trust.create() });
  await world.fixture.store.update((tx) => users.put(tx, 'u1', rule));
  const principal = Principal.create({ userId: 'u1', subject: 'olga' });
  const request = { stack: 'shop', spec: GitSpec.create({ url, gitSecret: 'git' }), principal };
  await assert.rejects(
    world.control.followStack(request, context),
    errorWith('not_found', 'team --share-add secret:git", which shares it with all logins'),
  );
});

describe('git follower: obstacles', () => {
  test('downloads keep stalling → another stack deploys', async () => {
    const world = new World();
    for (let index = 0; index < gitLimits.runsAtOnce; index++) {
      await world.follow({}, '', `s${index}`);
      await world.end('postponed');
    }
    await world.pass();
    assert.equal(world.problems.length, gitLimits.runsAtOnce);
    await world.follow();
    assert.equal(world.runs.at(-1)?.order.stack, 'shop');
  });

  test('the server is back → not blocked while its commit deploys', async () => {
    const world = new World();
    world.head = '';
    await world.follow();
    assert.equal(world.shop.obstacle, 'down');
    world.head = first;
    await world.pass();
    assert.deepEqual([world.runs.length, world.shop.obstacle], [1, '']);
  });
});

describe('git follower: interruptions', () => {
  test('a new leader → keeps a finished deployment', async () => {
    const world = new World();
    await world.follow();
    const id = world.shop.openId;
    await world.record('git:local:m1', { id, number: 1, commit: first }, DeploymentState.SUCCEEDED);
    await world.elect();
    assert.deepEqual([world.runs.length, world.shop.status?.state], [1, State.DEPLOYED]);
  });

  test('a new leader → keeps the rollback of a user', async () => {
    const world = new World();
    await world.follow();
    const id = world.shop.openId;
    await world.record('git:local:m1', { id, number: 2, commit: first }, DeploymentState.RUNNING);
    await world.record('user:ann', { number: 3, restored: 1 }, DeploymentState.RUNNING);
    await world.elect();
    assert.deepEqual(
      [world.runs.length, world.shop.status?.error],
      [1, 'user:ann has rolled the stack back'],
    );
  });

  for (const role of [undefined, 'viewer']) {
    test(`the user is ${role ?? 'removed'} → the run ends, and a namesake does not inherit it`, async () => {
      const world = new World();
      await world.setUser('u1', 'operator');
      await world.follow({}, 'u1');
      await world.setUser('u1', role);
      await world.setUser('u2', 'operator');
      await world.pass();
      assert.deepEqual(
        world.runs.map(({ signal }) => signal.aborted),
        [true],
      );
      assert.deepEqual(world.problems, ['repository-not-followed']);
    });
  }

  test('the last service is removed → no commit deploys until a sync', async () => {
    const world = new World();
    await world.follow();
    const annotations = Annotations.create({ labels: { [stackLabel]: 'shop' } });
    const service = Service.create({ id: 's', spec: serviceSpec('web', { annotations }) });
    await world.fixture.store.update((tx) => recordRemoval(tx, service));
    world.head = second;
    await world.pass();
    assert.deepEqual(
      world.runs.map(({ signal }) => signal.aborted),
      [true],
    );
    await world.sync();
    assert.equal(world.runs[1]?.order.commit, second);
  });
});

describe('stack follow', () => {
  test("an operator → no foreign secret, no build, and nothing of an admin's", async () => {
    const world = new World();
    await world.setUser('u1', 'operator');
    for (const name of ['blog_git', 'shop_git']) await world.setSecret(name, 'token');
    for (const gitSecret of ['blog_git', 'absent']) {
      await assert.rejects(
        world.follow({ gitSecret }, 'u1'),
        errorWith('not_found', `shoal user update olga --share-add secret:${gitSecret}`),
      );
    }
    await assert.rejects(world.follow({ build: true }, 'u1'), /--build/);
    await assert.rejects(world.follow({}, 'u1', 'blog'), /may not deploy/);
    await world.follow({ gitSecret: 'shop_git' });
    await assert.rejects(world.follow({ gitSecret: 'shop_git' }, 'u1'), /may not use secret/);
    await assert.rejects(world.follow({}, 'u1'), /ask an admin/);
    await assert.rejects(
      world.control.unfollowStack({ stack: 'shop', byAdmin: false }, context),
      /ask an admin/,
    );
  });

  test('its secret → stays, and takes only usable data', async () => {
    const world = new World();
    const secretId = await world.setSecret('shop_git', 'old');
    await assert.rejects(world.follow({ decryptSecret: 'shop_git' }), /age-keygen/);
    await world.setSecret('plugin', 'AGE-SECRET-KEY-1QQ\nAGE-PLUGIN-X-1QQ');
    await assert.rejects(world.follow({ decryptSecret: 'plugin' }), /age-keygen/);
    await assert.rejects(
      world.follow({ url: 'git@git.test:shop', gitSecret: 'shop_git' }),
      /ssh-keyscan/,
    );
    await world.follow({ gitSecret: 'shop_git' });
    await assert.rejects(world.control.removeSecret({ secretId }, context), /unfollow shop/);
    await assert.rejects(world.setSecret('shop_git', 'two\nlines'), /USER:TOKEN/);
    await assert.rejects(world.setSecret('shop_git', 'x'.repeat(40_000)), /more than/);
    await world.setSecret('shop_git', 'ann:new\r\n');
    await world.end('postponed');
    await world.pass();
    assert.deepEqual(
      world.runs.map(({ remote }) => remote.token),
      ['old', 'new'],
    );
  });

  test('other transports, options and paths outside → refused', async () => {
    const urls = [
      'http://git.test/a',
      'file:///a',
      '/a',
      'ext::a',
      'https://a:b@git.test/a',
      'ssh://git@-o/a',
      'git@git.test:-a',
      `${url}\n`,
    ];
    const specs: Partial<GitSpec>[] = [
      ...urls.map((one) => ({ url: one })),
      ...['-a', 'a*', 'a..b'].map((ref) => ({ ref })),
      ...['/a', 'a/../../b', '-', ''].map((path) => ({ composeFiles: [path] })),
    ];
    const world = new World();
    for (const spec of specs)
      await assert.rejects(world.follow(spec), errorWith('invalid_argument', ''));
  });
});

test('a manager does not answer → it is not taken for one with all programs', async () => {
  const world = new World();
  await world.follow();
  await addNode(world.fixture, 'm2', NodeRole.MANAGER);
  const agentOf = (): never => {
    throw new ShoalError('unavailable', 'down');
  };
  const { listFollowedStacks } = gitHandlers({ ...world.fixture.deps, agentOf });
  const { lacks } = await must(listFollowedStacks, 'it is served')(
    { stack: '', checkManagers: true, withoutOutput: true },
    context,
  );
  assert.equal(lacks?.at(-1)?.isSilent, true);
});
