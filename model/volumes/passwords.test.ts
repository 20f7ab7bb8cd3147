import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isMasked, withMaskedMounts, withoutPasswords } from './passwords.ts';

test('options of shares and plugins → only their passwords are hidden', () => {
  for (const [name, value, expected] of [
    ['o', 'addr=nas,password=a=b,vers=3', 'addr=nas,password=***,vers=3'],
    ['o', 'pass=a,,b,password2="c,d",ro', 'pass=***,password2=***,ro'],
    ['o', 'username=ann%hunter2,secret=AQD==', 'username=ann%***,secret=***'],
    [
      'o',
      'credentials=/etc/smb,secretfile=/k,password=',
      'credentials=/etc/smb,secretfile=/k,password=',
    ],
    ['device', '//ann:p@ss@nas/share', '//ann:***@nas/share'],
    ['device', 'nas:/export/a@b', 'nas:/export/a@b'],
    ['sftp-pass', 'hunter2', '***'],
    ['azureblob-key', 'AQD==', '***'],
    ['sftp-key-pem', 'AQD==', '***'],
    ['sftp-key-file', '/root/key', '/root/key'],
    ['s3-secret_access_key', 'a,b=c', '***'],
  ] as const) {
    const masked = withoutPasswords({ [name]: value });
    assert.deepEqual(masked, { [name]: expected });
    assert.equal(isMasked(masked), value !== expected, value);
    assert.equal(isMasked({ [name]: value }), false, value);
  }
});

test('JSON with mounts: any password and any other text → only the password changes', async () => {
  const texts = fc.array(fc.constantFrom('"', '\\', '{', '}', 'a', ',"DriverConfig":{'));
  const check = fc.property(texts, (parts) => {
    const text = parts.join('');
    const jsonWith = (password: string): string =>
      JSON.stringify([text, { DriverConfig: { Name: text, Options: { password, type: text } } }]);
    assert.equal(withMaskedMounts(jsonWith(`x${text}`)), jsonWith('***'));
  });
  await fc.assert(check, { seed: 1, numRuns: 50 });
});
