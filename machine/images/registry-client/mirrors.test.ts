import assert from 'node:assert/strict';
import { test } from 'node:test';
import { never, withCode } from '../../runtime/testing/runtime-suite.ts';
import { openRepository } from './mirrors.ts';
import { parseReference } from './reference.ts';
import { HttpFailure } from './transport/failure.ts';
import type { Fetch } from './transport/http.ts';

/** Opens `name`. Each host always answers with its status and its own name. */
function open(name: string, hosts: Readonly<Record<string, number>>, mirrors: readonly string[]) {
  const asked: string[] = [];
  const fetch: Fetch = async ({ url, headers }) => {
    const { host, protocol } = new URL(url);
    asked.push(`${protocol}//${host}${headers.authorization === undefined ? '' : ' with token'}`);
    const status = hosts[host];
    if (status === undefined) throw new HttpFailure(`${host} is not reachable`);
    const body = (async function* () {
      yield Buffer.from(host);
    })();
    return { status, headers: {}, body, cancel: () => {} };
  };
  const auth = { username: '', password: '', registryToken: 'mine' };
  const settings = { insecure: [], mirrors };
  return { asked, repository: openRepository(parseReference(name), auth, settings, { fetch }) };
}

const hub = 'registry-1.docker.io';
const mirrors = ['http://down.test', 'https://empty.test', 'https://full.test'];

test('mirrors: the first with the image → used; a mirror that is down → tried once', async () => {
  const hosts = { 'empty.test': 404, 'full.test': 200, [hub]: 200 };
  const { asked, repository } = open('busybox', hosts, mirrors);
  assert.equal(String((await repository.manifest('latest', never)).bytes), 'full.test');
  await repository.blob('sha256:1', 0, never);
  assert.deepEqual(asked, [
    ...['http://down.test', 'https://empty.test', 'https://full.test'],
    ...['https://empty.test', 'https://full.test'],
  ]);
});

test('mirrors: none has the image → Docker Hub, which alone gets the credentials', async () => {
  const { asked, repository } = open('busybox', { 'empty.test': 401, [hub]: 200 }, mirrors);
  assert.equal(String((await repository.manifest('latest', never)).bytes), hub);
  assert.equal(asked.at(-1), `https://${hub} with token`);
  assert.equal(asked.filter((host) => host.includes('token')).length, 1);
  const absent = open('busybox', { 'empty.test': 500, [hub]: 404 }, mirrors);
  await assert.rejects(absent.repository.manifest('latest', never), withCode('not_found'));
});

test('mirrors: image of another registry → mirrors not used', async () => {
  const { asked, repository } = open('reg.test/web', { 'reg.test': 200 }, mirrors);
  await repository.manifest('latest', never);
  assert.deepEqual(asked, ['https://reg.test with token']);
});
