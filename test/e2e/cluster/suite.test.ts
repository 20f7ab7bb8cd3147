/** All tests that need three managers and a worker, in one lab. */

import { after, before, describe } from 'node:test';
import { builds } from '../build/builds.ts';
import { otherAddresses } from '../membership/address.ts';
import { networkConnect } from '../network/connect.ts';
import { dockerRun } from '../network/run.ts';
import { lab } from '../support/large-lab.ts';
import { long } from '../support/long.ts';
import { insideContainers } from './inside.ts';
import { limitsOfTrust } from './limits-of-trust.ts';
import { terminals } from './terminals.ts';
import { volumes } from './volumes.ts';

describe('three managers and a worker', () => {
  before(async () => {
    await lab.up('--managers', '3', '--workers', '1');
    await lab.loadImages(['m1', 'm2', 'm3', 'w1']);
  });
  after(() => lab.down());

  describe('docker network connect', networkConnect);
  describe('docker run', dockerRun);
  describe('terminals', terminals);
  describe('inside containers', insideContainers);
  describe('volumes', volumes);
  describe('builds', builds);
  describe('another address', long, otherAddresses);
  // Last, because it demotes a manager.
  describe('limits of trust', limitsOfTrust);
});
