/** Moves, backups and recoveries of a database under writes, with real rsync, restic and S3. */
import { rmSync } from 'node:fs';
import { after, before, describe } from 'node:test';
import { skipWithoutStorageTools as skip } from '../../support/storage-tools.ts';
import { anonymousVolumeTests } from './anonymous.ts';
import { backupTests } from './backups.ts';
import { carriedPathTests } from './carried-paths.ts';
import { copyTests } from './copies.ts';
import { disasterTests } from './disaster.ts';
import { folderTests } from './folders.ts';
import { lab, outside } from './lab.ts';
import { moveTests } from './moves.ts';

after(() => rmSync(outside, { recursive: true, force: true }));

describe('three managers, and two workers with small disks', () => {
  before(async () => {
    await lab.up('--managers', '3', '--workers', '2', '--disk', 'w1=1G', '--disk', 'w2=1G');
    await lab.loadBusybox(['w1', 'w2']);
  });
  after(() => lab.down());

  describe('moves', moveTests);
  describe('folders', folderTests);
  describe('anonymous volumes', anonymousVolumeTests);
  describe('carried paths', carriedPathTests);
  describe('copies', { skip }, copyTests);
  describe('backups', { skip }, backupTests);
});

describe('new machines', { skip }, disasterTests);
