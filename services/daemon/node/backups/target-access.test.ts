import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#lib/random';
import { backupTargets } from '#model/backups/targets';
import {
  BackupTarget,
  BackupTargetSpec,
  Secret,
  SecretSpec,
  StoreSnapshot,
} from '#proto/gen/swarm';
import { type Access, withAccess } from './target-access.ts';

const spec = BackupTargetSpec.create({
  name: 'far',
  url: 's3:a',
  passwordSecret: 'key',
  secret: 's3',
});
const secrets = Object.entries({ key: 'word\n', s3: 'A=1' }).map(([name, text]) => {
  const annotations = { name, labels: {}, indices: [] };
  return Secret.create({
    id: name,
    spec: SecretSpec.create({ annotations, data: Buffer.from(text) }),
  });
});
const resources = [backupTargets.resourceOf('far', BackupTarget.create({ spec }))];

/** The URL of the target and the data of its secrets, and whether the user is told of a change. */
function after(change: Partial<Access>): unknown[] {
  const access = {
    url: 's3:a',
    password: Buffer.from('word\r\n'),
    credentials: Buffer.from('A=1'),
  };
  const before = StoreSnapshot.create({ secrets, resources });
  const moment = { nowMs: 0, random: seededRandom(1) };
  const { snapshot, notes } = withAccess(before, { ...access, ...change }, [], moment);
  assert.deepEqual(snapshot.secrets.slice(0, 2), secrets, 'services may use the former secrets');
  const [now] = snapshot.resources.map((one) => backupTargets.of(one).spec);
  const textOf = (name = ''): string =>
    `${snapshot.secrets.find((one) => one.spec?.annotations?.name === name)?.spec?.data ?? ''}`;
  return [now?.url, textOf(now?.passwordSecret), textOf(now?.secret), notes.length > 0];
}

test('target access: the same URL and password → the target stays as it was', () => {
  assert.deepEqual(after({}), ['s3:a', 'word\n', 'A=1', false]);
  assert.deepEqual(after({ credentials: Buffer.alloc(0) }), ['s3:a', 'word\n', 'A=1', false]);
});

test('target access: new keys, or another place → the target gets those of the command', () => {
  const keys = { password: Buffer.from('next'), credentials: Buffer.from('A=2') };
  assert.deepEqual(after(keys), ['s3:a', 'next', 'A=2', true]);
  assert.deepEqual(after({ url: '/mnt', credentials: Buffer.alloc(0) }), [
    '/mnt',
    'word\n',
    '',
    true,
  ]);
});
