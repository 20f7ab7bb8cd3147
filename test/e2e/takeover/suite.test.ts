/**
 * Takes over an autolocked Docker Swarm of three hosts, step by step. It has one manager;
 * SHOAL_TAKEOVER_MANAGERS=3 makes all hosts managers. The short run has two hosts, and only the
 * shop.
 */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { DockerLab, shoalCommand } from '../support/docker-lab.ts';
import { isShortRun, long } from '../support/long.ts';
import { commandIn, mustType } from '../support/manual.ts';
import { waitFor } from '../support/wait.ts';
import { compareInside } from './inside.ts';
import {
  binarySecret,
  configText,
  containerPort,
  createShop,
  createSpecialCases,
  hostPort,
  jobLog,
  meshPort,
} from './workloads.ts';

const deadlineMs = 120_000;
const managers = Number(process.env.SHOAL_TAKEOVER_MANAGERS ?? 1);
const lab = new DockerLab(managers, Math.max(0, (isShortRun ? 2 : 3) - managers));
const lastHost = lab.hosts.at(-1) ?? '';
const keyFile = join(lab.directory, 'unlock-key');
const key = ['--unlock-key-file', keyFile];

type System = (host: string, ...args: readonly string[]) => Promise<string>;
const docker: System = (host, ...args) => lab.engine(host, ...args);
const shoal: System = (host, ...args) => lab.mustDocker(host, ...args);
const linesOf = (text: string): string[] => text.split('\n').slice(0, -1).sort();

/** The running containers of all hosts with their start times, so that a restart shows. */
async function containersOf(system: System): Promise<string[]> {
  const onHost = async (host: string): Promise<string[]> => {
    const ids = linesOf(await system(host, 'ps', '-q'));
    const format = `{{.Name}} ${host} {{.Id}} {{.State.StartedAt}}`;
    return ids.length === 0 ? [] : linesOf(await system(host, 'inspect', '-f', format, ...ids));
  };
  return (await Promise.all(lab.hosts.map(onHost))).flat();
}

/** The replica and the host of each line of `containersOf`, such as `/web.1 w1`. */
function placesOf(lines: readonly string[]): string[] {
  return lines.map((line) => line.replace(/^(\S+?)(?:\.\w{25})? (\S+) .*/, '$1 $2')).sort();
}

async function find(system: System, name: string): Promise<{ host: string; id: string }> {
  return waitFor(`a container of ${name}`, deadlineMs, async () => {
    const line = (await containersOf(system)).find((each) => each.startsWith(`/${name}`));
    const [, host, id] = line?.split(' ') ?? [];
    return host !== undefined && id !== undefined && { host, id };
  });
}

async function allPlaces(): Promise<string[]> {
  return placesOf([...(await containersOf(docker)), ...(await containersOf(shoal))]);
}

async function execIn(system: System, name: string, script: string): Promise<string> {
  const { host, id } = await find(system, name);
  return system(host, 'exec', id, 'sh', '-c', script);
}

/** Asks the database from a client on each host. Busybox's static wget cannot resolve names. */
async function awaitDatabase(system: System, file: string, content: string): Promise<void> {
  const address = `nslookup -type=a shop_db 127.0.0.11 | sed -n 's/^Address: \\(10\\..*\\)/\\1/p'`;
  const script = `timeout 5 wget -qO- "http://$(${address})/${file}"`;
  for (const host of lab.hosts) {
    await waitFor(`the database from ${host}`, deadlineMs, async () => {
      const id = (await system(host, 'ps', '-q', '--filter', 'name=shop_client')).trim();
      return (await system(host, 'exec', id, 'sh', '-c', script)) === content;
    });
  }
}

async function awaitPort(host: string, port: number): Promise<void> {
  const url = `http://${lab.address(host)}:${port}/log`;
  await waitFor(url, deadlineMs, async () =>
    (await lab.exec('switch', 'curl', '-sf', '-m', '2', url)).stdout.startsWith('start'),
  );
}

async function identityOf(system: System): Promise<string[]> {
  const ids = linesOf(await system('m1', 'node', 'ls', '-q'));
  const format = '{{.ID}} {{.Spec.Role}} {{.Spec.Availability}} {{.Status.State}} {{.Spec.Labels}}';
  return [
    await system('m1', 'info', '-f', '{{.Swarm.Cluster.ID}}'),
    await system('m1', 'node', 'inspect', '-f', format, ...ids),
    await system('m1', 'swarm', 'join-token', '-q', 'worker'),
    await system('m1', 'swarm', 'join-token', '-q', 'manager'),
    await system('m1', 'swarm', 'unlock-key', '-q'),
  ];
}

function hashOf(directory: string): string {
  const hash = createHash('sha256');
  for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()) {
    const path = join(directory, name);
    hash.update(name).update(statSync(path).isFile() ? readFileSync(path) : '');
  }
  return hash.digest('hex');
}

