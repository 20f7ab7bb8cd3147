/** All tests with the current docker client, Compose and buildx, in one lab. */

import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { skipWithoutClients } from '../../support/current-clients.ts';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { currentApi } from './api.ts';
import { buildxBuilds } from './builds.ts';
import { contexts } from './contexts.ts';
import { mustDocker } from './docker.ts';
import { dockerfiles } from './dockerfiles.ts';

describe('current clients', { skip: skipWithoutClients }, () => {
  before(async () => {
    await lab.up('--managers', '1', '--workers', '1');
    await lab.loadImages(['m1', 'w1']);
  });
  after(() => lab.down());

  it('docker version: a current client → agrees on an API version', async () => {
    const format = '{{.Client.APIVersion}} {{.Server.APIVersion}}';
    const versions = await mustDocker('m1', ['version', '--format', format]);
    const [client, server] = versions.trim().split(' ');
    assert.equal(client, server);
  });

  describe('the API of Docker 29', currentApi);
  describe('builds through buildx', buildxBuilds);
  describe('Dockerfiles', long, dockerfiles);
  describe('build contexts', long, contexts);
});
