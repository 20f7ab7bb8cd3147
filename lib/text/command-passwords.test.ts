import assert from 'node:assert/strict';
import { test } from 'node:test';
import { passwordsInCommand } from './command-passwords.ts';

test('passwords in a command: options, variables, URLs and headers → found, also in a script', () => {
  for (const command of [
    'redis-server --requirepass hunter2 --appendonly yes',
    'redis-server --masterauth "hunter2"',
    '/usr/bin/redis-cli -h db -a hunter2 ping | grep PONG',
    'mysqladmin ping -uroot -phunter2',
    'app --db.password=hunter2',
    'java -Dmail.password=hunter2 -jar app.jar',
    'PGPASSWORD=hunter2 psql -c "select 1"',
    'worker --broker=amqp://ann:hunter2@queue/',
    'curl -fu x -u ann:hunter2 localhost',
    "curl -H 'Authorization: Bearer hunter2' localhost",
    `sh -c 'redis-cli -a "hunter2" ping'`,
  ]) {
    for (const words of [[command], ['sh', '-c', command]])
      assert.deepEqual([...new Set(passwordsInCommand(words))], ['hunter2'], command);
  }
  assert.deepEqual(passwordsInCommand(['--requirepass', 'two words']), ['two words']);
  assert.deepEqual(passwordsInCommand(['--password=two words']).slice(0, 1), ['two words']);
});

test('passwords in a command: references, paths, switches and other options → none', () => {
  for (const command of [
    'redis-cli -a "$REDIS_PASSWORD" ping',
    'redis-cli -a "$(cat /run/secrets/redis)" ping',
    'app --token /run/secrets/token --password --verbose',
    'mysqld --key-buffer-size=128M --default-authentication-plugin=native',
    'app --no-password serve --bypass cache --password-file secret.txt',
    'rsync -a from/ to/ && mkdir -p data',
  ])
    assert.deepEqual(passwordsInCommand([command]), [], command);
});
