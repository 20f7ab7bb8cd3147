/** Volumes with options, tasks that return to the node with their data, and backups. */

import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { lab } from '../support/large-lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 60_000;
/** A shell that is the first process ignores SIGTERM, and would run for the whole grace period. */
const stopFast = ['--stop-grace-period', '0s'];
const w1 = (...args: readonly string[]): Promise<string> => lab.mustDocker('w1', ...args);

/** What the kernel of w1 has mounted for the volume. */
async function mountsOf(volume: string): Promise<readonly string[]> {
  const { stdout } = await lab.exec('w1', 'cat', '/proc/self/mountinfo');
  return stdout.split('\n').filter((line) => line.includes(`/volumes/${volume}/_data `));
}

export function volumes(): void {
  after(() => lab.clear());

  test(
    'a tmpfs of a service → shared by its tasks, found after a crash, unmounted at the end',
    long,
    async () => {
      const options = ['type=tmpfs', 'device=tmpfs', 'o=size=3m'].map(
        (text) => `volume-opt=${text}`,
      );
      const mount = [
        'type=volume',
        'source=shared',
        'target=/s',
        'volume-driver=local',
        ...options,
      ];
      const flags = ['--replicas', '2', '--constraint', 'node.hostname==w1', ...stopFast];
      const script = 'hostname >>/s/names; sleep 100000';
      await lab.mustDocker(
        'm1',
        ...['service', 'create', '-d', '--name', 'web', '--mount', mount.join(',')],
        ...[...flags, 'busybox', 'sh', '-c', script],
      );
      await lab.awaitRunning('m1', 'web', 2, deadlineMs);
      assert.match((await mountsOf('shared')).join('\n'), /^[^\n]* tmpfs [^\n]*size=3072k$/);
      const refused = await lab.docker('w1', 'volume', 'rm', 'shared');
      assert.match(
        refused.stderr,
        /remove shared: volume is in use - \[[0-9a-f]{64}, [0-9a-f]{64}\]/,
      );
      await lab.lab('kill', 'w1');
      await lab.lab('start', 'w1');
      const read = ['run', '--rm', '-v', 'shared:/s', 'busybox', 'wc', '-l', '/s/names'];
      const counted = await waitFor('w1 runs containers', deadlineMs, () => w1(...read));
      // If the daemon took long to come back, its tasks were replaced, and wrote their names as well.
      assert.match(counted, /^[24] \/s\/names\n$/);
      assert.equal((await mountsOf('shared')).length, 1);
      await lab.mustDocker('m1', 'service', 'rm', 'web');
      await waitFor('unmounted', deadlineMs, async () => (await mountsOf('shared')).length === 0);
      // An ended container uses the volume until it is removed.
      await waitFor('removed', deadlineMs, () => w1('volume', 'rm', 'shared'));
    },
  );

  test('an update in each order → the new task has the rows of the old one', async () => {
    const script = 'echo $ROW >>/d/rows; exec httpd -f';
    const flags =
      '--mount src=ordered,dst=/d -e ROW=first --health-cmd true --health-interval 100ms';
    const create = `service create -d --name rows --update-monitor 1ms ${flags}`;
    await lab.mustDocker('m1', ...create.split(' '), ...stopFast, 'busybox', 'sh', '-c', script);
    await lab.awaitRunning('m1', 'rows', 1, deadlineMs);
    for (const order of ['start-first', 'stop-first']) {
      await lab.mustShoal(
        'm1',
        `service update --yes --update-order ${order} --env-add ROW=${order} rows`,
      );
    }
    const rows = await lab.mustShoal('m1', 'service exec rows cat /d/rows');
    assert.equal(rows, 'first\nstart-first\nstop-first\n');
    await lab.mustDocker('m1', 'service', 'rm', 'rows');
  });

  test('a directory of the node → the container uses it; removing the volume keeps it', async () => {
    const directory = join(lab.directory, 'data of w1');
    await mkdir(directory);
    await writeFile(join(directory, 'file'), 'before');
    const options = ['type=none', `device=${directory}`, 'o=bind'].flatMap((text) => ['-o', text]);
    await w1('volume', 'create', ...options, 'bound');
    const script = 'cat /d/file; echo after >/d/file';
    assert.equal(
      await w1('run', '--rm', '-v', 'bound:/d', 'busybox', 'sh', '-c', script),
      'before',
    );
    await w1('volume', 'rm', 'bound');
    assert.equal(await readFile(join(directory, 'file'), 'utf8'), 'after\n');
    const missing = ['type=none', 'device=/nowhere', 'o=bind'].map((text) => `volume-opt=${text}`);
    const mount = ['type=volume', 'source=gone', 'target=/d', ...missing].join(',');
    const { stderr } = await lab.docker('w1', 'run', '--rm', '--mount', mount, 'busybox', 'true');
    assert.match(stderr, /failed to mount local volume: mount \/nowhere:.*: no such file or dir/);
    await w1('volume', 'rm', 'gone');
  });

  test('the node with the data is drained → the task waits for it; a backup takes the data elsewhere', async () => {
    const m1 = (...args: readonly string[]): Promise<string> => lab.mustDocker('m1', ...args);
    const constraint = 'node.hostname==w1';
    await m1(
      ...['service', 'create', '-d', '--name', 'db', '--constraint', constraint, ...stopFast],
      ...['--mount', 'type=volume,source=data,target=/d'],
      ...['busybox', 'sh', '-c', 'date >>/d/starts; sleep 100000'],
    );
    await lab.awaitRunning('m1', 'db', 1, deadlineMs);
    await waitFor('reported', deadlineMs, async () => {
      const { stdout } = await lab.shoal('m1', 'volume', 'ls', '--filter', 'node=w1');
      return /local +data +w1/.test(stdout);
    });
    await m1('service', 'update', '-d', '--constraint-rm', constraint, 'db');
    await m1('node', 'update', '--availability', 'drain', 'w1');
    await waitFor('a reason', deadlineMs, async () => {
      const tasks = await lab.tasks('m1', 'db');
      return tasks.some(({ Status }) =>
        Status.Err?.includes('volume "data" is on node w1, which is drained'),
      );
    });
    await m1('node', 'update', '--availability', 'active', 'w1');
    await lab.awaitRunning('m1', 'db', 1, deadlineMs);
    const read = ['busybox', 'cat', '/d/starts'];
    const starts = await w1('run', '--rm', '-v', 'data:/d', ...read);
    assert.ok(starts.split('\n').length > 2, starts);

    const file = join(lab.directory, 'data.tar');
    const saved = await lab.shoal('m1', 'volume', 'backup', '-o', file, 'data');
    assert.equal(saved.code, 0, saved.stderr);
    const forced = await lab.shoal(
      'm1',
      ...`volume restore -f --node w1 -i ${file} data`.split(' '),
    );
    assert.match(forced.stderr, /are running with volume data.*add --yes/s);
    const restore = ['volume', 'restore', '--node', 'm3', '-i', file, 'copy'];
    const restored = await lab.shoal('m2', ...restore);
    assert.equal(restored.code, 0, restored.stderr);
    const copy = await lab.mustDocker('m3', 'run', '--rm', '-v', 'copy:/d', ...read);
    assert.equal(copy, starts);
    assert.match((await lab.shoal('m2', ...restore)).stderr, /replaces all its files.*add --yes/s);
    assert.equal((await lab.shoal('m2', ...restore, '--force')).code, 0);
    assert.equal(await lab.mustShoal('m1', 'volume inspect -f {{.Hostname}} copy'), 'm3\n');
    assert.match((await lab.shoal('m1', 'volume', 'rm', 'copy')).stderr, /add --node m3/);
    await m1('service', 'rm', 'db');
    await waitFor('removed', deadlineMs, () => w1('volume', 'rm', 'data'));
    await lab.mustDocker('m3', 'volume', 'rm', 'copy');
  });

  test(
    'a damaged record and a scale to 0 → the data is found; the volume removed → a note',
    long,
    async () => {
      const m1 = (...args: readonly string[]): Promise<string> => lab.mustDocker('m1', ...args);
      const constraint = 'node.hostname==w1';
      const scale = async (replicas: number): Promise<void> => {
        await m1('service', 'scale', '-d', `kept=${replicas}`);
        if (replicas > 0) await lab.awaitRunning('m1', 'kept', replicas, deadlineMs);
        else
          await waitFor(
            'no task',
            deadlineMs,
            async () => (await lab.tasks('m1', 'kept')).length === 0,
          );
      };
      await m1(
        ...['service', 'create', '-d', '--name', 'kept', '--constraint', constraint, ...stopFast],
        ...['--mount', 'type=volume,source=rows,target=/d'],
        ...['busybox', 'sh', '-c', 'echo row >>/d/rows; sleep 100000'],
      );
      const folder = join(lab.path('w1', 'data'), 'volumes', 'rows');
      const hasRows = (count: number): Promise<unknown> =>
        waitFor(
          `${count} rows`,
          deadlineMs,
          async () =>
            (await readFile(join(folder, '_data/rows'), 'utf8')) === 'row\n'.repeat(count),
        );
      await hasRows(1);
      await scale(0);
      await m1('service', 'update', '-d', '--constraint-rm', constraint, 'kept');
      await writeFile(join(folder, 'volume.json'), '');
      assert.match(await w1('volume', 'inspect', 'rows'), /volume rows is damaged/);
      assert.match(await w1('info', '--format', '{{.Warnings}}'), /volume rows is damaged/);
      await scale(1);
      await hasRows(2);

      await scale(0);
      await waitFor('removed', deadlineMs, () => w1('volume', 'rm', 'rows'));
      await scale(1);
      const note = /starts with an empty volume "rows": its data was removed from node w1/;
      assert.match(await m1('service', 'ps', '--no-trunc', 'kept'), note);
      // The client rounds `--until` down to a second.
      await waitFor('the event', deadlineMs, async () =>
        note.test(await m1('events', '--since', '10m', '--until', '0s', '-f', 'event=reset')),
      );
      await m1('service', 'rm', 'kept');
    },
  );
}
