import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkPasswords } from './checks/passwords.ts';

test('plain variables that look like passwords → their names, and no value', () => {
  const harmless = ['PASSWORD_FILE=/run/secrets/a', 'RANDOM_ROOT_PASSWORD=1', 'TOKEN=', 'BYPASS=a'];
  const suspect = ['PGPASSWORD=hunter2', 'api_key=hunter2', 'URL=postgres://a:hunter2@db/a'];
  const environments = [
    { service: 'db', env: [...harmless, 'URL=http://db:80/a@b'] },
    { service: 'web', env: [...harmless, ...suspect] },
  ];
  const findings = checkPasswords({ environments });
  assert.equal(findings.length, 1);
  assert.match(findings[0]?.Text ?? '', /^service web .*: PGPASSWORD, api_key, URL\./);
  assert.doesNotMatch(JSON.stringify(findings), /hunter2/);
});
