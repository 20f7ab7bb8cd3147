/** A manager with PostgreSQL joins again by the commands of docs/guides/managers.md. */
import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { mustRun } from '../../support/command.ts';
import { Lab } from '../../support/lab.ts';
import { assertDefaultRuntimes } from '../../support/runtimes.ts';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs, password } from '../lab.ts';

const apps = join(import.meta.dirname, '..');
const page = readFileSync(join(apps, '../../../docs/guides/managers.md'), 'utf8');
const procedure = /## Joining again\n.*?```sh\n(.*?)```/s.exec(page)?.[1] ?? '';
const steps = [...procedure.matchAll(/^shoal (.*?) +# on (.*)$/gm)].map(([, line = '', where]) => ({
  line,
  host: where === 'the machine' ? 'm3' : 'm1',
}));

const lab = new Lab();

async function idOfMachine(): Promise<string> {
  return (await lab.mustDocker('m3', 'info', '--format', '{{.Swarm.NodeID}}')).trim();
}

/** Returns the warnings of the commands. */
async function follow(chosen: typeof steps, oldId: string, role: string): Promise<string> {
  const token = (await lab.mustShoal('m1', `swarm join-token --quiet ${role}`)).trim();
  let warnings = '';
  for (const { line, host } of chosen) {
    const words = line.replace('OLD_ID', oldId).replace('TOKEN', token);
    const { code, stderr } = await lab.shoal(
      host,
      ...words.replace('192.0.2.10', '10.77.0.11').split(' '),
    );
    assert.equal(code, 0, `${line}: ${stderr}`);
    warnings += stderr;
  }
  return warnings;
}

function sql(text: string): Promise<string> {
  return waitFor('the database answers on m3', deadlineMs, async () => {
    const id = (await lab.mustDocker('m3', 'ps', '--quiet', '--filter', 'name=db')).trim();
    return lab.mustDocker(
      'm3',
      'exec',
      id,
      'psql',
      '-qAt',
      '-h',
      '127.0.0.1',
      '-U',
      'postgres',
      '-c',
      text,
    );
  });
}

function awaitExplanation(pattern: RegExp): Promise<string> {
  return waitFor(`the explanation has ${pattern}`, deadlineMs, async () => {
    const { stdout } = await lab.shoal('m1', 'service', 'explain', 'db');
    assert.match(stdout, pattern);
    return stdout;
  });
}

async function assertNeverElsewhere(): Promise<void> {
  for (const host of ['m1', 'm2'])
    assert.equal(await lab.mustDocker(host, 'volume', 'ls', '-q'), '');
}

describe('the node of a database joins again', () => {
  before(async () => {
    const archive = await mustRun(join(apps, 'images/build.sh'), ['postgres'], {
      timeoutMs: 900_000,
    });
    await lab.up('--managers', '3', '--workers', '0');
    await lab.mustDocker('m3', 'load', '--input', archive.trim());
    await lab.mustShoal('m1', 'node update --label-add tier=db m3');
    const data = `--env POSTGRES_PASSWORD=${password} --mount src=db,dst=/var/lib/postgresql`;
    const place = '--constraint node.labels.tier==db --no-resolve-image';
    await lab.mustShoal('m1', `service create --detach --name db ${place} ${data} postgres:19`);
    await sql(`create table if not exists orders as select 'first' as item`);
    await lab.mustShoal('m1', 'node update --label-add tier=db m2');
  });
  after(() => assertDefaultRuntimes(lab).finally(() => lab.down()));

  test('its Raft log is lost → the page brings it back, with its label and its data', async () => {
    const oldId = await idOfMachine();
    await lab.lab('stop', 'm3');
    rmSync(lab.path('m3', 'data', 'swarm', 'raft'), { recursive: true });
    await lab.lab('start', 'm3');
    await waitFor('the advice', deadlineMs, async () =>
      /Raft log .* is missing/.test(await lab.mustDocker('m3', 'info', '-f', '{{.Swarm.Error}}')),
    );
    await follow(steps.slice(0, -1), oldId, 'manager');
    await awaitExplanation(/joined again/);
    assert.match(await lab.mustShoal('m3', 'volume prune --all --force'), /space: 0B/);
    assert.match(
      await follow(steps.slice(-1), oldId, 'manager'),
      /volume db on node m3 has data of service db/,
    );
    assert.equal(await sql('select * from orders'), 'first\n');
    await assertNeverElsewhere();
  });

  test('it is removed before it joins → the replica waits, and returns with the machine', async () => {
    const oldId = await idOfMachine();
    await lab.mustShoal('m1', 'service update --detach --constraint-rm node.labels.tier==db db');
    const isJoin = ({ line }: (typeof steps)[number]): boolean => line.startsWith('swarm join');
    const removal = steps.filter((step) => !isJoin(step));
    assert.match(await follow(removal, oldId, 'worker'), /waits until the machine joins again/);
    await awaitExplanation(/was removed from the swarm.*shoal volume abandon db/s);
    await follow(steps.filter(isJoin), oldId, 'worker');
    assert.equal(await sql('select * from orders'), 'first\n');
    await assertNeverElsewhere();
  });

  test('a worker, as after its certificate has expired → the page brings it back', async () => {
    await follow(steps, await idOfMachine(), 'worker');
    assert.equal(await sql('select * from orders'), 'first\n');
    await assertNeverElsewhere();
  });

  test('its volume is abandoned → it starts empty, and returns to its data on request', async () => {
    await lab.mustShoal(
      'm1',
      'service update --detach --yes --constraint-add node.hostname==m1 db',
    );
    await awaitExplanation(/shoal volume abandon db --from m3/);
    assert.match(
      await lab.mustShoal('m1', 'volume abandon db --from m3'),
      /db.1 may start without/,
    );
    await waitFor('the database runs on m1', deadlineMs, async () => {
      return (await lab.mustDocker('m1', 'ps', '--quiet', '--filter', 'name=db')) !== '';
    });
    await lab.awaitRunning('m1', 'db', 1, deadlineMs);
    assert.match(
      await lab.mustShoal('m1', 'service ps --no-trunc db'),
      /starts with an empty volume/,
    );
    await lab.mustShoal('m1', 'service update --detach --constraint-rm node.hostname==m1 db');
    await lab.mustShoal('m1', 'volume use db --node m3 --from m1');
    assert.equal(await sql('select * from orders'), 'first\n');
  });
});