let databaseHost = '';
/** In containerd's store, even a loaded image has a digest, to which an undo pins the database. */
let isDatabasePinned = false;
let inDocker: readonly string[] = [];
const dataPath = (name: string): string =>
  lab.path(databaseHost, 'docker', 'volumes', 'shop_data', '_data', name);
const othersOf = (lines: readonly string[]): string[] =>
  lines.filter((line) => !line.startsWith('/shop_'));

function assertOneDatabase(): void {
  assert.match(readFileSync(dataPath('log'), 'utf8'), /^(start\nstop\n)*start\n$/);
  const hasCopy = (host: string): boolean =>
    existsSync(lab.path(host, 'docker', 'volumes', 'shop_data')) ||
    existsSync(lab.path(host, 'data', 'volumes', 'shop_data'));
  assert.deepEqual(lab.hosts.filter(hasCopy), [databaseHost]);
}

async function testCheck(): Promise<void> {
  const folder = lab.path('m1', 'docker', 'swarm');
  const hash = hashOf(folder);
  const { code, stdout, stderr } = await lab.takeover('m1', 'check', '--format', 'json', ...key);
  assert.equal(code, 1, stderr);
  const findings: readonly Record<string, string>[] = JSON.parse(stdout).findings;
  const blockers = findings.filter(({ severity }) => severity === 'blocks');
  assert.deepEqual(
    blockers.map(({ name }) => name),
    ['cloud'],
  );
  assert.equal(hashOf(folder), hash);
  assert.match((await lab.takeover('m1', 'start', ...key)).stderr, /cloud|block/);
  await docker('m1', 'service', 'rm', 'cloud');
  assert.match(await lab.mustTakeover('plan', ...key), /shop/);
}

async function testStart(): Promise<void> {
  await lab.startTakeover(...key);
  assert.deepEqual(await identityOf(shoal), await identityOf(docker));
  assert.deepEqual(await containersOf(docker), inDocker);
  assert.deepEqual(await containersOf(shoal), []);
}

async function testCronJob(): Promise<void> {
  // The mount exists only on this host.
  const script = `mount -t tmpfs none /var/spool && mkdir -p /var/spool/cron/crontabs &&
    echo '0 3 * * * docker system prune -af --volumes' >/var/spool/cron/crontabs/root`;
  assert.equal((await lab.exec(lastHost, 'sh', '-c', script)).code, 0);
  const blocker = new RegExp(`node ${lastHost}.*crontabs/root.*system\\s+prune`, 's');
  for (const words of [['check'], ['move', '--yes', 'shop']]) {
    const { code, stdout, stderr } = await lab.takeover('m1', ...words);
    assert.match(stdout + stderr, blocker);
    assert.equal(code, 1);
  }
  assert.deepEqual(await containersOf(docker), inDocker);
  await lab.exec(lastHost, 'umount', '/var/spool');
}

async function testMove(): Promise<void> {
  await lab.mustTakeover('move', 'shop');
  await awaitDatabase(shoal, 'first', 'from Docker\n');
  const inode = await execIn(shoal, 'shop_db', 'stat -c %i /data/first');
  assert.equal(Number(inode), statSync(dataPath('first')).ino);
  for (const host of lab.hosts) await awaitPort(host, meshPort);
  await awaitPort(databaseHost, hostPort);
  assert.deepEqual(await containersOf(docker), othersOf(inDocker));
  assert.deepEqual(await allPlaces(), placesOf(inDocker));
  assertOneDatabase();
}

async function testUndo(): Promise<void> {
  await execIn(shoal, 'shop_db', 'echo from Shoal >/data/second');
  const output = await lab.mustTakeover('undo', 'shop');
  isDatabasePinned = (await docker('m1', 'info')).includes('io.containerd.snapshotter');
  assert.equal(output.includes('shop_db is now pinned'), isDatabasePinned, output);
  await awaitDatabase(docker, 'second', 'from Shoal\n');
  await awaitPort(databaseHost, hostPort);
  assert.deepEqual(await containersOf(shoal), []);
  assert.deepEqual(othersOf(await containersOf(docker)), othersOf(inDocker));
  assertOneDatabase();
}

async function testKilledMove(): Promise<void> {
  const script = `log=$1; shift; "$@" & move=$!
    while kill -0 $move && [ "$(tail -n 1 "$log")" != stop ]; do sleep 0.02; done; kill -9 $move`;
  const move = [...shoalCommand, 'takeover', 'move', 'shop'];
  const killed = await lab.exec('m1', 'sh', '-c', script, 'sh', dataPath('log'), ...move);
  assert.equal(killed.code, 0, killed.stderr);
  assert.match((await lab.takeover('m1', 'status')).stdout, /takeover move shop/);
  await lab.mustTakeover('move', 'shop');
  await awaitDatabase(shoal, 'second', 'from Shoal\n');
  assertOneDatabase();
}

