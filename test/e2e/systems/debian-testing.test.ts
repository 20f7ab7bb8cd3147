/**
 * A swarm on the newest programs that Debian has. The worker begins with the containerd of Debian 13.
 * debian-testing.sh runs this file, and other suites on the same system.
 */
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { programs } from '#lib/process/programs';
import { isAtLeast } from '#lib/program-finder';
import { type Ask, echo, Load } from '../edge/client.ts';
import { EdgeLab, libraries, switchAddress } from '../edge/edge-lab.ts';
import { mustRun } from '../support/command.ts';
import { shoalCommand } from '../support/docker-lab.ts';
import { buildImages } from '../support/images.ts';
import { registryFlags } from '../support/lab.ts';
import { runtimesCommand } from '../support/runtimes.ts';
import { waitFor } from '../support/wait.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const deadlineMs = 60_000;
const lab = new EdgeLab(1, 1);
const project = join(lab.directory, 'shop');
const baseImage = `${switchAddress}:5000/base:1`;
const oldestVersions = { containerd: '2', runc: '1.3', dockerd: '28' };

const dockerfileOf = (version: string): string => `
FROM ${baseImage}
COPY app.mjs /
RUN cp /app.mjs /built.mjs
ENV VERSION=${version}
CMD ["${process.execPath}", "/built.mjs"]
`;

const composeOf = (replicas: number): string => `
services:
  web:
    build: .
    volumes: ${JSON.stringify([process.execPath, ...libraries].map((path) => `${path}:${path}:ro`))}
    deploy:
      replicas: ${replicas}
      update_config: {monitor: 1s}
      labels: {shoal.route: "shop.test:8080"}
`;

let clients: readonly Ask[] = [];

async function deploy(version: string, replicas: number): Promise<void> {
  writeFileSync(join(project, 'Dockerfile'), dockerfileOf(version));
  writeFileSync(join(project, 'compose.yml'), composeOf(replicas));
  const line = ['stack', 'deploy', '--build', '-c', join(project, 'compose.yml'), 'shop'];
  await lab.mustExec('m1', ...shoalCommand, ...line);
  await lab.awaitRunning('m1', 'shop_web', replicas);
}

/** Runs `change` while a client of each node sends requests that a proxy must not repeat. */
async function withoutFailedRequests(change: () => Promise<unknown>): Promise<void> {
  const load = new Load(clients);
  await change().finally(() => load.stop());
  assert.deepEqual(load.tally.failures, []);
  assert.ok(load.tally.requests > 0);
}

/** Replaces the worker's programs by those of the system in `folder`, by renaming as dpkg does. */
async function installContainerd(folder: string): Promise<void> {
  const script = 'cd /usr/bin; for name; do cp "$0/usr/bin/$name" new; mv new "$name"; done';
  const names = ['containerd', 'containerd-shim-runc-v2', 'ctr'];
  await lab.mustExec('w1', 'sh', '-ec', script, folder, ...names);
}

async function runningContainerd(): Promise<string> {
  return versionIn(await lab.mustExec('w1', 'sh', '-c', '/proc/$(pgrep -ox containerd)/exe -v'));
}

function versionIn(printed: string): string {
  return /\d+\.\d+\.\d+/.exec(printed)?.[0] ?? '0';
}

async function boot(): Promise<void> {
  const fetch = join(root, 'infra', 'fetch.sh');
  const oldPackage = (await mustRun(fetch, ['package', 'containerd', 'trixie'])).trim();
  await lab.buildCheckout();
  lab.environment.SHOALD_ARGS = registryFlags;
  lab.environment.SHOALD = '';
  await lab.up('--root', 'debian-testing', '--managers', '1', '--workers', '1', '--bare');
  delete lab.environment.SHOALD;
  await installContainerd(oldPackage);
  for (const host of lab.hosts) {
    await lab.lab('start', host);
    await waitFor(`the daemon of ${host}`, deadlineMs, () => lab.get(host, '/info'));
  }
  await buildImages(lab.images);
  await lab.registry('up');
  await lab.registry('push', join(lab.images, 'busybox.tar'), 'base:1');
  const targets = lab.hosts.map((host) => `${lab.address(host)}:443`);
  await lab.openGates('gate', targets);
  mkdirSync(project);
  copyFileSync(join(root, 'test', 'e2e', 'edge', 'testdata', 'app.mjs'), join(project, 'app.mjs'));
}

async function testPrograms(): Promise<void> {
  for (const [program, oldest] of Object.entries(oldestVersions)) {
    const printed = await lab.mustExec('m1', program, '--version');
    assert.ok(isAtLeast(versionIn(printed), oldest), printed);
  }
  assert.match(await lab.mustExec('m1', 'sort', '--version'), /uutils/);
  assert.equal((await lab.exec('m1', 'sh', '-c', 'command -v pivot_root')).stdout, '');
}

async function testTable(): Promise<void> {
  // The lab runs Shoal from the checkout.
  const expected = Object.entries(programs)
    .filter(([name, { need }]) => need !== 'optional' && name !== 'shoal')
    .map(([name]) => name);
  const script = `PATH=/usr/local/bin:/usr/sbin:/usr/bin:/usr/lib/podman
    for name; do command -v "$name" >/dev/null || echo "$name"; done`;
  assert.equal(await lab.mustExec('m1', 'sh', '-c', script, 'sh', ...expected, 'ctr'), '');
}

