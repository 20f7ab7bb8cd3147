import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import { never } from '../../runtime/testing/runtime-suite.ts';
import { type Access, keptMs, NodeLogins } from './node-logins.ts';
import { helperRunner } from './run-helper.ts';

class World {
  readonly clock = new FakeClock();
  /** What the registry accepts; undefined for a public image. */
  password: string | undefined = 'one';
  answer = (): unknown => ({ Username: 'node', Secret: this.password ?? '' });
  readonly runs: string[] = [];
  readonly #logins = new NodeLogins(
    [
      { registry: 'r.test', helper: 'own', stacks: ['shop'] },
      { registry: 'docker.io', helper: 'hub', stacks: ['*'] },
    ],
    {
      clock: this.clock,
      run: async (program, _args, input) => {
        this.runs.push(`${program} ${input}`);
        return { code: 0, stdout: JSON.stringify(this.answer()), stderr: '' };
      },
    },
  );

  /** Returns the user whom the registry has accepted. */
  pull(access: Partial<Access> = {}): Promise<string | undefined> {
    const whole = { domain: 'r.test', stack: 'shop', auth: undefined, ...access };
    return this.#logins.attempt(whole, never, async (auth) => {
      if ((auth?.identityToken ?? auth?.password) === this.password) return auth?.username;
      throw new ShoalError('unauthenticated', 'denied');
    });
  }
}

test("node logins: the service's login → used first, and the helper's if it is refused", async () => {
  const world = new World();
  assert.equal(await world.pull({ auth: { username: 'me', password: 'one' } }), 'me');
  assert.deepEqual(world.runs, []);
  assert.equal(await world.pull({ auth: { username: 'me', password: 'old' } }), 'node');
  assert.deepEqual(world.runs, ['docker-credential-own r.test']);
});

test('node logins: many pulls → one run, until the login is old or refused', async () => {
  const world = new World();
  const runsAfterPulls = async (): Promise<number> => {
    assert.deepEqual(await Promise.all([world.pull(), world.pull()]), ['node', 'node']);
    return world.runs.length;
  };
  assert.deepEqual([await runsAfterPulls(), await runsAfterPulls()], [1, 1]);
  world.password = 'two';
  assert.equal(await runsAfterPulls(), 2);
  world.clock.advance(keptMs);
  assert.equal(await runsAfterPulls(), 3);
});

test('node logins: another stack, no stack, no service or another registry → no login', async () => {
  const world = new World();
  await world.pull();
  const others = [{ stack: 'blog' }, { stack: '' }, { stack: undefined }, { domain: 'x.test' }];
  for (const access of [...others, { domain: 'docker.io', stack: undefined }]) {
    await assert.rejects(world.pull(access), { message: 'denied' });
  }
  world.answer = () => ({ Username: '<token>', Secret: 'one' });
  assert.equal(await world.pull({ domain: 'docker.io', stack: '' }), '');
  assert.equal(world.runs[1], 'docker-credential-hub https://index.docker.io/v1/');
});

test('node logins: the helper fails → public images are pulled, and other errors name it', async () => {
  const world = new World();
  const { answer } = world;
  world.answer = () => 'a secret';
  await assert.rejects(world.pull(), /denied; the answer of docker-credential-own .* not a login/);
  world.password = undefined;
  assert.equal(await world.pull(), undefined);
  Object.assign(world, { answer, password: 'one' });
  assert.equal(await world.pull(), 'node');
});

test('helper: hangs, writes without end, or is missing → an error without its output', async () => {
  const hanging = helperRunner(20)('sh', ['-c', 'echo secret; sleep 60'], '');
  await assert.rejects(hanging, { message: 'sh did not answer within 0.02 s' });
  await assert.rejects(helperRunner()('yes', [], ''), { message: 'yes wrote too much' });
  await assert.rejects(helperRunner()('docker-credential-none', [], ''), /cannot be run/);
});
