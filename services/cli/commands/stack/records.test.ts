/** Deployments as a whole against the checks of the daemon: plans, records, leases and returns. */

import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { eventsOf } from '#manager/state/events/derive';
import { deploymentsMax } from '#manager/state/history/limits';
import { leaseMs } from '#model/updates/deployment';
import { Site } from '#services/daemon/api/access/testing/site';
import { Harness, type Loose } from '#services/daemon/api/testing/harness';
import { Client } from '#services/shared/client/client';
import { readPast } from '#services/workflows/deploy/history/past';
import { rollback } from '#services/workflows/deploy/history/rollback';
import { findTarget, planRollback } from '#services/workflows/deploy/history/rollback-plan';
import { type Outcome, type RunOptions, shoal } from '../../testing/shoal.ts';

const records = '/shoal/v1/stacks/s/deployments';

describe('deployments', () => {
  let harness: Harness;
  let clock: FakeClock;
  beforeEach(async () => {
    clock = new FakeClock();
    harness = await Harness.start(clock);
  });
  afterEach(() => harness.stop());

  async function run(words: string, options: RunOptions = {}, code = 0): Promise<Outcome> {
    clock.advance(100);
    const outcome = await shoal(words.split(' '), { socket: harness.socketPath, ...options });
    assert.equal(outcome.code, code, outcome.err);
    return outcome;
  }
  const command = (flags: string): string => `stack deploy --resolve-image=never -c - ${flags} s`;
  const deploy = (services: string, flags = '-d', code = 0, rest = ''): Promise<Outcome> =>
    run(command(flags), { input: `services: {${services}}\n${rest}` }, code);
  const stored = async (): Promise<Loose[]> => (await harness.get(records)).Deployments;
  const states = async (): Promise<string> => (await stored()).map(({ State }) => State).join();
  const images = async (): Promise<string> =>
    (await harness.get('/services'))
      .map(({ Spec }: Loose) => Spec.TaskTemplate.ContainerSpec.Image)
      .sort()
      .join();
  const post = async (path: string, body: object): Promise<number> =>
    (await harness.call('POST', records + path, { body })).status;
  /** This cluster has no orchestrator, so only services without replicas converge. */
  const idle = (name: string, tag = 1): string => `${name}: {image: "${name}:${tag}", scale: 0}`;

  test('a commit and a message → in the record, the history, the summary and the events', async () => {
    const { store } = harness.backend;
    const events: string[] = [];
    store.watch((commit) => {
      for (const {
        type,
        attributes: { deployment, state = '' },
      } of eventsOf(commit, store.view, 0)) {
        if (deployment) events.push(`${type} ${deployment} ${state}`.trim());
      }
    });
    const runWith: RunOptions['runWith'] = async (_git, _args, _input, onOutput) => {
      onOutput?.(`# branch.oid ${'ab'.repeat(20)}\n1 .M N... app.py\n`);
      return 0;
    };
    const { err } = await run(command('-m new\u001b[2J'), {
      input: `services: {${idle('a')}}`,
      runWith,
    });
    assert.match(
      err,
      /\nDeployment 1 \(abababa-dirty\) of stack s has changed 1 of 1 services \(\d+s\)\.\n$/,
    );
    assert.match(
      (await run('stack history s')).out,
      /succeeded +abababa-dirty new\\u001b.*\n +create network/,
    );
    assert.match((await deploy(idle('a'), '-y')).err, /Stack s is up to date/);
    assert.deepEqual(events, ['stack 1 running', 'service 1', 'stack 1 succeeded']);
    assert.match((await deploy(idle('b'), `-m ${'x'.repeat(501)}`, 1)).err, /shorten it to 500/);
  });

  test('on a terminal → a line only for the changed service', async () => {
    await deploy(`${idle('a')}, ${idle('b')}`);
    const input = `services: {${idle('a')}, ${idle('b', 2)}}`;
    const { out, err } = await run(command('-y'), { input, isTerminal: true, columns: 90 });
    assert.deepEqual([out, /s_a/.test(err), /s_b/.test(err)], ['', false, true]);
  });

  test('findings → --strict refuses advice, which a script passes; a terminal asks before harm', async () => {
    await deploy(idle('a'));
    const { version } = harness.backend.store;
    await deploy(idle('b'), '--strict', 1);
    await deploy(idle('b'), '--strict --dry-run', 1);
    assert.equal(harness.backend.store.version, version);
    assert.match((await deploy(idle('b'))).err, /^warning: service s_a is no longer in the files/);
    const key = (content: string): string => `secrets: {k: {content: ${content}}}`;
    const user = 'a: {image: a, secrets: [k]}';
    await deploy(user, '-d --prune', 0, key('leaked'));
    await run('secret update -d s_k -', { input: 'fresh' });
    assert.match(
      (await deploy(user, '--strict', 1, key('leaked'))).err,
      /gave to secret s_k is replaced/,
    );
    await run('stack rollback -d s', { isTerminal: true, env: { TERM: 'dumb' }, input: 'n\n' }, 1);
    await run('stack rollback -d s', { isTerminal: true, input: 'y\n' });
    await deploy(user, '-d', 1, key('fresh'));
    await deploy(user, '-d --yes', 0, key('fresh'));
    await deploy(user, '-d --strict', 0, key('later'));
  });

  test('a rollback across the update of an external secret → a finding', async () => {
    await run('secret create password -', { input: 'old' });
    const external = 'secrets: {password: {external: true}}';
    await deploy('a: {image: "a:1", secrets: [password]}', '-d', 0, external);
    await run('secret update -d password -', { input: 'new' });
    await deploy('a: {image: "a:2", secrets: [password]}', '-d', 0, external);
    const { err } = await run('stack rollback -d --strict --to 1 s', {}, 1);
    assert.match(err, /earlier data of secret password.* logins will fail/);
    await run('stack rollback -d --strict s');
  });

  test('an update by hand, or a rollback, would be undone → a finding', async () => {
    const file = (digit: number, more = ''): string =>
      `a: {image: "a@sha256:${String(digit).repeat(64)}", ${more}}`;
    for (const digit of [1, 2]) await deploy(file(digit));
    await run('stack rollback -d s');
    await deploy(idle('b'), '-d --prune --yes');
    await run('stack rollback -d --yes s');
    assert.match((await deploy(file(2), '--strict', 1)).err, /revision 2, which was rolled back/);
    await run('service update -d --env-add POOL=5 s_a');
    assert.match((await deploy(file(3), '--strict', 1)).err, /loses a change by .*Env\.POOL/);
    await deploy(file(3, 'environment: {POOL: 6}'), '-d --strict');
  });

  test('an update by hand was rolled back → the next deployment loses nothing', async () => {
    const file = (release: number): string => `a: {image: "a:1", environment: {REL: ${release}}}`;
    await deploy(file(1));
    await run('service update -d --env-add REL=2 s_a');
    await run('service rollback -d s_a');
    assert.doesNotMatch((await deploy(file(3), '-d --strict')).err, /loses a change/);
  });

  test('rollback: its revision has left the history → refused, with the other ways back', async () => {
    for (let tag = 0; tag <= deploymentsMax; tag++) await deploy(`${idle('a', tag)}, ${idle('b')}`);
    const { err } = await run('stack rollback -d --to 1 s', {}, 1);
    assert.match(err, /s_a no longer keeps its revision of deployment 1\. Choose a later/);
    // Without --to, this is the target if all later deployments have failed.
    const client = new Client(`unix://${harness.socketPath}`);
    const past = await readPast(client, 's');
    const { refusals } = await planRollback(client, past, findTarget('s', past, '1'), {});
    assert.match(refusals.join(), /to which it would return\. .*"shoal service rollback s_a"/);
  });

  test('another one runs → waits; its client is dead → goes on, and ends it', async () => {
    assert.deepEqual([await post('', { Number: 1 }), await post('', { Number: 2 })], [201, 409]);
    assert.match(
      (await deploy(idle('a'), '--wait-timeout=2s', 1)).err,
      /Waiting for the end of deployment 1/,
    );
    clock.advance(leaseMs);
    assert.deepEqual([await post('/1', { State: 'running' }), await states()], [200, 'running']);
    clock.advance(leaseMs);
    await deploy(idle('a'));
    assert.deepEqual(
      [await post('/1', { State: 'running' }), await states()],
      [409, 'interrupted,detached'],
    );
  });

  test('several at once → each has its own number; a rollback does not wait', async () => {
    await Promise.all([1, 2, 3].map((tag) => deploy(`${idle('a', tag)}, ${idle('b', tag)}`)));
    assert.match(await images(), /^a:(\d),b:\1$/);
    await post('', { Number: 4 });
    await run('stack rollback -d s');
    assert.equal(await states(), 'detached,detached,detached,interrupted,detached');
  });

  test('the running deployment changes a service after the plan of a rollback → it returns, too', async () => {
    await deploy(`${idle('a')}, ${idle('b')}`);
    await post('', { Number: 2 });
    const client = new Client(`unix://${harness.socketPath}`);
    const update = async (): Promise<void> =>
      void (await run('service update -d --no-resolve-image --image b:2 s_b'));
    const context = {
      client: () => client,
      print: () => {},
      note: () => {},
      nowMs: () => 0,
      sleep: update,
      onInterrupt: () => () => {},
    };
    await rollback(context, 's', { to: '1', detach: true }).finally(() => client.close());
    assert.deepEqual(
      [await images(), (await harness.get('/shoal/v1/services/s_b/history')).length],
      ['a:1,b:1', 3],
    );
  });

  test('bad fields → refused; many records → the newest stay, until the stack goes', async () => {
    for (const body of [{}, { Number: 1.5 }, { Number: 1, Restored: 1 }, { Number: 1, Note: '' }]) {
      assert.equal(await post('', body), 400);
    }
    await deploy(idle('a'));
    for (let at = 2; at < deploymentsMax + 3; at++) await post('', { Number: at, Restored: 1 });
    assert.deepEqual([(await stored()).length, (await stored())[0].Number], [deploymentsMax, 3]);
    await run('stack rm s');
    assert.deepEqual(await stored(), []);
  });

  test("another project's file has pruned everything → it returns, back and forth", async () => {
    const objects = 'secrets: {k: {content: x}}\nnetworks: {n: }';
    for (const tag of [1, 2])
      await deploy(`a: {image: "a:${tag}", secrets: [k], networks: [n]}`, '-d', 0, objects);
    await deploy(idle('b'), '-d --prune --yes');
    for (const [flag, expected] of [
      ['-q', 'a:2'],
      ['-q', 'a:2'],
      ['--to=1', 'a:1'],
      ['--to=3', 'b:1'],
    ]) {
      await run(`stack rollback -d --yes ${flag} s`);
      assert.equal(await images(), expected, flag);
    }
    await deploy(idle('b'), '-d --prune --yes');
    assert.match(
      (await run('stack rollback -d --to=1 s', {}, 1)).err,
      /secret s_k was removed.*--skip-removed/,
    );
    assert.equal(await images(), 'b:1');
  });

  test('it adds a protection and fails → the automatic rollback keeps that', async () => {
    const file = (tag: number, label = ''): string =>
      `a: {image: "a:${tag}", deploy: {labels: {shoal.route: a.test, ${label}}}}`;
    await harness.backend.store.update((tx) => {
      for (const node of tx.node.all()) tx.update('node', { ...node, description: undefined });
    });
    await deploy(file(1));
    const { err } = await deploy(
      file(2, 'shoal.route.allow: 192.0.2.0/24'),
      '--rollback-on-failure --wait-timeout=1s',
      1,
    );
    const { Spec } = await harness.get('/services/s_a');
    assert.deepEqual([await images(), Spec.Labels['shoal.route.allow']], ['a:1', '192.0.2.0/24']);
    assert.match(err, /s_a keeps the protection shoal.route.allow=192.0.2.0\/24\n/);
    assert.doesNotMatch(err, /loses a protection/);
  });

  test('it adds a protected route for a path, and fails → the path stays closed until the next try', async () => {
    await harness.backend.store.update((tx) => {
      for (const node of tx.node.all()) tx.update('node', { ...node, description: undefined });
    });
    const site = 'a: {image: "a:1", scale: 0, deploy: {labels: {shoal.route: "a.test:80"}}}';
    const labels = '{shoal.route: "a.test/admin:80", shoal.route.allow: 192.0.2.0/24}';
    const both = `${site}, b: {image: "a:1", deploy: {labels: ${labels}}}`;
    const denied = async (): Promise<unknown> =>
      (await harness.get('/services/s_a')).Spec.Labels['shoal.route.deny-paths'];
    await deploy(site);
    const { err } = await deploy(both, '--yes --rollback-on-failure --wait-timeout=1s', 1);
    assert.equal(await denied(), '/admin', err);
    assert.doesNotMatch(err, /loses a protection/);
    await deploy(both, '-d --yes');
    assert.equal(await denied(), undefined);
  });

  for (const [what, flag, old] of [
    ['is renamed', '--prune', ''],
    ['hands its route over', '--yes', 'a: {image: "a:1"}, '],
  ]) {
    test(`a service ${what}, the route gains a protection, and that fails → the route keeps it, and no port bypasses it`, async () => {
      await harness.backend.store.update((tx) => {
        for (const node of tx.node.all()) tx.update('node', { ...node, description: undefined });
      });
      await deploy(
        'a: {image: "a:1", ports: ["81:81", "8080:80"], deploy: {labels: {shoal.route: "a.test:80"}}}',
      );
      const labels = '{shoal.route: "a.test:80", shoal.route.allow: 192.0.2.0/24}';
      const next = `${old}b: {image: "a:2", ports: ["81:81"], deploy: {labels: ${labels}}}`;
      const { err } = await deploy(next, `${flag} --rollback-on-failure --wait-timeout=1s`, 1);
      const { Labels, EndpointSpec } = (await harness.get('/services/s_a')).Spec;
      assert.deepEqual(
        EndpointSpec.Ports.map(({ TargetPort }: { TargetPort: number }) => TargetPort),
        [81],
      );
      assert.match(err, /s_a keeps port 80 closed/);
      assert.deepEqual(
        [Labels['shoal.route'], Labels['shoal.route.allow']],
        ['a.test:80', '192.0.2.0/24'],
      );
    });
  }

  test('it drops a protection → the daemon warns only if the plan has not', async () => {
    const file = (labels: string): string =>
      `a: {image: "a:1", scale: 0, deploy: {labels: {shoal.route: ${labels}}}}`;
    const guarded = file('a.test, shoal.route.allow: 192.0.2.0/24');
    await harness.backend.store.update((tx) => {
      for (const node of tx.node.all()) tx.update('node', { ...node, description: undefined });
    });
    for (const flags of ['--dry-run', '-d --yes', '--yes']) {
      await deploy(guarded);
      const { err } = await deploy(file('a.test'), flags);
      assert.equal(err.match(/route a.test loses a protection/g)?.length, 1, err);
      assert.doesNotMatch(err, /no longer protected/);
    }
    await deploy(guarded);
    assert.match(
      (await deploy(file('b.test'), '-d --yes')).err,
      /no longer protected by shoal.route.allow/,
    );
  });

  test('a rollback to a commit → returns to its deployment', async () => {
    for (const tag of [1, 2, 3]) await deploy(idle('a', tag), `-d --commit abcdef${tag}00`);
    await run('stack rollback -d --to abc s', {}, 1);
    await run('stack rollback -d --to abcdef1 s');
    assert.equal(await images(), 'a:1');
  });

  test('a rollback is repeated → its last line says how to go further back', async () => {
    await deploy(idle('a'));
    await deploy(`${idle('a')}, ${idle('b')}`);
    await run('stack rollback -d --prune s');
    const { err } = await run('stack rollback --wait-timeout=8s s');
    assert.match(err, /at deployment 1 already: .*--to.*\n$/);
  });

  test('it fails → lists the versions; with the key in the file, all services return', async () => {
    await deploy(`${idle('a')}, ${idle('b')}`);
    const [bad, flags] = [`${idle('a')}, c: {image: "c:1"}`, '--prune --wait-timeout=8s'];
    const { err } = await deploy(bad, flags, 1, 'x-shoal: {rollback_on_failure: true}');
    assert.match(err, /Stack s is back at deployment 1 .*\nError: failed to deploy service s_c/s);
    assert.deepEqual([await images(), await states()], ['a:1,b:1', 'detached,failed,succeeded']);
    assert.match(
      (await deploy(bad, flags, 1)).err,
      /now runs:\n.*\n {2}s_c: no running task\n.*--to 3/,
    );
    assert.match((await deploy(bad, flags, 1, 'x-shoal: {rollback: true}')).err, /line 2/);
  });
});

test('deployments: an operator of another stack → neither reads, blocks nor ends them', async (t) => {
  const site = await Site.start();
  t.after(() => site.stop());
  const operator = await site.user('otto', 'operator', ['shop']);
  await site.api.call('POST', records, { body: { Number: 1 } });
  await operator.refused(404, /stack s not found/, `GET ${records}`);
  await operator.refused(403, /deploy stack s/, `POST ${records}`, { Number: 2, Restored: 1 });
  await operator.refused(403, /deploy stack s/, `POST ${records}/1`, { State: 'failed' });
});
