import assert from 'node:assert/strict';
import { test } from 'node:test';
import { remoteOf } from './remote.ts';

test('remoteOf: a token and a certificate, with any line end or none between them → both', () => {
  const pem = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----';
  for (const end of ['\n', '\r\n', '']) {
    const { username, token, certificates } = remoteOf('https://git.test/a', `ada:t0${end}${pem}`);
    assert.deepEqual([username, token, certificates], ['ada', 't0', pem]);
  }
});
