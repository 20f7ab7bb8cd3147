/** Jobs with the stock docker client: its commands wait until the job has completed. */

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';

const create = ['service', 'create', '--restart-delay', '1s', '--name'];
const states = async (service: string): Promise<string[]> =>
  (await lab.tasks('m1', service)).map(({ Status, DesiredState }) => {
    return `${Status.State}/${DesiredState}`;
  });

/** The REPLICAS column of `docker service ls`. */
async function counts(service: string): Promise<string> {
  const options = ['--filter', `name=${service}`, '--format', '{{.Replicas}}'];
  return (await lab.mustDocker('m1', 'service', 'ls', ...options)).trim();
}

export function jobs(): void {
  after(() => lab.clear());

  test('replicated job: five completions, two at a time → create returns at the end', async () => {
    const command = ['busybox', 'sh', '-c', 'sleep 1'];
    const mode = ['--mode', 'replicated-job', '--replicas', '5', '--max-concurrent', '2'];
    const created = await lab.mustDocker('m1', ...create, 'five', ...mode, ...command);
    assert.match(created, /job complete/);
    assert.deepEqual(await states('five'), Array(5).fill('complete/complete'));
    assert.equal(await counts('five'), '0/2 (5/5 completed)');
  });

  test('update --force and scale → the job runs again', long, async () => {
    assert.match(await lab.mustDocker('m1', 'service', 'update', '--force', 'five'), /complete/);
    assert.equal((await states('five')).length, 10);
    await lab.mustDocker('m1', 'service', 'scale', 'five=2');
    assert.equal(await counts('five'), '0/2 (2/2 completed)');
  });

  test('global job → completes on every node, and shoal waits for it, too', async () => {
    const mode = ['--mode', 'global-job'];
    const run = await lab.shoal('m1', ...create, 'each', ...mode, 'busybox', 'true');
    assert.equal(run.code, 0, run.stderr);
    assert.match(run.stderr, /3 of 3 tasks completed, 0 running\nJob \w+ completed\n$/);
    assert.deepEqual(await states('each'), Array(3).fill('complete/complete'));
  });

  test('a failing job with one restart → given up, and shoal says why', async () => {
    const options = ['--mode', 'replicated-job', '--restart-max-attempts', '1'];
    const run = await lab.shoal('m1', ...create, 'bad', ...options, 'busybox', 'ls', '/nope');
    assert.equal(run.code, 1);
    assert.match(run.stderr, /^bad\.0 \| ls: .*nope/m);
    assert.match(run.stderr, /^task bad\.0 failed on node /m);
    assert.match(
      run.stderr,
      /1 of 1 tasks failed and are not restarted: task: non-zero exit \(1\)/,
    );
    assert.deepEqual(await states('bad'), Array(2).fill('failed/shutdown'));
  });
}
