/** Stacks that 0.5.0 has followed go through an upgrade, and back to a leader of that release. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { FollowedStacksJson } from '#services/api-types/git';
import { assertKept } from '../../../upgrade/assert-kept.ts';
import { GitServer } from '../../support/git-server.ts';
import type { TaskJson } from '../../support/lab.ts';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs } from '../../upgrade/lab.ts';
import { MixedLab, skip } from '../mixed-lab.ts';

const release = '0.5.0';
const lab = new MixedLab(2, 0, release);
const server = new GitServer(lab);
/** Each follows the branch of its name, and has that result before the upgrade. */
const stacks = ['deployed', 'failed', 'overridden', 'refused'];
/** Another manager's build gives another image, so a needless one would replace the task. */
const dockerfile = 'FROM busybox\nCOPY page /\nRUN head -c 16 /dev/urandom >/build\n';
const stackFile = (volume: string): string => `
services:
  web:
    build: .
    command: sleep 1d
    stop_grace_period: 0s
    volumes: ['${volume}:/data']
    deploy:
      placement: { constraints: [node.hostname == m2] }
      update_config: { monitor: 1s }
      rollback_config: { monitor: 1s }
volumes: { ${volume}: {} }`;

const shoal = (line: string): Promise<string> => lab.mustShoal('m2', line);
const oldShoal = (line: string): Promise<string> => lab.releaseShoal('m2', line);

async function push(stack: string, files: Readonly<Record<string, string>>): Promise<string> {
  await server.shell(`git checkout -q ${stack}`);
  return (await server.commit('Change', files)).slice(0, 7);
}

async function pageOf(stack: string): Promise<string> {
  const [task] = await lab.awaitRunning('m2', `${stack}_web`, 1);
  return lab.mustDocker(
    'm2',
    'exec',
    task?.Status.ContainerStatus?.ContainerID ?? '',
    'cat',
    '/page',
  );
}

async function followed(): Promise<FollowedStacksJson['Stacks']> {
  return (await lab.get<FollowedStacksJson>('m2', '/shoal/v1/followed-stacks')).Stacks;
}

async function taskIds(): Promise<string[]> {
  return (await lab.get<TaskJson[]>('m2', '/tasks')).map(({ ID }) => ID).sort();
}

function histories(client: typeof shoal): Promise<string[]> {
  return Promise.all(stacks.map((stack) => client(`stack history --no-trunc ${stack}`)));
}

function awaitObstacle(isThere: boolean): Promise<boolean> {
  return waitFor(isThere ? 'an obstacle' : 'the end of the obstacle', deadlineMs, async () =>
    (await followed()).some(
      ({ Stack, Obstacle }) => Stack === 'deployed' && (Obstacle !== '') === isThere,
    ),
  );
}

async function followWithRelease(): Promise<void> {
  await lab.startAs('release');
  await server.start();
  await server.commit('First', {
    'compose.yml': stackFile('data'),
    Dockerfile: dockerfile,
    page: 'A',
  });
  await oldShoal(`secret create git ${server.path('https')}`);
  for (const stack of stacks) {
    await server.shell(`git branch ${stack}`);
    await oldShoal(
      `stack follow --git ${server.url} --ref ${stack} --git-secret git --build ${stack}`,
    );
  }
  await push('overridden', { page: 'B' });
  await oldShoal('stack sync overridden');
  await oldShoal('stack rollback overridden');
  await push('failed', { Dockerfile: `${dockerfile}RUN exit 7` });
  await assert.rejects(oldShoal('stack sync failed'), /has failed/);
  await push('refused', { 'compose.yml': stackFile('other'), page: 'moved' });
  await assert.rejects(oldShoal('stack sync refused'), /is refused/);
}

function upgradeTests(): void {
  test('an upgrade → results and histories are whole for both clients, and nothing is deployed', async () => {
    const [results, rows, tasks] = [await followed(), await histories(oldShoal), await taskIds()];
    assert.deepEqual(
      results.map(({ State }) => State),
      stacks,
    );
    for (const host of ['m2', 'm1']) await lab.restart(host, 'checkout');
    await lab.lead('m2');
    assert.match(await shoal('stack sync deployed'), /runs commit \w{7}: First/);
    await assert.rejects(shoal('stack sync overridden'), /is overridden/);
    assertKept(await followed(), results, 'stacks');
    for (const client of [shoal, oldShoal]) assert.deepEqual(await histories(client), rows);
    assert.deepEqual(await taskIds(), tasks);
  });

  test('a commit that the release has refused → it is refused again, and can be accepted', async () => {
    await assert.rejects(shoal('stack sync refused'), /is refused.*volume refused_other/s);
    await shoal(`stack sync --accept ${await server.shell('git rev-parse refused')} refused`);
    assert.equal(await pageOf('refused'), 'moved');
  });

  test("the release's client → it syncs, reads why a build fails, deploys and rolls back", async () => {
    await push('failed', { Dockerfile: `${dockerfile}RUN echo CAUSE-$((6 * 7)); false` });
    await assert.rejects(oldShoal('stack sync failed'), /CAUSE-42.*has failed/s);
    const commit = await push('failed', { Dockerfile: dockerfile, page: 'repaired' });
    assert.match(await oldShoal('stack sync failed'), new RegExp(`runs commit ${commit}`));
    await server.shell('printf manual >page');
    await oldShoal(`stack deploy --build -c ${server.path('shop/compose.yml')} failed`);
    await server.shell('git checkout page');
    assert.equal(await pageOf('failed'), 'manual');
    await oldShoal('stack rollback failed');
    assert.equal(await pageOf('failed'), 'repaired');
    assert.equal((await shoal('stack history failed')).match(/^[\d-]/gm)?.join(''), '1-234');
  });
}

function returnTests(): void {
  test('a rollback ends a build, and the release leads again → the rollback holds until a push', async () => {
    await push('deployed', { page: 'bad' });
    await shoal('stack sync deployed');
    const stuck = await push('deployed', { Dockerfile: `${dockerfile}RUN sleep 1d` });
    await shoal('stack sync --detach deployed');
    await waitFor('the build', deadlineMs, async () =>
      (await shoal(`stack output deployed ${stuck}`)).includes('RUN sleep'),
    );
    // The end of this obstacle shows the next leader's check. A sync would try the commit again.
    await server.shell('git branch -m deployed hidden');
    await shoal('stack rollback deployed');
    await awaitObstacle(true);
    const [rows, tasks] = [await histories(oldShoal), await taskIds()];
    await lab.restart('m1', 'release');
    await lab.lead('m1');
    await server.shell('git branch -m hidden deployed');
    await awaitObstacle(false);
    for (const client of [shoal, oldShoal])
      assert.match(await client('stack ls'), new RegExp(`${stuck} +overridden`));
    assert.deepEqual([await histories(oldShoal), await taskIds()], [rows, tasks]);
    assert.equal(await pageOf('deployed'), 'A');
    await push('deployed', { Dockerfile: dockerfile, page: 'good' });
    await shoal('stack sync deployed');
    assert.equal(await pageOf('deployed'), 'good');
  });

  test('this version leads once more → it keeps what the release has deployed, and can roll it back', async () => {
    const tasks = await taskIds();
    await lab.lead('m2');
    await shoal('stack sync deployed');
    assert.deepEqual(await taskIds(), tasks);
    await shoal('stack rollback deployed');
    assert.equal(await pageOf('deployed'), 'A');
  });
}

describe(`stacks that ${release} has followed`, { skip }, () => {
  before(followWithRelease);
  after(() => lab.down());
  upgradeTests();
  returnTests();
});
