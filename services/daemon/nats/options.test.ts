import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changedLimits, limitsOf } from './client/stream-config.ts';
import { natsOptionsOf } from './options.ts';
import { settingsOf } from './testing/fixtures.ts';

test('nats options: none → no archive', () => {
  assert.equal(
    natsOptionsOf(() => ''),
    undefined,
  );
});

test('nats options: several servers → default port and scheme, credentials apart', () => {
  const { servers } = settingsOf({ url: 'a, tls://ann:p%2Cw@[fd00::1]:5,nats://token@b/' });
  assert.deepEqual(servers.map(Object.values), [
    ['nats://a:4222', 'a', false, '', ''],
    ['tls://[fd00::1]:5', 'fd00::1', true, 'ann', 'p,w'],
    ['nats://b:4222', 'b', false, 'token', ''],
  ]);
});

test('nats options: limits → a named stream wins, and only given ones change a stream', () => {
  const settings = settingsOf({ url: 'a', 'max-age': 'audit=365d,1m', 'max-size': 'logs=0' });
  assert.equal(limitsOf(settings, 'audit').max_age, 365 * 86_400e9);
  const current = { max_age: 60e9, duplicate_window: 1, max_bytes: 5, num_replicas: 3 };
  assert.deepEqual(changedLimits(settings, 'stats', current), {});
  assert.deepEqual(changedLimits(settings, 'logs', { ...current, max_age: 0 }), {
    max_age: 60e9,
    duplicate_window: 60e9,
    max_bytes: -1,
  });
});

test('nats options: bad values → the option and the reason, never the password', () => {
  const cases: readonly (readonly [Record<string, string>, RegExp])[] = [
    [{ url: 'http://u:hunter2@a' }, /--nats-url: each server must be nats:/],
    [{ url: 'nats://u:hunter2@a:99999' }, /--nats-url: each server/],
    [{ url: 'a,' }, /--nats-url: each server/],
    [{ url: 'a:0' }, /--nats-url: each server/],
    [{ url: 'u:hunter2@a', creds: '/f' }, /has credentials too/],
    [{ url: '', creds: '/f' }, /--nats-creds: needs --nats-url/],
    [{ tlscert: '/f' }, /needs --nats-tlskey/],
    [{ exclude: 'log' }, /unknown stream "log": choose from events, /],
    [{ 'max-age': 'logs=week' }, /--nats-max-age: invalid duration/],
    [{ 'max-size': '100' }, /between 1m and/],
    [{ replicas: '6' }, /from 1 to 5/],
    [{ 'stats-interval': '0' }, /the minimum is 1s/],
  ];
  for (const [options, pattern] of cases) {
    assert.throws(
      () => settingsOf({ url: 'a', ...options }),
      ({ message }: Error) => pattern.test(message) && !message.includes('hunter2'),
    );
  }
});
