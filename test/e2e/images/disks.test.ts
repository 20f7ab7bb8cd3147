/** Hosts with small disks of their own: a power cut, old builds, and a disk above the prune threshold. */

import { after, before, describe, test } from 'node:test';
import { registryFlags } from '../support/lab.ts';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { autoPrune } from './auto-prune.ts';
import { deployMany } from './deployed-builds.ts';
import { powerCuts } from './power-cuts.ts';

describe('a manager and a worker with disks of their own', () => {
  before(async () => {
    lab.environment.SHOALD_ARGS = registryFlags;
    await lab.up('--managers', '1', '--workers', '1', '--disk', '256M');
    await Promise.all([lab.loadImages(['m1']), lab.registry('up')]);
  });
  after(() => lab.down());

  describe('power cuts', long, powerCuts);
  test('seven deployments build → five keep their images, and a rollback goes no further', () =>
    deployMany(lab, 7, 1_000));
  describe('automatic prune', autoPrune);
});
