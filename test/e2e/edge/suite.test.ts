/** Routes, certificates and releases with real HAProxy and pebble, in one lab. */

import { after, before, describe } from 'node:test';
import { skipWithoutClients } from '../../support/current-clients.ts';
import { long } from '../support/long.ts';
import { accessLogTests } from './access-logs.ts';
import { certificateTests } from './certificates.ts';
import { consentTests } from './consent.ts';
import { floatingTests } from './floating.ts';
import { holdTests } from './holds.ts';
import { lab } from './lab.ts';
import { optionTests } from './options.ts';
import { problemTests } from './problems.ts';
import { releaseTests } from './releases.ts';
import { routeTests } from './routes.ts';
import { traefikTests } from './traefik.ts';
import { upstreamTests } from './upstreams.ts';

describe('three managers and a worker', () => {
  before(() => lab.start());
  after(() => lab.down());

  describe('routes', routeTests);
  describe('holds', holdTests);
  describe('services behind a route', upstreamTests);
  describe('access logs', accessLogTests);
  describe('problems', long, problemTests);
  describe('a floating address', floatingTests);
  describe('releases', releaseTests);
  describe('options', optionTests);
  describe('deployments that do harm', consentTests);
  describe('from Traefik to routes', { skip: skipWithoutClients, ...long }, traefikTests);
  // Last, because it kills the managers.
  describe('certificates', certificateTests);
});
