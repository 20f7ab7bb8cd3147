import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readOnlyAdvice } from './read-only-advice.ts';

test('readOnlyAdvice: a program cannot change a carried path → names it; another failure → none', () => {
  const labels = { 'shoal.files': '/etc/a.conf=ro.a,/app.json=ro.app.json' };
  for (const line of ['chown: /app.json: Read-only file system', 'app.json: read-only file system'])
    assert.match(readOnlyAdvice(labels, ['starting', line]) ?? '', /at \/app.json .* with rw/);
  for (const line of ['/tmp/x: Read-only file system', '/app.json: syntax error'])
    assert.equal(readOnlyAdvice(labels, [line]), undefined);
});
