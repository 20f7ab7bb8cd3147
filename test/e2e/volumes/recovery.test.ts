/** Recovery without a command, with real restic. Each one waits for two minutes first. */
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { StatusJson, SwarmProblemJson } from '#services/shared/api-types/status';
import { mustRun } from '../support/command.ts';
import { waitFor } from '../support/wait.ts';
import { deadlineMs, lab, outside, shared } from './lab.ts';
import { assertHasRows, checkQuery, Ledger } from './ledger.ts';

const ledger = new Ledger(lab, shared, 'db');
const target = join(outside, 'far');
const recoveryMs = 120_000 + 2 * deadlineMs;

async function problems(): Promise<readonly SwarmProblemJson[]> {
  return (await lab.get<StatusJson>('m1', '/shoal/v1/status?only=problems')).Problems;
}

function awaitProblem(pattern: RegExp, limitMs = deadlineMs): Promise<SwarmProblemJson> {
  return waitFor(`a problem with ${pattern}`, limitMs, async () => {
    const all = await problems();
    const found = all.find(({ Cause, Command }) => pattern.test(`${Cause} ${Command}`));
    return found ?? assert.fail(JSON.stringify(all));
  });
}

/** Returns the rows that the backup has. A scheduled one may be in the way. */
async function backUp(): Promise<string[]> {
  const rows = ledger.acknowledged();
  await waitFor('a backup', deadlineMs, () => lab.mustShoal('m1', 'backup run db'));
  return rows;
}

/** Checks the copy that the host has set aside, and removes it as the problem advises. */
async function settleOldCopy(host: string, rows: readonly string[]): Promise<void> {
  const { Command } = await awaitProblem(/shoal volume rm /);
  const file = lab.path(
    host,
    'data',
    'volumes',
    Command.split(' ').at(-1) ?? '',
    '_data/ledger.db',
  );
  assertHasRows(await mustRun('sqlite3', [file, checkQuery]), rows);
  assert.deepEqual(await ledger.containersOn(host), []);
  await lab.mustShoal('m1', Command.replace('shoal ', ''));
  await waitFor('the problems end', deadlineMs, async () => (await problems()).length === 0);
}

describe('a database with shoal.volumes.away=recover', () => {
  before(async () => {
    await lab.up('--managers', '1', '--workers', '2');
    await lab.loadBusybox(['w1', 'w2']);
    mkdirSync(target);
    writeFileSync(join(outside, 'key'), 'a long password');
    await lab.mustShoal('m1', `secret create key ${join(outside, 'key')}`);
    await lab.mustShoal('m1', `backup target create far --password-secret key --url ${target}`);
    const labels = ['away=recover', 'recover-after=2m', 'loss-max=48h', 'shared=/shared'];
    const flags = labels.map((label) => `--label=shoal.volumes.${label}`);
    await ledger.create(
      'w1',
      ['shoal.backup.schedule=0 3 * * *'],
      ...flags,
      '--constraint=node.role==worker',
    );
  });
  after(async () => {
    await lab.down();
    rmSync(outside, { recursive: true, force: true });
  });

  test('a killed daemon behind a firewall → it waits; then a power cut → it returns as forecast', async () => {
    const saved = await backUp();
    const forecast = await lab.mustShoal('m1', 'status --without w1');
    assert.match(forecast, /db +pauses +1 starts on w2; volume db is recovered after 2 minutes/);
    const chain = 'chain in { type filter hook input priority 0; tcp dport 2377 drop; }';
    await lab.mustExec('w1', 'nft', `table inet closed { ${chain}; }`);
    await lab.lab('kill', 'w1');
    await awaitProblem(/it is not recovered: the machine answers/);
    await lab.lab('power-off', 'w1');
    const written = ledger.acknowledged();
    await awaitProblem(/was recovered from its backup of .* only on w1/, recoveryMs);
    await ledger.assertWhole(await ledger.writesOn('w2'), saved);
    await lab.lab('power-on', 'w1');
    await settleOldCopy('w1', written);
  });

  test('a long partition → one task in the end, and the later writes are in the old copy', async () => {
    await backUp();
    await lab.lab('partition', 'w2');
    const count = ledger.acknowledged().length;
    await ledger.writesOn('w2');
    const later = ledger.acknowledged().slice(count);
    await awaitProblem(/was recovered from its backup of .* only on w2/, recoveryMs);
    await ledger.writesOn('w1');
    await lab.lab('heal');
    await settleOldCopy('w2', later);
  });
});
