import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dockerConfigOf, passwordsIn } from './registry-logins.ts';

const auth = btoa('ann:hunter:2');
const clean = JSON.stringify({ auths: { 'r.test:5000': { auth } } });

test('dockerConfigOf: lines or a config.json → only the logins', () => {
  for (const text of [
    '\ufeff# ours\r\nr.test:5000\tann:hunter:2 \r\n',
    `\ufeff{"credsStore": "a", "auths": {"b": {}, "r.test:5000": {"auth": "${auth}"}}}`,
    '{"auths": {"r.test:5000": {"username": "ann", "password": "hunter:2"}}}',
  ]) {
    assert.equal(dockerConfigOf(text), clean);
  }
  assert.deepEqual(passwordsIn(clean), [auth, 'hunter:2']);
});

test('dockerConfigOf: no usable login → the cause, without a quote', () => {
  for (const [text, cause] of [
    ['', /no login/],
    ['\nann:hunter2', /line 2/],
    ['r a:hunter2\nr b:c', /two logins/],
    ['{"auths": hunter2}', /not valid JSON/],
    ['{"auths": {"r": {"auth": "hunter2"}}}', /entry 1/],
    ['{"auths": {"r": {}}, "credsStore": "hunter2"}', /credential helper/],
  ] as const) {
    assert.throws(
      () => dockerConfigOf(text),
      ({ message }: Error) => cause.test(message) && !message.includes('hunter'),
    );
  }
});
