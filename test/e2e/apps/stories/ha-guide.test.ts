/** Follows the guide to high availability on three managers, up to the return of the lost one. */
import { appendFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { Reader } from '../../manual/reader.ts';
import { waitFor } from '../../support/wait.ts';
import { Receiver } from '../clients/receiver.ts';
import { movePrimary } from '../faults/trial.ts';
import { floatingAddress } from '../floating-address.ts';
import { deadlineMs } from '../lab.ts';
import { HaLab } from '../postgres-ha.ts';
import { root } from '../stand-ins/upkeep.ts';

const lab = new HaLab();
const reader = new Reader(lab);

/** The hosts cannot download packages, so this base image has those of the part installed. */
async function provideDebian(): Promise<void> {
  await lab.loadStandIns('postgres-17');
  const context = join(lab.directory, 'debian');
  const added = '/etc/postgresql-common /opt/member /usr/local/bin/* /data';
  const undo = `RUN userdel postgres && rm -r ${added} /etc/apt/sources.list*`;
  mkdirSync(context);
  writeFileSync(join(context, 'Dockerfile'), `FROM shoal-postgres:17\nUSER root\n${undo}\n`);
  await lab.cli('build --tag debian:13-slim', context);
  await lab.cli('image rm shoal-postgres:17');
}

before(async () => {
  await lab.start();
  await lab.loadStandIns('node');
  await provideDebian();
  cpSync(join(root, 'examples'), join(reader.home, 'shoal', 'examples'), { recursive: true });
  appendFileSync(lab.path('m2', 'etc', 'hosts'), `${floatingAddress} shop.example.com\n`);
  reader.values.set('192.0.2.100', floatingAddress);
});
after(() => lab.down());

async function giveRolesToFirst(): Promise<void> {
  await waitFor('m1 leads', deadlineMs, async () => {
    const leader = await lab.leader('m1');
    if (leader !== 'm1') for (const command of ['stop', 'start']) await lab.lab(command, leader);
    return leader === 'm1';
  });
  await movePrimary(lab, 'm1');
  await lab.floating.moveTo('m1');
  // The page must also hold in the worst case, in which the dump is lost with the machine.
  if ((await lab.placeOf('shop_dump')).host === 'm1') return;
  await lab.cli('volume move shop_dump --to m1');
  await lab.cli('backup run shop_dump');
}

async function failOver(): Promise<void> {
  await lab.lab('power-off', 'm1');
  const query = 'service exec shop_db -- timeout 5 with-login psql -c';
  await waitFor('a new primary', deadlineMs, () => lab.mustShoal('m2', query, 'select 1'));
}

/** The machines and slots that get the roles are a matter of chance. */
function withAnyWinners(page: string): string {
  return page
    .replace(/^m\d (is the leader|holds the floating address): m1 .*/gm, '… $1: m1 …')
    .replace(/shop_db\.\d( \(primary\))?/g, 'shop_db.…');
}

test('its file and commands → the output that it shows', async () => {
  const page = readFileSync(join(root, 'docs', 'guides', 'high-availability.md'), 'utf8');
  await reader.follow(withAnyWinners(page.slice(0, page.indexOf('## A machine that half works'))), {
    'Set up [alerts]': () => new Receiver(lab).start(),
    'create a backup target': () => lab.createBackupTarget(),
    '`m1` has the primary': giveRolesToFirst,
    'Switch `m1` off': failOver,
    'Switch `m1` on again': () => lab.powerOn('m1'),
  });
});
