/** Replicas with bind mounts: those with data wait for their node, and the others fail over. */

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { skipWithoutStorageTools, storageToolPath } from '../../support/storage-tools.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { deadlineMs, lab, outside } from './lab.ts';

const hasShare = skipWithoutStorageTools === false;
const srvOf = (host: string): string => join(outside, `srv-${host}`);

/** Gives the host a /srv of its own, with a share at /srv/nas. A power cut ends both mounts. */
async function mountFolders(host: string): Promise<void> {
  for (const name of ['db', 'vhosts', 'out', 'nas', '../nas'])
    mkdirSync(join(srvOf(host), name), { recursive: true });
  writeFileSync(join(srvOf(host), 'vhosts', 'site.conf'), '');
  await lab.mustExec(host, 'mount', '--bind', srvOf(host), '/srv');
  if (!hasShare) return;
  const rclone = [storageToolPath('rclone'), 'mount', '--config', '/dev/null'];
  await lab.spawn(host, `nas-${host}`, ...rclone, join(outside, 'nas'), '/srv/nas');
  await waitFor('the share', deadlineMs, () => lab.mustExec(host, 'mountpoint', '/srv/nas'));
}

/** Starts the service on w1, and then allows both workers. `binds` are `SOURCE:TARGET`. */
async function create(name: string, script: string, ...binds: string[]): Promise<void> {
  const mounts = binds.flatMap((bind) => [
    '--mount',
    `type=bind,src=${bind.replace(':', ',dst=')}`,
  ]);
  const flags =
    '--stop-grace-period 0s --constraint node.role==worker --constraint node.hostname==w1';
  const command = ['busybox', 'sh', '-c', `${script}; sleep 100000`];
  await lab.mustShoal('m1', `service create -d --name ${name} ${flags}`, ...mounts, ...command);
  await runsOn(name, 'w1');
  await lab.mustShoal('m1', `service update -d --constraint-rm node.hostname==w1 ${name}`);
}

async function runsOn(service: string, host: string): Promise<void> {
  const node = (await lab.nodes('m1')).find(({ Description }) => Description.Hostname === host);
  await waitFor(`${service} runs on ${host}`, deadlineMs, async () => {
    const [task] = await lab.awaitRunning('m1', service, 1, deadlineMs);
    return task?.NodeID === node?.ID;
  });
}

function shows(line: string, pattern: RegExp): Promise<unknown> {
  return waitFor(`shoal ${line} shows ${pattern}`, deadlineMs, async () => {
    const { stdout, stderr } = await lab.shoal('m1', ...line.split(' '));
    assert.match(stdout + stderr, pattern);
    return true;
  });
}

function startsOn(host: string): number {
  const file = join(srvOf(host), 'db', 'starts');
  return existsSync(file) ? readFileSync(file, 'utf8').length : 0;
}

const activate = (host: string): Promise<string> =>
  lab.mustShoal('m1', `node update --availability active ${host}`);

async function testPowerCut(): Promise<void> {
  await shows('status --all', /db.*folder \/srv\/db of node w1/);
  await shows('status --without w1', /db.*waits, because folder \/srv\/db is only on w1/);
  await lab.lab('power-off', 'w1');
  await runsOn('web', 'w2');
  if (hasShare) await runsOn('files', 'w2');
  const reason = /folder "\/srv\/db" is on node w1, which is down/;
  await shows('service ps --no-trunc db', reason);
  await shows('service explain db', /shoal volume abandon '\/srv\/db' --from w1/);
  await shows('status --all', reason);
  await lab.lab('power-on', 'w1');
  await mountFolders('w1');
  await runsOn('db', 'w1');
  assert.equal(startsOn('w2'), 0);
}

async function testDrains(): Promise<void> {
  for (const line of ['node drain w1', 'node update --availability drain w1']) {
    const { code, stderr } = await lab.shoal('m1', ...line.split(' '));
    assert.equal(code, 1);
    assert.match(stderr, /service db keeps data in folder \/srv\/db of node w1.*add --yes/s);
  }
  assert.ok((await lab.nodes('m1')).every(({ Spec }) => Spec.Availability === 'active'));
  await lab.mustShoal('m1', 'node drain --yes w1');
  await shows('service ps --no-trunc db', /is on node w1, which is drained/);
  await activate('w1');
  await runsOn('db', 'w1');
  // Configuration, logs and a share stay behind without a question.
  await lab.mustShoal('m1', 'node drain w2');
  await activate('w2');
  assert.equal(startsOn('w2'), 0);
}

