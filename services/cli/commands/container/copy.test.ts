import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { shoal } from '../../testing/shoal.ts';
import { packLocal } from './copy-local.ts';

test('cp and build: a machine without tar → the files go both ways', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-cp-'));
  const { PATH } = process.env;
  process.env.PATH = folder;
  t.after(() => {
    process.env.PATH = PATH;
    rmSync(folder, { recursive: true });
  });
  const site = join(folder, 'site');
  mkdirSync(site);
  writeFileSync(join(site, 'Dockerfile'), 'FROM scratch');
  writeFileSync(join(site, 'page'), 'welcome');
  const stat = Buffer.from(JSON.stringify({ mode: 2 ** 31 })).toString('base64');
  const answers = {
    'HEAD /containers/web/archive': { headers: { 'x-docker-container-path-stat': stat } },
    'GET /containers/web/archive': { body: await buffer(packLocal(site, '.', true, false)) },
    'PUT /containers/web/archive': {},
    'POST /build': { body: { aux: { ID: 'sha256:1' } } },
  };
  const env = { DOCKER_CONFIG: folder };
  for (const words of [`cp ${site} web:/srv`, `cp ${site}/page web:/srv`, `build ${site}`]) {
    const { code, err, seen } = await shoal(words.split(' '), { answers, env });
    assert.equal(code, 0, err);
    assert.match(String(seen.at(-1)?.body), /page\0.*welcome\0/s);
  }
  const back = await shoal(['cp', 'web:/srv', join(folder, 'back')], { answers });
  assert.equal(back.code, 0, back.err);
  assert.equal(readFileSync(join(folder, 'back', 'page'), 'utf8'), 'welcome');
});

test('cp --keep-newer: a daemon that would ignore it → nothing is sent', async () => {
  const stat = Buffer.from(JSON.stringify({ mode: 2 ** 31 })).toString('base64');
  const answers = {
    'HEAD /containers/web/archive': { headers: { 'x-docker-container-path-stat': stat } },
  };
  const words = ['cp', '--keep-newer', import.meta.filename, 'web:/srv'];
  const { code, err, seen } = await shoal(words, { answers });
  assert.equal(code, 1);
  assert.match(err, /--keep-newer needs a daemon of Shoal/);
  assert.doesNotMatch(JSON.stringify(seen), /PUT/);
});

test('cp --keep-newer: out of a container → refused', async () => {
  const { code, err } = await shoal(['cp', '--keep-newer', 'web:/srv', '-'], { answers: {} });
  assert.equal(code, 1);
  assert.match(err, /only copies into a container/);
});
