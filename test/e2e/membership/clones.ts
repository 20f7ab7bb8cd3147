/** A host starts with a copy of a worker's identity, tasks and volumes, as a cloned machine does. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { bareLab as lab, leaveAll } from '../support/bare-lab.ts';
import { mustRun } from '../support/command.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { awaitNode, deadlineMs, idOf, info, joinSwarm } from './swarm.ts';

export function clones(): void {
  after(async () => {
    await leaveAll();
    for (const host of ['w1', 'w2']) await lab.shoal(host, 'volume', 'prune', '-af');
  });

  test('clone of a worker → refused and named; the original keeps its task and its volume', async () => {
    await lab.mustDocker('m1', 'swarm', 'init');
    await joinSwarm(lab, 'w1', 'worker', 'm1');
    const id = await idOf(lab, 'w1');
    const flags = ['--constraint', 'node.role==worker', '--mount', 'src=rows,dst=/rows'];
    await lab.mustDocker('m1', 'service', 'create', '-d', '--name', 'db', ...flags, 'whoami:1');
    const [task] = await lab.awaitRunning('m1', 'db', 1, deadlineMs);

    await lab.lab('stop', 'w2');
    const copied = ['swarm', 'worker', 'volumes'].map((name) => lab.path('w1', 'data', name));
    await mustRun('cp', ['-a', ...copied, lab.path('w2', 'data')]);
    await lab.lab('start', 'w2');
    const both = /at 10\.77\.0\.22 is a clone of node \w+, which is at 10\.77\.0\.21.*swarm leave/;
    await waitFor('w2 is told', deadlineMs, async () => both.test((await info(lab, 'w2')).Error));
    await awaitNode(lab, 'm1', id, 'w1 has a condition', ({ Status }) =>
      both.test(JSON.stringify(Status)),
    );

    await lab.mustDocker('w2', 'swarm', 'leave');
    assert.match(await lab.mustDocker('w2', 'volume', 'ls', '-q'), /^rows\.outdated-/m);
    await joinSwarm(lab, 'w2', 'worker', 'm1');
    const tasks = await lab.tasks('m1', 'db');
    assert.deepEqual(
      tasks.map(({ ID, DesiredState, Status }) => [ID, DesiredState, Status.State]),
      [[task?.ID, 'running', 'running']],
    );
  });

  test(
    "a clone joins with the original's volume, and the original goes → the replica waits",
    long,
    async () => {
      const id = await idOf(lab, 'w1');
      await lab.mustDocker('w2', 'swarm', 'leave');
      await lab.lab('stop', 'w2');
      await mustRun('cp', ['-a', lab.path('w1', 'data', 'volumes'), lab.path('w2', 'data')]);
      await lab.lab('start', 'w2');
      await waitFor('w2 answers', deadlineMs, () => info(lab, 'w2'));
      await joinSwarm(lab, 'w2', 'worker', 'm1');
      await waitFor('the leader knows the clone', deadlineMs, async () =>
        readFileSync(lab.path('m1', 'shoald.log'), 'utf8').includes('volumes of a clone'),
      );
      await lab.mustDocker('w1', 'swarm', 'leave');
      await awaitNode(lab, 'm1', id, 'w1 is down', ({ Status }) => Status.State === 'down');
      await lab.mustShoal('m1', 'node rm --force', id);
      await waitFor('the task waits', deadlineMs, async () =>
        (await lab.tasks('m1', 'db')).some(({ Status }) =>
          /was removed from/.test(Status.Err ?? ''),
        ),
      );
      await lab.mustShoal('m1', `volume use rows --node ${await idOf(lab, 'w2')} --from`, id);
      const [task] = await lab.awaitRunning('m1', 'db', 1, deadlineMs);
      assert.equal(task?.NodeID, await idOf(lab, 'w2'));
    },
  );
}
