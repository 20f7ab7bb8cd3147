import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shoal } from '../testing/shoal.ts';

const restore = (line: string, options = {}) =>
  shoal(`cluster restore ${line}`.split(' '), options);

test('cluster restore --from-target: → sends the password, and says how old the state is', async () => {
  const Time = '2025-12-31T22:00:00Z';
  const body = {
    NodeID: 'n1',
    ClusterID: 'c1',
    BackupID: '1a2b3c4d5e',
    Time,
    Warnings: ['locked'],
    NextSteps: ['Bring the volumes back: shoal volume recover --all'],
  };
  const answers = { 'POST /shoal/v1/cluster/restore': { body } };
  const line = '--from-target /mnt --password-file - --at 1h';
  const { out, err, seen } = await restore(line, { answers, input: Buffer.from('secret\r\n') });
  const sent = { URL: '/mnt', Password: btoa('secret\r\n'), At: '2025-12-31T23:00:00.000Z' };
  assert.deepEqual(seen.find(({ request }) => request.startsWith('POST'))?.body, sent);
  assert.match(out, /^Backup 1a2b3c4d of cluster c1 is from .*, 2 hours ago.\nSwarm restored/);
  assert.match(err, /^warning: locked\n.*volume recover --all/s);
});

test('cluster restore --from-target: flags that do not fit together → refused', async () => {
  const cases = {
    '--from-target /mnt': /needs --password-file/,
    'file --from-target /mnt': /give either/,
    'file --at 1h': /need --from-target/,
    '--from-target /mnt --password-file - --secret-file -': /only one of/,
  };
  for (const [line, message] of Object.entries(cases))
    assert.match((await restore(line)).err, message);
});
