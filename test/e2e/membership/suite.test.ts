/** All tests that start without a swarm, in one lab. */

import { after, before, describe } from 'node:test';
import { dockerCommands } from '../commands/docker-commands.ts';
import { dataPathAddress } from '../network/data-path.ts';
import { hostNetworks } from '../network/host-networks.ts';
import { meshByIPv6 } from '../network/mesh6.ts';
import { bareLab } from '../support/bare-lab.ts';
import { registryFlags } from '../support/lab.ts';
import { long } from '../support/long.ts';
import { clones } from './clones.ts';
import { joining } from './joining.ts';
import { leaving } from './leaving.ts';
import { onlyManagerMoves } from './only-manager.ts';

describe('three hosts without a swarm', () => {
  before(async () => {
    bareLab.environment.SHOALD_ARGS = registryFlags;
    await bareLab.up('--managers', '1', '--workers', '2', '--bare');
    await bareLab.loadImages(['m1', 'w1', 'w2']);
  });
  after(() => bareLab.down());

  describe('the docker command', long, dockerCommands);
  describe('tokens', joining);
  describe('the networks of the machines', hostNetworks);
  describe('data path address', dataPathAddress);
  describe('mesh by IPv6', meshByIPv6);
  describe('leaving', leaving);
  describe('clones', clones);
  // Last, because the manager keeps another address.
  describe('the only manager with another address', onlyManagerMoves);
});