async function testRareImage(): Promise<void> {
  for (const host of lab.hosts) {
    assert.equal((await docker(host, 'images')).includes('pinned'), host === lastHost, host);
  }
  await lab.mustTakeover('move', 'vault');
  await lab.mustTakeover('undo', 'vault');
  assert.equal((await find(docker, 'vault_app')).host, lastHost);
}

async function testDiary(): Promise<void> {
  const write = (system: System, line: string): Promise<string> =>
    execIn(system, 'diary', `echo ${line} >>/data/diary; echo $BUILD $(cat /data/diary)`);
  await write(docker, 'Docker');
  const said = await lab.mustTakeover('move', 'diary');
  const [ended = ''] = /diary-ended-\w+/.exec(said) ?? [];
  const file = lab.path(lastHost, 'docker', 'volumes', ended, '_data', 'diary');
  assert.equal(readFileSync(file, 'utf8'), 'ended\n');
  assert.equal(await write(shoal, 'Shoal'), 'first Docker Shoal\n');
  assert.match(await lab.mustTakeover('verify', 'diary'), /image of service diary/);
  await mustType(lab, 'm1', commandIn(said, '--mount-add'));
  assert.equal(await write(shoal, 'mounted'), 'first Docker Shoal mounted\n');
  assert.match(await lab.mustTakeover('undo', '--yes', 'diary'), /pinned to the image that it ran/);
  assert.equal(await write(docker, 'back'), 'first Docker Shoal mounted back\n');
}

async function awaitShop(): Promise<void> {
  await awaitDatabase(shoal, 'second', 'from Shoal\n');
  for (const host of lab.hosts) await awaitPort(host, meshPort);
  await awaitPort(databaseHost, hostPort);
}

async function awaitSpecialCases(): Promise<void> {
  await awaitPort(lastHost, containerPort);
  // Only this host publishes the port.
  const client = (await shoal(lastHost, 'ps', '-q', '--filter', 'name=shop_client')).trim();
  for (const address of ['172.17.0.1', '172.18.0.1']) {
    const script = `timeout 5 wget -qO- ${address}:${containerPort}/log`;
    assert.match(await shoal(lastHost, 'exec', client, 'sh', '-c', script), /^start/, address);
  }
  const secret = await execIn(shoal, 'vault_app', 'base64 /run/secrets/key');
  assert.deepEqual(Buffer.from(secret, 'base64'), binarySecret);
  assert.equal(await execIn(shoal, 'vault_app', 'cat /settings'), configText);
  assert.equal(await execIn(shoal, 'diary', 'echo $BUILD $(wc -l </data/diary)'), 'first 4\n');
  assert.equal(readFileSync(jobLog(lab), 'utf8'), 'run\n');
}

/** Without `--yes`, the second `finish` changes nothing either. */
async function assertRulesBlock(): Promise<void> {
  const rule = ['DOCKER-USER', '-s', '192.0.2.1', '-j', 'DROP'];
  assert.equal((await lab.exec(lastHost, 'iptables', '-I', ...rule)).code, 0);
  const { code, stderr } = await lab.takeover('m1', 'finish', '--yes');
  assert.match(
    stderr,
    new RegExp(`node ${lastHost}: .*1 rule in the chain DOCKER-USER.*-F DOCKER-USER`, 's'),
  );
  assert.equal(code, 1);
  await lab.exec(lastHost, 'iptables', '-D', ...rule);
  assert.doesNotMatch((await lab.takeover('m1', 'finish')).stderr, /DOCKER-USER/);
}

async function testFinish(): Promise<void> {
  assert.equal((await lab.takeover('m1', 'finish', '--yes')).code, 1, 'groups are left');
  const places = await allPlaces();
  await lab.mustTakeover('move', '--all');
  assert.deepEqual(placesOf(await containersOf(shoal)), places);
  await lab.mustTakeover('verify');
  assert.deepEqual(await containersOf(docker), []);
  const inShoal = await containersOf(shoal);
  await assertRulesBlock();
  await lab.mustTakeover('finish', '--yes');
  assert.deepEqual(await containersOf(shoal), inShoal);
  for (const host of lab.hosts) {
    const info = ['docker', '-H', 'unix:///run/docker.sock', 'info', '-f', '{{.DockerRootDir}}'];
    assert.equal((await lab.exec(host, ...info)).stdout.trim(), lab.path(host, 'data'));
    assert.doesNotMatch((await lab.exec(host, 'ip', 'link')).stdout, /docker/);
  }
  await awaitShop();
}

async function testSpecialCases(): Promise<void> {
  await find(shoal, 'once');
  assert.equal(await execIn(shoal, 'notes', 'echo $BUILD'), 'first\n');
  await awaitSpecialCases();
}