async function testJoin(): Promise<void> {
  await lab.mustShoal('m1', `swarm init --advertise-addr ${lab.address('m1')}`);
  const token = (await lab.mustShoal('m1', 'swarm join-token -q worker')).trim();
  await lab.mustDocker('w1', 'swarm', 'join', '--token', token, `${lab.address('m1')}:2377`);
  for (const host of lab.hosts) await lab.awaitState(host, 'ready');
}

async function testDeploy(): Promise<void> {
  await deploy('1', 2);
  const ca = await lab.mustShoal('m1', 'route ca');
  const request = { host: 'shop.test', path: '/?ms=50', body: 'order', ca };
  clients = lab.hosts.map((host) => ({ ...request, gate: lab.gate(host, 443) }));
  for (const client of clients) {
    assert.equal((await waitFor('the route', deadlineMs, () => echo(client))).version, '1');
  }
}

/** Starts a service of the stack `side` on the worker, and returns the pid of its shim. */
async function startBeside(name: string): Promise<string> {
  const flags = '--label com.docker.stack.namespace=side --constraint node.role==worker';
  await lab.mustShoal('m1', `service create -d --name ${name} ${flags} ${baseImage} sleep 1d`);
  const [task] = await lab.awaitRunning('m1', name, 1);
  const pid = String(task?.Status.ContainerStatus?.PID);
  return lab.mustExec('w1', 'ps', '-o', 'ppid=', pid);
}

async function testUpgrade(): Promise<void> {
  const id = (await lab.mustDocker('w1', 'ps', '-q')).trim();
  const oldShim = await startBeside('first');
  assert.equal(await startBeside('second'), oldShim);
  const ids = (await lab.mustDocker('w1', 'ps', '-q')).trim().split('\n');
  const state = (): Promise<string> =>
    lab.mustDocker('w1', 'inspect', '-f', '{{.State.Status}} {{.State.Pid}}', ...ids);
  const former = await state();
  assert.match(await runningContainerd(), /^1\.7\./);
  await withoutFailedRequests(async () => {
    await installContainerd(lab.path('w1', 'system', 'root'));
    await waitFor('the new containerd', deadlineMs, async () =>
      isAtLeast(await runningContainerd(), oldestVersions.containerd),
    );
    await waitFor('an exec in the task', deadlineMs, () =>
      lab.mustDocker('w1', 'exec', id, 'true'),
    );
    await lab.mustDocker('w1', 'pull', baseImage);
    await lab.mustDocker('w1', 'run', '--rm', baseImage, 'true');
  });
  assert.equal(await state(), former);
  for (const each of ids) await lab.mustDocker('w1', 'exec', each, 'true');
  assert.notEqual(await startBeside('third'), oldShim);
  assert.equal(await lab.mustExec('w1', ...runtimesCommand(`${id}*`)), 'crun\n');
  await lab.mustShoal('m1', 'service rm first second third');
}

async function testChanges(): Promise<void> {
  await withoutFailedRequests(async () => {
    await lab.mustShoal('m1', 'service scale shop_web=3');
    await deploy('2', 3);
    await lab.mustShoal('m1', 'service scale shop_web=1');
    await waitFor('one task is left', deadlineMs, async () => {
      const containers = await Promise.all(lab.hosts.map((host) => lab.containers(host)));
      return containers.flat().filter(({ State }) => State === 'running').length === 1;
    });
  });
  for (const client of clients) assert.equal((await echo(client)).version, '2');
}

async function buildError(): Promise<string> {
  return (await lab.exec('m1', ...shoalCommand, 'build', '--no-cache', project)).stderr;
}

async function testBrokenSandbox(): Promise<void> {
  const doctor = async (): Promise<string> =>
    (await lab.exec('m1', ...shoalCommand, 'doctor')).stdout;
  assert.match(await doctor(), /Builds: +ok/);
  await lab.mustExec('m1', 'rm', '/usr/bin/perl');
  assert.match(await doctor(), /pivot_root:\s+not\s+found/);
  const reason = await buildError();
  assert.match(reason, /pivot_root: not found/);
  assert.doesNotMatch(reason, /needs buildah/);
}

async function testWithoutBuildah(): Promise<void> {
  await lab.mustExec('m1', 'rm', '/usr/bin/buildah');
  assert.match(await buildError(), /needs buildah/);
}

describe('two hosts with Debian testing', () => {
  before(boot);
  after(() => lab.down());

  test('the system → has new programs, Rust coreutils and no pivot_root', testPrograms);
  test('the recommended packages → have each program that is not optional', testTable);
  test('init and join → both nodes are ready', testJoin);
  test('a stack that builds on a pulled image → each node serves its route', testDeploy);
  test(
    'containerd 1.7 is upgraded → tasks run on, also in a shared shim, and no request fails',
    testUpgrade,
  );
  test('the stack scales and gets a new build → no request fails', testChanges);
  test("the builds' sandbox lacks a program → doctor and the build name it", testBrokenSandbox);
  test('buildah is missing → the build says so', testWithoutBuildah);
});
