import assert from 'node:assert/strict';
import { it } from 'node:test';
import { type NodePaths, resolveNodePath } from './node-paths.ts';

const places: NodePaths = {
  apiSocket: '/run/shoal/docker.sock',
  volumes: '/var/lib/shoal/volumes',
  hasDockerVolumes: false,
};

it('Docker’s volumes → those of this node, unless an engine has its own here', () => {
  const cases = [
    ['/var/lib/docker/volumes', '/var/lib/shoal/volumes'],
    ['/var/lib/docker/volumes/', '/var/lib/shoal/volumes'],
    ['/var/lib/docker/volumes/db/_data', '/var/lib/shoal/volumes/db/_data'],
    ['/var/lib/docker/volumes-old', '/var/lib/docker/volumes-old'],
    ['/srv/data/', '/srv/data/'],
  ] as const;
  for (const [source, expected] of cases) {
    assert.equal(resolveNodePath(source, places), expected);
    assert.equal(resolveNodePath(source, { ...places, hasDockerVolumes: true }), source);
  }
});

it('Docker’s socket on a node without an API → the path itself', () => {
  const alone = { ...places, apiSocket: '' };
  assert.equal(resolveNodePath('//var/run/docker.sock', alone), '/var/run/docker.sock');
});
