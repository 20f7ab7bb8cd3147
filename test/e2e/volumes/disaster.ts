/** The lab is removed, and the commands of docs/guides/disaster.md bring its swarm back. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { mustRun } from '../support/command.ts';
import { long } from '../support/long.ts';
import { mustType, scriptsOf } from '../support/manual.ts';
import { ledger, saved, token } from './backups.ts';
import { outside, s3Url, VolumesLab } from './lab.ts';
import { assertHasRows, checkQuery } from './ledger.ts';

const [restore, joinToken, recover, removeNodes, plainRestic] = scriptsOf('disaster.md').map(
  (script) => script.replaceAll('s3:https://s3.example.com/backups', s3Url),
);

export function disasterTests(): void {
  const lab = new VolumesLab();
  const shell = (host: string, script: string | undefined): Promise<string> => {
    assert.ok(script, 'the page has the commands');
    return mustType(lab, host, `cd '${outside}'\n${script}`);
  };

  before(async () => {
    await lab.up('--managers', '1', '--workers', '1', '--bare');
    await lab.startS3();
    await lab.loadBusybox(['m1', 'w1']);
    await lab.awaitS3();
  });
  after(() => lab.down());

  test('restic alone restores the volume', long, async () => {
    await shell('w1', `set -a; . ./s3.env; RESTIC_CACHE_DIR=cache\n${plainRestic}`);
    const file = join(outside, 'restored/_data/ledger.db');
    assertHasRows(await mustRun('sqlite3', [file, checkQuery]), saved.rows);
  });

  test('the page brings back the services, their secrets, a built image and a volume', async () => {
    await shell('m1', restore);
    const command = /\w+ swarm join --token .*/.exec(await shell('m1', joinToken))?.[0];
    await shell('w1', command);
    await shell('m1', recover);
    assert.match(await shell('m1', removeNodes), / db +replicated +1\/1 /);
    assert.equal((await lab.nodes('m1')).length, 2);
    ledger.lab = lab;
    const host = await ledger.writesOn('m1', 'w1');
    await ledger.assertWhole(host, saved.rows);
    assert.equal(await ledger.exec(host, 'cat', '/run/secrets/token'), token);
    await ledger.exec(host, 'ls', '/data/last');
    await lab.awaitRunning('m1', 'built_web', 1);
    const read = 'service exec built_web -- cat /run/secrets/late /mark';
    assert.match(await lab.mustShoal('m1', read), /^secondFROM busybox/);
    await lab.mustShoal('m1', `stack deploy -c ${outside}/built/compose.yml built`);
    // The former swarm may have ended during its retention, which locks the target.
    const unlock = `restic --no-cache -r ${s3Url} -p password.txt unlock --remove-all`;
    await shell('m1', `set -a; . ./s3.env; ${unlock}`);
    await lab.mustShoal('m1', 'backup run db');
  });
}