async function testAnonymousVolume(): Promise<void> {
  const flags = '--stop-grace-period 0s --constraint node.hostname==w2 --mount type=volume,dst=/q';
  await lab.mustShoal('m1', `service create -d --name mailer ${flags} busybox sleep 100000`);
  const [task] = await lab.awaitRunning('m1', 'mailer', 1, deadlineMs);
  const preview = (): Promise<{ Findings?: unknown }> =>
    lab.get('m1', '/shoal/v1/nodes/w2/drain?preview=1');
  assert.deepEqual((await preview()).Findings, []);
  const id = task?.Status.ContainerStatus?.ContainerID ?? '';
  await lab.mustDocker('w2', 'exec', id, 'sh', '-c', 'echo job >/q/jobs');
  const { code, stderr } = await lab.shoal('m1', 'node', 'drain', 'w2');
  assert.equal(code, 1);
  assert.match(stderr, /task mailer\.1\S* has written files to its anonymous volume at \/q/);
  await lab.mustShoal('m1', 'service rm mailer');
}

async function testOtherNode(): Promise<void> {
  await lab.mustDocker('m1', 'node', 'update', '--availability', 'drain', 'w1');
  await shows('status --all', /folder "\/srv\/db" is on node w1, which is drained/);
  await lab.mustShoal('m1', 'volume abandon /srv/db');
  await runsOn('db', 'w2');
  await shows('service ps --no-trunc db', /another folder "\/srv\/db": its files stay on node w1/);
  await activate('w1');
  await shows('volume use /srv/db --node w1 --from w2', /still runs on node w2/);
  await lab.mustShoal('m1', 'service scale db=0');
  await shows('volume use /srv/db --node w1 --from w2', /db\.1 now uses \/srv\/db on node w1/);
  await lab.mustShoal('m1', 'service scale -d db=1');
  await runsOn('db', 'w1');
}

async function testShare(): Promise<void> {
  const file = join(outside, 'share.yml');
  const plan = async (source: string): Promise<string> => {
    const web = { image: 'busybox', volumes: [`${source}:/uploads`], deploy: { replicas: 2 } };
    writeFileSync(file, JSON.stringify({ services: { web } }));
    return (await lab.shoal('m1', 'stack', 'deploy', '--dry-run', '-c', file, 'site')).stderr;
  };
  assert.match(await plan('/srv/db'), /get different data/);
  assert.doesNotMatch(await plan('/srv/nas'), /get different data/);

  await lab.mustShoal('m1', 'service scale files=0');
  for (const host of ['w1', 'w2']) await lab.mustExec(host, 'umount', '--lazy', '/srv/nas');
  await lab.mustShoal('m1', 'service scale -d files=1');
  await shows('service ps --no-trunc files', /\/srv\/nas was on a shared file system, but is not/);
  for (const host of ['w1', 'w2']) assert.deepEqual(readdirSync(join(srvOf(host), 'nas')), []);
}

export function folderTests(): void {
  before(async () => {
    for (const host of ['w1', 'w2']) await mountFolders(host);
    await create('db', 'echo >>/var/lib/pg/starts', '/srv/db:/var/lib/pg');
    const ofNginx = ['/srv/vhosts:/etc/nginx/conf.d', '/srv/out:/var/log/nginx'];
    await create('web', 'date >>/var/log/nginx/access.log', ...ofNginx);
    if (hasShare) await create('files', 'date >/uploads/$(hostname)', '/srv/nas:/uploads');
  });
  after(() => lab.clear());

  test(
    'a power cut → the database waits; a web server and a service on a share move',
    testPowerCut,
  );
  test('a drain → it asks only if data stays behind, and the database then waits', testDrains);
  test(
    'a drain → it asks once a task has written to an anonymous volume',
    long,
    testAnonymousVolume,
  );
  test(
    "a drain through Docker's API → a problem; abandon and use choose the folder",
    long,
    testOtherNode,
  );
  test(
    'a share → splits no data; if it is not mounted, its empty folder is refused',
    { skip: skipWithoutStorageTools, ...long },
    testShare,
  );
}
