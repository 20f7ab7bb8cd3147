import assert from 'node:assert/strict';
import { test } from 'node:test';
import { adviceFor, remoteOf, transportOf } from './remote.ts';

test('remoteOf: a token and a certificate, with any line end or none between them → both', () => {
  const pem = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----';
  for (const end of ['\n', '\r\n', '']) {
    const { username, token, certificates } = remoteOf('https://git.test/a', `ada:t0${end}${pem}`);
    assert.deepEqual([username, token, certificates], ['ada', 't0', pem]);
  }
});

const key = '-----BEGIN RSA PRIVATE KEY-----\nAAAA\n-----END RSA PRIVATE KEY-----';
const hosts = 'git.test ssh-ed25519 AAAAC3Nz';

test('URLs: as forges offer them → accepted; with a token → refused', () => {
  const urls = [
    'https://org@git.test/org/A%20(b)/_git/c',
    'https://git.test/@a',
    'git@git.test:a@b',
    'https://git.test/a%20b',
    'git@git.test:v3/a%20b/c',
    'ssh://git@[::1]:22/a',
  ];
  assert.deepEqual(urls.filter(transportOf), urls);
  for (const user of ['a:b', 'a%0Ab', `glpat-${'a'.repeat(20)}`, 'f'.repeat(40)]) {
    assert.throws(() => transportOf(`https://${user}@git.test/a`), /with --git-secret/);
  }
});

test('remoteOf: the forms of a token → the login that the forge wants', () => {
  for (const [server, secret, login] of [
    ['git.test', 'export GIT_TOKEN="t0"', 'x-access-token t0'],
    ['git.test', 'AB=CD==', 'x-access-token AB=CD=='],
    ['git.test:8443', 'https://a%40b:t%2f0@git.test%3a8443', 'a@b t/0'],
    ['ann@git.test', 't0', 'ann t0'],
    ['ann@bitbucket.org', 'ATCTT0=A', 'x-token-auth ATCTT0=A'],
    ['ann@bitbucket.org', 'ATATT0', 'ann ATATT0'],
  ] as const) {
    const { username, token } = remoteOf(`https://${server}/a`, secret);
    assert.equal(`${username} ${token}`, login);
  }
  for (const secret of ['https://a:b@other.test', 'https://a:b%0Ac@git.test', 'GIT_TOKEN=']) {
    assert.throws(() => remoteOf('https://git.test/a', secret), /--git-secret/);
  }
});

test('remoteOf: a key without its line end → read; one half alone → names the other', () => {
  const url = 'git@git.test:a';
  for (const between of ['', '# git.test:22 SSH-2.0\n']) {
    assert.deepEqual(remoteOf(url, key + between + hosts), remoteOf(url, `${key}\n${hosts}`));
  }
  assert.throws(() => remoteOf(url, key), /lines are missing/);
  assert.throws(() => remoteOf(url, hosts), /key is missing/);
});

test('adviceFor: a port in the short form, a refused token → the form to write', () => {
  assert.match(adviceFor(remoteOf('git@h:2222/a', key + hosts)), /ssh:\/\/git@h:2222\/a/);
  assert.doesNotMatch(adviceFor(remoteOf('ssh://git@h:2222/a', key + hosts)), /port/);
  assert.match(adviceFor(remoteOf('https://h/a', 't0')), /USER:TOKEN/);
});
