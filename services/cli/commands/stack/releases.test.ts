/** Rollbacks and followed stacks, with releases and routes. */

import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { FakeClock } from '#lib/testing/fake-clock';
import { storedDeployments } from '#manager/state/history/records';
import { timestampOfMs } from '#model/base/time';
import { followedStacks } from '#model/git/followed';
import {
  FollowedStack,
  GitStatus,
  GitStatusState,
  ServiceSpec,
  Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { Harness } from '#services/daemon/api/testing/harness';
import { shoal } from '../../testing/shoal.ts';

let harness: Harness;
let clock: FakeClock;

async function run(words: string, input = '', expected = 0): Promise<string> {
  clock.advance(1_000);
  const { code, out, err } = await shoal(words.split(' '), { socket: harness.socketPath, input });
  assert.equal(code, expected, err);
  return out + err;
}

const command = 'stack deploy --resolve-image=never --prune -c - s';
const file = (tag: number, labels = ''): string =>
  `services: {a: {image: "a:${tag}", deploy: {replicas: 2, labels: {shoal.release: "10%:manual", ${labels}}}}}`;
const deploy = (tag: number, labels = ''): Promise<string> =>
  run(`${command} -d --commit abcdef${tag}`, file(tag, labels));
const image = async (): Promise<string> =>
  (await harness.get('/services/s_a')).Spec.TaskTemplate.ContainerSpec.Image;

/** Version 7 is stable, and the release of 8 holds. */
function withCanary(): void {
  beforeEach(async () => {
    clock = new FakeClock();
    harness = await Harness.start(clock);
    await harness.backend.store.update((tx) => {
      // The harness reports a version without releases.
      for (const node of tx.node.all()) tx.update('node', { ...node, description: undefined });
    });
    await deploy(7);
    await harness.backend.store.update((tx) => {
      const { id: serviceId, spec } = must(tx.service.all()[0], 'it is deployed');
      const status = TaskStatus.create({ state: TaskState.RUNNING });
      tx.create(
        'task',
        Task.create({
          id: 't',
          serviceId,
          slot: 1,
          spec: spec?.task,
          status,
          desiredState: status.state,
        }),
      );
    });
    await deploy(8);
  });
  afterEach(() => harness.stop());
}

describe('service abort', () => {
  withCanary();

  test('the canary has added a protection → refused without consent', async () => {
    await harness.backend.store.update((tx) => {
      const service = must(tx.service.all()[0], 'it is deployed');
      const labelled = (spec: ServiceSpec | undefined, labels: object): ServiceSpec => {
        const annotations = must(spec?.annotations, 'it has a name');
        const all = { ...annotations.labels, 'shoal.route': 'a.test', ...labels };
        return ServiceSpec.create({ ...spec, annotations: { ...annotations, labels: all } });
      };
      const spec = labelled(service.spec, { 'shoal.route.allow': '192.0.2.0/24' });
      tx.update('service', { ...service, spec, previousSpec: labelled(service.previousSpec, {}) });
    });
    assert.match(await run('service abort -d s_a', '', 1), /loses a protection.*add --yes/s);
    assert.equal(await image(), 'a:8');
    await run('service abort -d --yes s_a');
    assert.equal(await image(), 'a:7');
  });
});

describe('stack rollback to a canary', () => {
  withCanary();

  const endings: Record<string, () => Promise<string>> = {
    replaced: () => deploy(9),
    aborted: () => run('service abort -d s_a'),
    pruned: () => run(`${command} -d --yes`, 'services: {b: {image: b}}'),
  };
  for (const [name, end] of Object.entries(endings)) {
    test(`it was scaled and ${name} → the stable version`, async () => {
      for (const count of [3, 4]) await run(`service scale -d s_a=${count}`);
      await end();
      assert.match(
        await run('stack rollback -d --yes --to 2 s'),
        /keeps the stable version, revision 1/,
      );
      assert.equal((await run('stack history s')).match(/abcdef8/g)?.length, 1);
      assert.equal(await image(), 'a:7');
    });
  }

  test('two canaries, then a failure → the stable version', async () => {
    await deploy(9);
    await run(`${command} --rollback-on-failure --wait-timeout=1s`, file(10), 1);
    assert.equal(await image(), 'a:7');
  });

  test('it still holds → goes on, and still counts as a canary', async () => {
    await deploy(8, 'x: y');
    await run('stack rollback -d s');
    assert.equal((await harness.get('/services/s_a')).ReleaseStatus.State, 'holding');
    await deploy(9);
    await run('stack rollback -d s');
    assert.equal(await image(), 'a:7');
  });
});

describe('what differs from the files', () => {
  withCanary();

  async function follow(commit: string): Promise<void> {
    await harness.backend.store.update((tx) => {
      const status = GitStatus.create({
        state: GitStatusState.DEPLOYED,
        commit,
        deployment: storedDeployments(tx, 's').at(-1)?.number ?? 0,
        updatedAt: timestampOfMs(clock.now()),
      });
      followedStacks.put(tx, 's', FollowedStack.create({ stack: 's', status }));
    });
  }

  const reason = async (): Promise<string> =>
    (await harness.get('/shoal/v1/followed-stacks')).Stacks[0].Error;

  test('an abort → overridden until the next commit', async () => {
    await follow('a');
    assert.match(await run('stack ls'), /deployed/);
    await run('service abort -d s_a');
    assert.match(await run('stack ls'), /overridden/);
    assert.equal(await reason(), 'its release was aborted');
    await deploy(7, 'x: y');
    assert.match(await reason(), /has deployed the stack since/);
    assert.match(await run('stack rollback --dry-run s'), /follows a repository.*"git revert"/);
    await follow('b');
    assert.match(await run('stack ls'), /deployed/);
  });

  test('scaling by hand → a strict deployment undoes it', async () => {
    await run('service scale -d s_a=5');
    await run(`${command} -d --strict`, file(8));
    assert.equal((await harness.get('/services/s_a')).Spec.Mode.Replicated.Replicas, 2);
  });

  test("new data in a route's secret → the rollback warns", async () => {
    const route = 'shoal.route: "a.test:80", shoal.route.users: users';
    await run('secret create users -', 'ann:the-first-password');
    await deploy(7, route);
    await deploy(9, route);
    assert.doesNotMatch(await run('stack rollback --dry-run s'), /newer data/);
    await run('secret update users -', 'ann:the-second-password');
    assert.match(await run('stack rollback -d s'), /secret users is not rolled back/);
    await deploy(9, route);
    assert.match(await run('stack rollback -d s'), /secret users is not rolled back/);
  });
});
