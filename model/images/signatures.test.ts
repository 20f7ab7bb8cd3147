import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { plainPrefix, readRules } from '../settings/types/signatures.ts';
import { coverOf } from './signatures.ts';

function prefixFor(name: string, ...prefixes: readonly string[]): string | undefined {
  return coverOf(readRules(prefixes.map((prefix) => `${prefix}=key`).join(',')), name)?.prefix;
}

test('rules: any spelling of a prefix → covers every spelling of its repository', async () => {
  const hub = ['', 'docker.io/', 'index.docker.io/', 'Registry-1.Docker.IO:443/'];
  const groups = [
    hub.flatMap((host) => [`${host}nginx`, `${host}library/nginx`]),
    ['r.test/a/b', 'R.Test/a/b', 'r.test:443/a/b', 'r.test:80/a/b', 'r.test:0443/a/b'],
    ['r.test:5000/a', 'r.test:05000/a'],
  ];
  const pairs = groups.map((all) => fc.tuple(fc.constantFrom(...all), fc.constantFrom(...all)));
  const ends = fc.constantFrom('', ':1', `:1@sha256:${'a'.repeat(64)}`);
  const property = fc.property(fc.oneof(...pairs), ends, ([prefix, name], end) => {
    assert.notEqual(prefixFor(`${name}${end}`, prefix), undefined);
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('rules: a prefix → ends between segments, and the longest decides', () => {
  assert.equal(prefixFor('r.test/shopping/web', 'r.test/shop'), undefined);
  assert.equal(prefixFor('r.test:5000/shop', 'r.test'), undefined);
  assert.equal(prefixFor('r.test.example/shop', 'r.test'), undefined);
  assert.equal(prefixFor('r.test/shop/web', 'r.test', 'r.test/shop/'), 'r.test/shop');
  assert.equal(prefixFor('team/web', 'team'), 'docker.io/team');
  assert.equal(prefixFor('nginx', 'docker.io/library', 'nginx'), 'docker.io/nginx');
});

test('rules: a prefix with a tag, a scheme or a star → invalid', () => {
  for (const text of ['', 'nginx:alpine', 'r.test/a:1', 'https://r.test', 'r.test/*', 'r.test/A']) {
    assert.equal(plainPrefix(text), undefined, text);
  }
});
