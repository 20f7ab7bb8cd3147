/** Follows the main guides on three machines. Each page continues where the one before it ends. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import {
  s3Command,
  s3Credentials,
  s3PortCount,
  skipWithoutStorageTools,
} from '../../support/storage-tools.ts';
import { AppsLab } from '../apps/lab.ts';
import { recordPackage, root, version } from '../apps/stand-ins/upkeep.ts';
import { switchAddress } from '../edge/edge-lab.ts';
import { startPebble } from '../edge/pebble.ts';
import { waitFor } from '../support/wait.ts';
import { type Actions, Reader } from './reader.ts';

const lab = new AppsLab(2);
const reader = new Reader(lab);
let isOnTrack = true;

function guide(path: string, actions: Actions = {}, skip: string | false = false): void {
  test(`${path}: its files and commands → the output that it shows`, { skip }, async (t) => {
    if (!isOnTrack) return t.skip('an earlier page has failed');
    isOnTrack = false;
    await reader.follow(readFileSync(join(root, path), 'utf8'), actions);
    isOnTrack = true;
  });
}

/** Pebble stands in for Let's Encrypt, and the reader's curl trusts it. */
async function provideLetsEncrypt(): Promise<void> {
  const pebble = await startPebble(lab, 'm1');
  writeFileSync(lab.rootFile, pebble.root);
  await reader.run('m1', `export CURL_CA_BUNDLE=${lab.rootFile}`);
  reader.values.set('--acme-email ops@example.com', pebble.flags);
}

function stopOrders(): Promise<string> {
  return lab.cli('swarm update --acme-email=');
}

async function provideS3(): Promise<void> {
  const ports = Array.from({ length: s3PortCount }, (_, index) => 9000 + index);
  const url = `http://${switchAddress}:${ports[0]}`;
  await lab.spawn('switch', 's3', ...s3Command(join(lab.directory, 's3'), switchAddress, ports));
  await waitFor('S3', 60_000, () => lab.mustExec('switch', 'curl', '-s', '--noproxy', '*', url));
  reader.values.set('https://s3.example.com', url);
  reader.values.set(
    'AWS_ACCESS_KEY_ID=your-key-id\nAWS_SECRET_ACCESS_KEY=your-secret-key\n',
    s3Credentials,
  );
}

async function placeDatabaseOn(host: string): Promise<void> {
  if ((await lab.placeOf('shop_db')).host === host) return;
  await lab.cli(`volume move shop_db --to ${host}`);
}

async function noteId(placeholder: string, host: string): Promise<void> {
  reader.values.set(placeholder, (await lab.cli('node inspect --format {{.ID}}', host)).trim());
}

before(async () => {
  await lab.up('--bare', '--managers', '1', '--workers', '2');
  await lab.loadStandIns('nginx', 'node', 'postgres');
  cpSync(join(root, 'examples'), join(reader.home, 'shoal', 'examples'), { recursive: true });
  for (const [index, host] of lab.hosts.entries()) {
    reader.values.set(`192.0.2.${10 + index}`, lab.address(host));
    recordPackage(lab, host, root, version);
  }
});
after(() => lab.down());

guide('docs/getting-started.md', {
  'Create a DNS record': provideLetsEncrypt,
  'Run the printed command': async () => {
    reader.values.set('SWMTKN-1-4a8a…', (await lab.cli('swarm join-token --quiet worker')).trim());
  },
  'Switch `w2` off': () => lab.powerOff('w2'),
  'Switch `w2` on again': () => lab.powerOn('w2'),
});
guide('docs/guides/stacks.md', { "without Let's Encrypt": stopOrders });
guide('docs/guides/services.md', {
  'replicas of nginx': () => lab.changeImage('nginx:1.28', 'nginx'),
  '*rolling update*': () => lab.changeImage('nginx:1.29', 'nginx'),
});
// Unlike Let's Encrypt, a CA of your own is asked for private names, too.
guide('docs/guides/https.md', { 'signs no private names': stopOrders });
guide('docs/guides/maintenance.md', {
  'the database runs on `w1`': () => placeDatabaseOn('w1'),
  '`w2` has a new kernel': () => lab.mustExec('w2', 'touch', '/run/reboot-required'),
  '`OLD_ID`': () => noteId('OLD_ID', 'w2'),
});
guide(
  'docs/guides/backups.md',
  {
    'S3-compatible storage': provideS3,
    'the database runs on `w1`': () => placeDatabaseOn('w1'),
    '`w1` has failed': () => lab.powerOff('w1'),
    '`LOST_ID`': () => noteId('LOST_ID', 'w1'),
  },
  skipWithoutStorageTools,
);
guide('docs/guides/copies.md', {}, skipWithoutStorageTools);
guide('README.md');

test('a page with a wrong flag, line or phrase → following it fails', async () => {
  const page = '```console\n$ shoal node inspect --format "{{.Spec.Role}}" m1\nmanager\n```\n';
  await reader.follow(page);
  await assert.rejects(reader.follow(page.replace('manager', 'worker')), /The page shows:\nworker/);
  const withWrongFlag = page.replace('--format', '--formt').replace('manager', '…');
  await assert.rejects(reader.follow(withWrongFlag), /--formt.*exited with [1-9]/s);
  await assert.rejects(reader.follow(page, { 'Switch it off': async () => 0 }), /lacks/);
  await assert.rejects(reader.follow(page.replace('console', 'text')), /has no commands/);
  await assert.rejects(reader.follow('```sh\nfalse && true\n```\n'), /exited with 1/);
});