async function testDockerPaths(): Promise<void> {
  const run = (mount: string, ...command: readonly string[]): Promise<string> =>
    shoal(lastHost, 'run', '--rm', '-v', mount, 'busybox', ...command);
  await run('fresh:/d', 'touch', '/d/new');
  await run('/var/lib/docker/volumes:/v:ro', 'ls', '/v/fresh/_data/new', '/v/notes/_data/log');
  await run('/var/run:/r', 'test', '-S', '/r/docker.sock');
}

async function testRedeploy(): Promise<void> {
  const unpinned = async (): Promise<string[]> => {
    const tasks = await shoal('m1', 'stack', 'ps', '--format', '{{.Name}} {{.ID}}', 'shop');
    const all = [...(await containersOf(shoal)), ...linesOf(tasks)];
    return isDatabasePinned ? all.filter((line) => !line.includes('shop_db')) : all;
  };
  const before = await unpinned();
  await shoal('m1', 'stack', 'deploy', '-d', '-c', join(lab.directory, 'shop.yml'), 'shop');
  const format = '{{.Spec.TaskTemplate.ContainerSpec.Image}}';
  assert.doesNotMatch(await shoal('m1', 'service', 'inspect', '-f', format, 'shop_db'), /@/);
  await waitFor('the database runs from its tag', deadlineMs, async () => {
    const tasks = await lab.awaitRunning('m1', 'shop_db', 1);
    return tasks.every(({ Spec }) => !Spec.ContainerSpec.Image.includes('@'));
  });
  assert.deepEqual(await unpinned(), before);
}

async function testPowerCycle(): Promise<void> {
  for (const host of lab.hosts) await lab.lab('power-off', host);
  for (const host of lab.hosts) await lab.lab('power-on', host);
  const unlock = [...shoalCommand, 'swarm', 'unlock'];
  for (const host of lab.hosts.slice(0, managers)) {
    await waitFor(`${host} is unlocked`, deadlineMs, async () => {
      const { code } = await lab.exec(host, 'sh', '-c', '"$@" <"$0"', keyFile, ...unlock);
      return code === 0;
    });
  }
  await awaitShop();
  await awaitSpecialCases();
}

async function testJoin(token: string): Promise<void> {
  if (lastHost.startsWith('m')) await shoal('m1', 'node', 'demote', lastHost);
  await waitFor('the node leaves', deadlineMs, () => shoal(lastHost, 'swarm', 'leave'));
  await shoal(lastHost, 'swarm', 'join', '--token', token, `${lab.address('m1')}:2377`);
  assert.equal(linesOf(await shoal('m1', 'node', 'ls', '-q')).length, lab.hosts.length + 1);
}

describe(`takeover of a Docker Swarm with ${managers} of ${lab.hosts.length} hosts as managers`, () => {
  let token = '';
  before(async () => {
    await lab.upWithSwarm('--autolock');
    writeFileSync(keyFile, await docker('m1', 'swarm', 'unlock-key', '-q'));
    token = (await docker('m1', 'swarm', 'join-token', '-q', 'worker')).trim();
    await docker('m1', 'node', 'update', '--label-add', 'zone=north', lastHost);
    await createShop(lab, isShortRun ? 0 : await createSpecialCases(lab, lastHost));
    databaseHost = (await find(docker, 'shop_db')).host;
    await execIn(docker, 'shop_db', 'echo from Docker >/data/first');
    inDocker = await containersOf(docker);
  });
  after(() => lab.down());

  test('check → names only the service with awslogs, and changes no file', testCheck);
  test('start → the same nodes, labels and tokens, and no container restarts', testStart);
  test('a container from inside → differs from Docker as documented', long, (t) =>
    compareInside(lab, t),
  );
  test('a cron job of a node prunes Docker → check and move refuse', testCronJob);
  test('move → names, the volume in place and ports work; other groups run on', testMove);
  test('undo → Docker runs the group with the data that Shoal has written', testUndo);
  test('a move is killed and repeated → two databases never run', long, testKilledMove);
  test('move and undo with an image that one host has → back on that host', long, testRareImage);
  test(
    'move and undo with a rebuilt tag and an anonymous volume → the same image and data',
    long,
    testDiary,
  );
  test('move --all and finish → the shop runs, and Shoal has the socket', testFinish);
  test('a container, a job, secrets and rebuilt images → as in Docker', long, testSpecialCases);
  test("mounts of Docker's paths → old and new volumes, and Shoal's socket", long, testDockerPaths);
  test('an unchanged stack file → its tag stays unpinned, and nothing restarts', testRedeploy);
  test('a power cycle → everything runs, and the job has not run again', long, testPowerCycle);
  test("a new node → joins on port 2377 with Docker's token", () => testJoin(token));
});
