/** Nodes keep logs for two weeks whatever the number of tasks, and within their share of the disk. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Lab } from '../support/lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { LogStack } from './log-stack.ts';

const lab = new Lab();
const hosts = ['m1', 'w1'];
const deadlineMs = 120_000;
const megabyte = 1024 * 1024;
const stack = new LogStack(lab, 'desk');
const clockFile = (): string => join(lab.directory, 'clock');

async function restartAt(offset: string): Promise<void> {
  await Promise.all(hosts.map((host) => lab.lab('stop', host)));
  writeFileSync(clockFile(), offset);
  lab.environment.SHOALD = `${join(import.meta.dirname, '../apps/shifted-daemon.sh')} ${clockFile()}`;
  await Promise.all(hosts.map((host) => lab.lab('start', host)));
  await lab.leader('m1');
  await lab.awaitState('w1', 'ready');
}

async function inData(script: string): Promise<number> {
  return Number(await lab.mustExec('w1', 'sh', '-c', `cd ${lab.path('w1', 'data')}; ${script}`));
}

describe('retention of logs', long, () => {
  before(async () => {
    await lab.up('--managers', '1', '--workers', '1', '--disk', 'w1=400M');
    await lab.loadImages(hosts);
  });
  after(() => lab.down());

  test('a service writes 5 GB on a disk of 400 MB → nothing fills, and quiet ones keep their lines', async () => {
    await stack.deploy(1);
    const expected = await stack.request('quiet');
    await stack.deploy(2);
    // Random bytes cannot be compressed much.
    const write =
      'head -c 3700000 /dev/urandom | base64 >/a; for i in $(seq 1000); do cat /a; done';
    const create =
      'service create --name noisy --no-resolve-image --constraint node.role==worker -d';
    const command = ['busybox', 'sh', '-c', `${write}; echo finished; sleep 1d`];
    await lab.mustShoal('m1', `${create} --stop-grace-period 0s`, ...command);
    let leastFree = Number.POSITIVE_INFINITY;
    await waitFor('the last line', 10 * deadlineMs, async () => {
      leastFree = Math.min(leastFree, await inData('df -B1 --output=avail . | tail -1'));
      return (await lab.shoal('m1', 'service', 'logs', '-n', '1', 'noisy')).stdout.includes(
        'finished',
      );
    });
    assert.ok(leastFree > 40 * megabyte, `only ${leastFree} bytes were free`);
    await waitFor('the logs take their share', deadlineMs, async () => {
      return (await inData('du -sB1 --exclude raw container-logs | cut -f1')) < 24 * megabyte;
    });
    assert.deepEqual(await stack.logs('--grep', 'quiet'), { lines: expected, notes: '' });
    const { stderr } = await lab.shoal('m1', 'service', 'logs', '--grep', 'finished', 'noisy');
    assert.match(stderr, /not covered: lines of noisy on w1 before/);
    await lab.mustShoal('m1', 'service rm noisy');
  });

  test('50 deployments, restarts and 13 days → found in order; 15 days → not covered', async () => {
    const expected = await stack.request('7f3a9c');
    for (let release = 3; release < 53; release++) await stack.deploy(release);
    // The logs of removed tasks stay in their place for ten minutes.
    await restartAt('+1h');
    await restartAt('+13d');
    const history = lab.path('m1', 'data', 'container-logs', 'history');
    await waitFor('the logs have moved', deadlineMs, async () =>
      readdirSync(history).some((name) => existsSync(join(history, name, 'recent.zst'))),
    );
    assert.deepEqual(await stack.logs('--since', '14d', '--grep', '7f3a9c'), {
      lines: expected,
      notes: '',
    });
    const { lines } = await stack.logs('--grep', 'web \\d+ is up', '-E');
    const releases = [...new Set(lines.map((line) => Number(/\d+/.exec(line))))];
    assert.deepEqual(
      releases,
      Array.from({ length: 52 }, (_, index) => index + 1),
    );

    await restartAt('+15d');
    const late = await stack.logs('--since', '16d', '--grep', '7f3a9c');
    assert.match(late.notes, /not covered: the time before \S+, because nodes keep logs for 14d/);
    // The task of the proxy still runs, and Docker's commands show its line, too.
    assert.deepEqual(late.lines, [expected[1]]);
  });

  test('a node is down → the search names it; it erases logs when it returns', async () => {
    await stack.write('web', 'password hunter2', 1);
    await lab.lab('power-off', 'w1');
    await lab.awaitState('w1', 'down');
    const { code, stderr } = await lab.shoal(
      'm1',
      'stack',
      'logs',
      '--grep',
      'hunter2',
      stack.name,
    );
    assert.deepEqual([code, stderr.match(/node w1/g)?.length], [1, 1]);
    const erased = await lab.shoal('m1', 'service', 'erase-logs', '--yes', 'desk_web');
    assert.deepEqual([erased.code, /w1: not erased yet/.test(erased.stdout)], [1, true]);
    await lab.lab('power-on', 'w1');
    await waitFor('the erasure', deadlineMs, async () => {
      const { lines, notes } = await stack.logs('--grep', 'hunter2');
      return lines.length === 0 && /desk_web on w1 .* erased/.test(notes);
    });
  });
});
