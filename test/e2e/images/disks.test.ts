/** Hosts with small disks of their own: a power cut, and a disk above the prune threshold. */

import { after, before, describe } from 'node:test';
import { registryFlags } from '../support/lab.ts';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { autoPrune } from './auto-prune.ts';
import { powerCuts } from './power-cuts.ts';

describe('a manager and a worker with disks of their own', () => {
  before(async () => {
    lab.environment.SHOALD_ARGS = registryFlags;
    await lab.up('--managers', '1', '--workers', '1', '--disk', '256M');
    await Promise.all([lab.loadImages(['m1']), lab.registry('up')]);
  });
  after(() => lab.down());

  describe('power cuts', long, powerCuts);
  describe('automatic prune', autoPrune);
});
