import assert from 'node:assert/strict';
import { test } from 'node:test';
import { passwordsIn } from './password.ts';

test('passwords: by a word of the name, unless the name only describes one', () => {
  const names = 'PW DBPASS ADMIN_PASSWORD_PROD SECRET_KEY_BASE PASSPHRASE STRIPE_KEY REDIS_AUTH';
  for (const name of names.split(' ')) assert.deepEqual(passwordsIn(name, 'hunter2'), ['hunter2']);
  const others = 'PASSENGER_ENV KEYCLOAK_REALM AUTHOR HOST_AUTH_METHOD ACCESS_KEY_ID PASSWORD_FILE';
  for (const name of others.split(' ')) assert.deepEqual(passwordsIn(name, 'hunter2'), [], name);
});

test('passwords: in a URL or a connection string → only that part', () => {
  for (const value of [
    'postgres://u:hunter2@db/x',
    'jdbc:postgresql://db/x?user=u&password=hunter2&ssl=true',
    'host=db password=hunter2 user=u',
    'Server=db;Password=hunter2;User=u',
  ]) {
    assert.deepEqual(passwordsIn('DATABASE', value), ['hunter2']);
  }
});
