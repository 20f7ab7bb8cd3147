/** A worker whose disk is above the threshold removes only images that it can pull again. */
import assert from 'node:assert/strict';
import { statfsSync } from 'node:fs';
import { test } from 'node:test';
import { mustRun } from '../support/command.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';
import { markedArchive, publish } from './marked-image.ts';

const w1 = (...args: readonly string[]): Promise<string> => lab.mustDocker('w1', ...args);
const imageIds = async (): Promise<readonly string[]> =>
  (await w1('images', '-q', '--no-trunc')).trim().split('\n').sort();

export function autoPrune(): void {
  test('images of services, containers, loads and own tags stay → an unused one goes', async () => {
    // A build of an earlier test would go, too. It stays while its container is being removed.
    await waitFor('no image is left', 60_000, async () => {
      await w1('image', 'prune', '-af');
      return (await w1('images', '-qa')) === '';
    });
    // Images of the same age go in the order of their names, so the unused one is the last.
    const names = ['previous', 'current', 'contained', 'renamed', 'unused'];
    const images = await Promise.all(names.map(publish));
    const [previous = '', current = '', contained = '', renamed = '', unused = ''] = images;
    for (const image of images) await w1('pull', image);
    await w1('load', '-i', await markedArchive('own'));
    await w1('tag', renamed, 'mine');
    await w1('create', '--network', 'none', contained, 'true');
    await lab.mustDocker('m1', 'service', 'create', '-d', '--name', 's', '--replicas=0', previous);
    await lab.mustDocker('m1', 'service', 'update', '-d', '--image', current, 's');
    const id = (await w1('inspect', '-f', '{{.Id}}', unused)).trim();
    const before = await imageIds();
    // The first look at the disk is at the start, and no image has been used since then.
    await lab.lab('stop', 'w1');
    const { bavail, bsize } = statfsSync(lab.path('w1', 'data'));
    const fillerBytes = Math.floor(0.92 * bavail) * bsize;
    await mustRun('fallocate', ['-l', `${fillerBytes}`, lab.path('w1', 'data', 'filler')]);
    await lab.lab('start', 'w1');
    const filters = ['--filter', 'event=delete', '--filter', `image=${id}`];
    const event = await waitFor('the event', 60_000, async () => {
      const until = `${Date.now() / 1000}`;
      return (await w1('events', '--since', '1', '--until', until, ...filters)) || undefined;
    });
    assert.match(event, /unused:latest, reason=the disk is \d+% full, above --prune-threshold 85/);
    assert.deepEqual(
      await imageIds(),
      before.filter((each) => each !== id),
    );
  });
}
