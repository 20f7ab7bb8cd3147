/** Files that a task writes to a `VOLUME` of its image: the question, the copy and the way back. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait.ts';
import { deadlineMs, lab, outside } from './lab.ts';

const image = 'queue:1';
const onW1 =
  '--constraint node.hostname==w1 --stop-grace-period 0s --update-monitor 100ms --restart-delay 0s';

async function inTask(script: string): Promise<string> {
  const id = await waitFor('one task runs', deadlineMs, async () => {
    const ids = (await lab.mustDocker('w1', 'ps', '-qf', 'name=queue.')).trim().split('\n');
    return ids.length === 1 && ids[0] !== '' && ids[0];
  });
  return (await lab.mustDocker('w1', 'exec', id, 'sh', '-c', script)).trim();
}

async function copies(): Promise<string[]> {
  const names = await lab.mustDocker(
    'w1',
    'volume',
    'ls',
    '-qf',
    'label=shoal.set-aside=discarded',
  );
  return names.split('\n').filter(Boolean);
}

const force = (...flags: readonly string[]) =>
  lab.shoal('m1', 'service', 'update', '--force', ...flags, 'queue');

export function anonymousVolumeTests(): void {
  before(async () => {
    const seed = 'mkdir -p /srv/data && echo seed >/srv/data/seed';
    await lab.mustDocker('w1', 'run', '--name', 'base', 'busybox', 'sh', '-c', seed);
    await lab.mustDocker('w1', 'commit', '-c', 'VOLUME /srv/data', 'base', image);
    await lab.mustDocker('w1', 'rm', 'base');
    await lab.mustDocker('w1', 'save', '-o', join(outside, 'queue.tar'), image);
    await lab.mustDocker('m1', 'load', '-qi', join(outside, 'queue.tar'));
  });
  after(async () => {
    await lab.docker('m1', 'service', 'rm', 'queue');
    await waitFor('the copies are removed', deadlineMs, async () => {
      for (const name of await copies()) await lab.mustDocker('w1', 'volume', 'rm', name);
      return (await lab.mustDocker('w1', 'ps', '-aqf', 'name=queue.')).trim() === '';
    });
  });

  test('a mount above the VOLUME of the image → refused without consent', async () => {
    const file = join(outside, 'above.yml');
    writeFileSync(
      file,
      `services: {db: {image: "${image}", volumes: ["db:/srv"]}}\nvolumes: {db: }`,
    );
    const { code, stderr } = await lab.shoal('m1', 'stack', 'deploy', '-c', file, 'above');
    assert.equal(code, 1);
    assert.match(
      stderr,
      /mounts volume above_db at \/srv, but its image declares VOLUME \/srv\/data/,
    );
  });

  test('a task writes to its VOLUME → restarts keep the files, and updates ask once and set them aside', async () => {
    await lab.mustShoal('m1', `service create --name queue ${onW1} ${image} sleep 1d`);
    await inTask('chown -R 70 /srv/data');
    assert.equal((await force()).code, 0);
    await inTask('echo job >/srv/data/jobs');
    const refused = await force();
    assert.equal(refused.code, 1);
    assert.match(refused.stderr, /has written files to the anonymous volume at \/srv\/data/);
    assert.equal(await inTask('cat /srv/data/jobs'), 'job');

    const hostname = await inTask('hostname');
    await lab.mustDocker('w1', 'kill', hostname);
    assert.equal(await inTask('echo $(cat /srv/data/jobs) $HOSTNAME'), `job ${hostname}`);
    assert.equal(await lab.mustDocker('w1', 'exec', hostname, 'cat', '/srv/data/jobs'), 'job\n');
    await lab.mustShoal('m1', 'service scale queue=0');
    await lab.mustShoal('m1', 'service scale queue=1');
    assert.equal(await inTask('echo $(cat /srv/data/jobs) $HOSTNAME'), `job ${hostname}`);

    // Docker's client cannot be asked.
    await lab.mustDocker('m1', 'service', 'update', '-d', '--force', 'queue');
    const copy = await waitFor(
      'a problem names the copy',
      deadlineMs,
      async () => /[0-9a-f]{64}/.exec((await lab.shoal('m1', 'status')).stdout)?.[0],
    );
    assert.deepEqual(await copies(), [copy]);
    assert.equal(await inTask('ls /srv/data'), 'seed');
    const archive = join(outside, 'old.tar');
    await lab.mustShoal('m1', `volume backup --node w1 -o ${archive} ${copy}`);
    assert.equal((await lab.mustExec('w1', 'tar', '-xOf', archive, './jobs')).trim(), 'job');

    await inTask('echo job >/srv/data/jobs');
    assert.equal((await force('--yes')).code, 0);
    await inTask('echo job >/srv/data/jobs');
    assert.equal((await force()).code, 0);
  });
}
