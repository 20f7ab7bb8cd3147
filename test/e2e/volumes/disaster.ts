/** The lab is removed, and the commands of docs/guides/disaster.md bring its swarm back. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { recordPackage, root, shoalWithSsh, version } from '../apps/stand-ins/upkeep.ts';
import { mustRun } from '../support/command.ts';
import { long } from '../support/long.ts';
import { mustType, scriptsOf } from '../support/manual.ts';
import { ledger, saved, token } from './backups.ts';
import { outside, s3Url, VolumesLab } from './lab.ts';
import { assertHasRows, checkQuery } from './ledger.ts';

function scripts(heading: string): string[] {
  const all = scriptsOf('disaster.md', heading);
  return all.map((script) => script.replaceAll('s3:https://s3.example.com/backups', s3Url));
}

export function disasterTests(): void {
  const lab = new VolumesLab();
  const shell = (host: string, script: string | undefined): Promise<string> => {
    assert.ok(script, 'the page has the commands');
    return mustType(lab, host, `cd '${outside}'\n${script}`);
  };
  const [rehearse, startOver] = scripts('Rehearse');

  async function assertIsBack(): Promise<string> {
    ledger.lab = lab;
    const host = await ledger.writesOn('m1', 'w1');
    await ledger.assertWhole(host, saved.rows);
    assert.equal(await ledger.exec(host, 'cat', '/run/secrets/token'), token);
    await ledger.exec(host, 'ls', '/data/last');
    const read = 'service exec built_web -- cat /run/secrets/late /mark';
    assert.match(await lab.mustShoal('m1', read), /^secondFROM busybox/);
    return host;
  }

  /** Whether a task can connect to the S3 server on the switch. */
  async function reachesOutside(): Promise<boolean> {
    const { hostname, port } = new URL(s3Url.replace('s3:', ''));
    const connect = `service exec built_web -- nc -w 5 ${hostname} ${port} -e true`;
    return (await lab.shoal('m1', ...connect.split(' '))).code === 0;
  }

  before(async () => {
    await lab.up('--managers', '1', '--workers', '1', '--bare');
    await lab.startS3();
    await lab.loadBusybox(['m1', 'w1']);
    await lab.awaitS3();
  });
  after(() => lab.down());

  test('restic alone restores the volume', long, async () => {
    await shell('w1', `set -a; . ./s3.env; RESTIC_CACHE_DIR=cache\n${scripts('Without Shoal')[0]}`);
    const file = join(outside, 'restored/_data/ledger.db');
    assertHasRows(await mustRun('sqlite3', [file, checkQuery]), saved.rows);
  });

  test('a rehearsal → the services run with their data, and reach nothing outside', async () => {
    assert.match(await shell('m1', rehearse), /All services run/);
    await assertIsBack();
    assert.equal(await reachesOutside(), false);
    const outward = ['backup run db', 'swarm update --edge-address 10.77.0.150', 'volume create x'];
    for (const line of outward)
      assert.match((await lab.shoal('m1', ...line.split(' '))).stderr, /is a rehearsal/);
    await shell('m1', startOver);
  });

  test('one command → the same, with a machine that has joined through ssh', async () => {
    const [dryRun] = scripts('Rebuild');
    assert.match(await shell('m1', dryRun), /^ {2}db of w2: backup \w+, .* old$/m);
    recordPackage(lab, 'w1', root, version);
    const files = `--password-file ${outside}/password.txt --secret-file ${outside}/s3.env`;
    const line = `cluster restore --from-target ${s3Url} ${files} --replace w2=ssh://root@10.77.0.21`;
    const { code, stdout } = await shoalWithSsh(lab, 'm1', line);
    assert.equal(code, 0, stdout);
    assert.equal((await lab.nodes('m1')).length, 2);
    assert.equal(await assertIsBack(), 'w1');
    assert.equal(await reachesOutside(), true);
    await lab.mustShoal('m1', `stack deploy -c ${outside}/built/compose.yml built`);
    // The former swarm may have ended during its retention, which locks the target.
    const unlock = `restic --no-cache -r ${s3Url} -p password.txt unlock --remove-all`;
    await shell('m1', `set -a; . ./s3.env; ${unlock}`);
    await lab.mustShoal('m1', 'backup run db');
  });

  test(
    'the steps one by one → the services, their secrets, an image and a volume',
    long,
    async () => {
      const [restore, joinToken, recover, removeNodes] = scripts('Step by step');
      for (const host of ['w1', 'm1']) await shell(host, startOver);
      await shell('m1', restore);
      await shell('w1', /\w+ swarm join --token .*/.exec(await shell('m1', joinToken))?.[0]);
      await shell('m1', recover);
      assert.match(await shell('m1', removeNodes), / db +replicated +1\/1 /);
      await lab.awaitRunning('m1', 'built_web', 1);
      await assertIsBack();
    },
  );
}
