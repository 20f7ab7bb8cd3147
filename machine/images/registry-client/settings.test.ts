import assert from 'node:assert/strict';
import { test } from 'node:test';
import { registrySettings } from './settings.ts';

test('registry settings: a mirror with a login → refused without the password', () => {
  assert.throws(() => registrySettings({ mirrors: ['https://ann:secret@mirror.test'] }), {
    code: 'invalid_argument',
    message: /^registry mirror "https:\/\/xxxxx:xxxxx@mirror\.test" is not usable/,
  });
});
