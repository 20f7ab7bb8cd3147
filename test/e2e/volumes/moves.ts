/** A volume moves between the workers under writes, also while their power and space fail. */

import assert from 'node:assert/strict';
import { rmSync, statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { mustRun, run } from '../support/command.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { deadlineMs, lab, shared } from './lab.ts';
import { Ledger } from './ledger.ts';

const ledger = new Ledger(lab, shared, 'orders');
const workers = ['w1', 'w2'];
const rsync = '^[^ ]*rsync .*--server';

const dataOn = (host: string): string => lab.path(host, 'data', 'volumes', 'orders', '_data');
const otherThan = (host: string): string => (host === 'w1' ? 'w2' : 'w1');

const fixture = `
  mkdir -m 2750 private && echo secret >private/key && chown -R 70:71 private
  ln private/key hard && ln -s private/key soft && setfattr -n user.origin -v test private/key
  truncate -s 64M sparse && echo end >>sparse && head -c 20000000 /dev/urandom >ballast
  chown 70:71 . && chmod 1775 .`;
const inventory = `
  stat -c '%n %u:%g %a %h %F' . private private/key hard soft; readlink soft
  stat -c '%n %y %s' private/key sparse; getfattr -d private/key; sha256sum sparse ballast`;

function inData(host: string, script: string): Promise<string> {
  return mustRun('sh', ['-ec', `cd "$0"; ${script}`, dataOn(host)]);
}

/** Waits until the operation has ended and one worker has the volume. Returns that worker. */
async function assertOneOwner(): Promise<string> {
  await lab.awaitPhase('orders', 'succeeded', 'failed');
  const owner = await ledger.writesOn(...workers);
  await waitFor('the other worker has no such volume', deadlineMs, async () => {
    return !(await lab.volumeNames(otherThan(owner))).includes('orders');
  });
  assert.deepEqual(await ledger.containersOn(otherThan(owner)), []);
  await ledger.assertWhole(owner);
  return owner;
}

async function removeCopies(): Promise<void> {
  for (const host of workers) {
    const copies = (await lab.volumeNames(host)).filter((name) => name.startsWith('orders.'));
    if (copies.length > 0) await lab.mustDocker(host, 'volume', 'rm', ...copies);
  }
}

/** The leader refuses until the target has reported that it has set its former copy aside. */
function beginMove(to: string): Promise<unknown> {
  return waitFor('the move begins', deadlineMs, () =>
    lab.mustShoal('m1', `volume move -d orders --to ${to}`),
  );
}

/** Each begins a move and holds it in its phase. The result lets it go on. */
const phases: Readonly<Record<string, (to: string) => Promise<() => unknown>>> = {
  'the first copy': async (to) => {
    const trapped = await lab.trap(to, rsync);
    await beginMove(to);
    const pid = await trapped();
    return () => lab.exec(to, 'kill', '-CONT', pid);
  },
  'the last copy': async (to) => {
    await stopping(to);
    const trapped = await lab.trap(to, rsync);
    ledger.releaseStop();
    const pid = await trapped();
    return () => lab.exec(to, 'kill', '-CONT', pid);
  },
  'the change of the owner': async (to) => {
    await stopping(to);
    // The target cannot put the copy in place, so the move stays committed.
    const volumes = lab.path(to, 'data', 'volumes');
    await mustRun('chattr', ['+i', volumes]);
    ledger.releaseStop();
    await lab.awaitPhase('orders', 'committed');
    return () => run('chattr', ['-i', volumes]);
  },
};

async function stopping(to: string): Promise<void> {
  const stopped = ledger.holdStop();
  await beginMove(to);
  await stopped();
}

export function moveTests(): void {
  before(() => ledger.create('w1', [], '--constraint', 'node.role==worker'));
  after(async () => {
    ledger.releaseStop();
    await lab.mustDocker('m1', 'service', 'rm', 'orders');
  });

  test('node drain under writes loses no row, and keeps owners, links, attributes and holes', async () => {
    await inData('w1', fixture);
    const expected = await inData('w1', inventory);
    await lab.mustDocker('w1', 'volume', 'create', 'unused');
    await waitFor('the managers know the volume', deadlineMs, async () =>
      (await lab.http('m1', 'GET', '/shoal/v1/volumes')).body.includes('"unused"'),
    );
    await lab.mustShoal('m1', 'node drain w1');
    assert.equal((await ledger.containersOn('w2')).length, 1);
    assert.equal(await assertOneOwner(), 'w2');
    assert.equal(await inData('w2', inventory), expected);
    assert.ok(statSync(join(dataOn('w2'), 'sparse')).blocks < 1_000, 'the hole stays');
    await waitFor('both copies are set aside', deadlineMs, async () =>
      /^orders\.moved-\S+ unused\.moved-\S+$/.test((await lab.volumeNames('w1')).join(' ')),
    );
    const tasks = await lab.tasks('m1', 'orders');
    assert.deepEqual(
      tasks.flatMap(({ Status }) => Status.Err ?? []),
      [],
    );
    await lab.mustDocker('m1', 'node', 'update', '--availability', 'active', 'w1');
    assert.doesNotMatch((await lab.http('m1', 'GET', '/nodes/w1')).body, /shoal\.volumes\.drain/);
  });

  test(
    'a target that fills up fails the move, and the task runs on where it was',
    long,
    async () => {
      await removeCopies();
      await stopping('w1');
      const filler = lab.path('w1', 'data', 'filler');
      const { bfree, bsize } = statfsSync(lab.path('w1', 'data'));
      await run('fallocate', ['-l', `${bfree * bsize}`, filler]);
      ledger.releaseStop();
      const { Error: reason } = await lab.awaitPhase('orders', 'failed');
      rmSync(filler);
      assert.match(reason ?? '', /node w1 has no room|full/);
      assert.equal(await assertOneOwner(), 'w2');
    },
  );

  for (const [phase, begin] of Object.entries(phases)) {
    for (const victim of ['source', 'target']) {
      test(
        `a power cut of the ${victim} in ${phase} leaves one owner with all rows`,
        long,
        async () => {
          await removeCopies();
          const from = await ledger.writesOn(...workers);
          const to = otherThan(from);
          await waitFor(`${to} takes tasks`, deadlineMs, async () => {
            const { body } = await lab.http('m1', 'GET', `/nodes/${to}`);
            return /"State":"ready"/.test(body) && !/disk.full/.test(body);
          });
          const goOn = await begin(to);
          const host = victim === 'source' ? from : to;
          await lab.lab('power-cut', host);
          await goOn();
          await lab.awaitState(host, 'down');
          await lab.lab('power-on', host);
          await lab.awaitState(host, 'ready');
          await assertOneOwner();
        },
      );
    }
  }
}
