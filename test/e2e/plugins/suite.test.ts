/** Volume plugins with a real rclone, in one lab. */
import { dirname } from 'node:path';
import { after, before, describe } from 'node:test';
import { ignoreRejection } from '#lib/signal';
import { skipWithoutStorageTools, storageToolPath } from '../../support/storage-tools.ts';
import { registryFlags } from '../support/lab.ts';
import { lab } from '../support/small-lab.ts';
import { managedPluginTests, publishPlugin } from './managed.ts';
import { socketTests } from './socket.ts';

describe('a manager and a worker', { skip: skipWithoutStorageTools }, () => {
  let publishing: Promise<void>;
  before(async () => {
    // The image of the managed plugin is built from the rclone on the PATH.
    process.env.PATH = `${process.env.PATH}:${dirname(storageToolPath('rclone'))}`;
    lab.environment.SHOALD_ARGS = `${registryFlags} -H tcp://0.0.0.0:2376`;
    await lab.up('--managers', '1', '--workers', '1');
    await lab.loadImages(['m1', 'w1']);
    // The tests of sockets mostly wait, which leaves the processors to this.
    publishing = ignoreRejection(publishPlugin(lab));
  });
  after(() => lab.down());

  describe('a plugin with a socket', socketTests);
  managedPluginTests(lab, () => publishing);
});
