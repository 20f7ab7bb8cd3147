/** The images and the build cache of a hundred deployments need ten times as much as the disks have. */
import { after, before, test } from 'node:test';
import { lab } from '../support/small-lab.ts';
import { deployMany } from './deployed-builds.ts';

before(async () => {
  await lab.up('--managers', '1', '--workers', '1', '--disk', '400M');
  await lab.loadImages(['m1']);
});
after(() => lab.down());

test('100 deployments change 10 MB each, on disks of 400 MB → all succeed, and so does a rollback', () =>
  deployMany(lab, 100, 10_000_000));
