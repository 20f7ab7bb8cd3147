/**
 * A swarm leaves the networks of its machines alone. The switch is the router of further subnets,
 * and has the servers in them.
 */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { assertOutside } from '../membership/joining.ts';
import { bareLab as lab, leaveAll } from '../support/bare-lab.ts';
import type { CommandResult } from '../support/command.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { repeated } from './support.ts';

const deadlineMs = 90_000;
const cli = join(import.meta.dirname, '../../../dist/services/cli/main.js');
const undos: (() => Promise<unknown>)[] = [];

/** Runs `ip OBJECT add …` on a host, and removes the object after the test. */
async function add(host: string, object: 'address' | 'route', rest: string): Promise<void> {
  await lab.mustExec(host, 'ip', object, 'add', ...rest.split(' '));
  undos.push(() => lab.exec(host, 'ip', object, 'del', ...rest.split(' ')));
}

/** Gives the host the address PREFIX.4, and routes to `destinations` through the switch. */
async function connect(host: string, prefix: string, ...destinations: string[]): Promise<void> {
  await add('switch', 'address', `${prefix}.1/24 dev br0`);
  await add(host, 'address', `${prefix}.4/24 dev eth0`);
  for (const destination of destinations)
    await add(host, 'route', `${destination} via ${prefix}.1`);
}

async function joinTo(manager: string, host: string, own: string): Promise<CommandResult> {
  const token = (await lab.mustShoal('m1', 'swarm join-token -q worker')).trim();
  return lab.shoal(host, 'swarm', 'join', '--token', token, '--advertise-addr', own, manager);
}

async function taskReaches(host: string, address: string): Promise<void> {
  const { Id = '' } = (await lab.containers(host)).find(({ State }) => State === 'running') ?? {};
  const wget = ['timeout', '10', 'wget', '-qO-', `http://${address}:8099/`];
  assert.equal(await lab.mustDocker(host, 'exec', Id, ...wget), 'outside');
}

function bothAnswer(from: string, url: string, flags = ''): Promise<boolean> {
  return waitFor(`both tasks answer ${from} at ${url}`, deadlineMs, async () => {
    const { stdout } = await lab.exec(
      from,
      'sh',
      '-c',
      `curl -s -m 5 ${flags} ${repeated(url, 4)}`,
    );
    return new Set(stdout.match(/hostname: \S+/g)).size === 2;
  });
}

async function cloudSubnets(): Promise<void> {
  await connect('m1', '10.240.0', '10.240.64.0/24', '10.0.1.0/24');
  await connect('w1', '10.240.64', '10.240.0.0/24', '10.0.1.0/24');
  await add('switch', 'address', '10.0.1.50/24 dev br0');
  await lab.mustDocker('m1', 'swarm', 'init', '--advertise-addr', '10.240.0.4');
  const joined = await joinTo('10.240.0.4', 'w1', '10.240.64.4');
  assert.deepEqual([joined.code, joined.stderr], [0, '']);
  await lab.mustDocker('m1', 'swarm', 'update', '--task-history-limit', '3');
  assert.match(await lab.mustShoal('m1', 'info'), /Gateway Range: 10\.224\.0\.0\/12/);
  // Swarm would give the second network 10.0.1.0/24.
  for (const name of ['one', 'two']) await lab.mustShoal('m1', `network create -d overlay ${name}`);
  const flags = '--mode global --network one --network two -p 8080:80 --route web.test:80';
  await lab.mustShoal(
    'm1',
    `service create -d --name web ${flags} --stop-grace-period 1s whoami:1`,
  );
  await lab.awaitRunning('m1', 'web', 2, deadlineMs);
  for (const [host, address] of Object.entries({ m1: '10.240.0.4', w1: '10.240.64.4' })) {
    await bothAnswer('switch', `http://${address}:8080/`);
    await bothAnswer('switch', 'https://web.test/', `-k --resolve web.test:443:${address}`);
    await taskReaches(host, '10.0.1.50');
    await bothAnswer(host, 'http://127.0.0.1:8080/');
  }
  const { Id = '' } = (await lab.containers('w1'))[0] ?? {};
  await waitFor('both tasks answer through the overlay', deadlineMs, async () => {
    const script = 'for i in 1 2 3 4 5 6; do timeout 5 wget -qO- http://web/; done';
    const answers = await lab.mustDocker('w1', 'exec', Id, 'sh', '-c', script);
    return new Set(answers.match(/hostname: \S+/g)).size === 2;
  });
  const hiding = ['network', 'create', '-d', 'overlay', '--subnet', '10.0.1.0/25', 'db'];
  assert.match((await lab.shoal('m1', ...hiding)).stderr, /uses 10\.0\.1\.0\/24, which overlaps/);
  assert.match(await lab.mustShoal('m1', 'status --all'), /10\.0\.1\.0\/25.* network db/s);
}

async function clashAtJoin(): Promise<void> {
  await add('switch', 'address', '10.244.0.9/32 dev br0');
  await lab.mustDocker('m1', 'swarm', 'init');
  await lab.mustShoal(
    'm1',
    'service create -d --name web -p 8080:80 --stop-grace-period 1s whoami:1',
  );
  await lab.awaitRunning('m1', 'web', 1, deadlineMs);
  // Only the default route leads there, so the node cannot know that the address is in use.
  await taskReaches('m1', '10.244.0.9');
  const curl = ['curl', '-sf', '-m', '5', '--interface', '10.244.0.9', 'http://10.77.0.11:8080/'];
  await waitFor('a client in the gateway range', deadlineMs, () => lab.mustExec('switch', ...curl));

  await add('w1', 'route', '10.240.0.0/16 via 10.77.0.254');
  const { stderr } = await joinTo('10.77.0.11', 'w1', '10.77.0.21');
  assert.match(stderr, /uses 10\.240\.0\.0\/16, which overlaps 10\.240\.0\.0\/23.* of node m1/);
  assert.equal((await lab.nodes('m1')).length, 1);
  await assertOutside('w1');
  await lab.mustDocker('m1', 'swarm', 'leave', '--force');
  const [, wayOut = ''] = /"shoal (swarm init --gateway-range \S+)"/.exec(stderr) ?? [];
  await lab.mustShoal('m1', wayOut);
  assert.equal((await joinTo('10.77.0.11', 'w1', '10.77.0.21')).code, 0);
}

async function laterClash(): Promise<void> {
  const doctor = async (): Promise<string> => (await lab.exec('w1', 'node', cli, 'doctor')).stdout;
  await lab.mustDocker('m1', 'swarm', 'init');
  await joinTo('10.77.0.11', 'w1', '10.77.0.21');
  await lab.mustShoal('m1', 'network create -d overlay one');
  await lab.mustShoal(
    'm1',
    'service create -d --name web --mode global --network one --stop-grace-period 1s whoami:1',
  );
  await lab.awaitRunning('m1', 'web', 2, deadlineMs);
  await add('w1', 'route', '10.0.0.0/16 via 10.77.0.254');
  await add('w1', 'route', '10.240.2.0/24 via 10.77.0.254');
  const report = await doctor();
  assert.match(report, /PROBLEM +this machine uses 10\.240\.2\.0\/24, .* gateway block/);
  assert.match(report, /advice +this machine uses 10\.0\.0\.0\/16, .* of network one/);
  await lab.mustDocker('w1', 'swarm', 'leave');
  await lab.mustShoal('m1', 'node rm --force w1');
  const joined = await joinTo('10.77.0.11', 'w1', '10.77.0.21');
  assert.match(joined.stderr, /warning: this machine uses 10\.0\.0\.0\/16, .* of network one/);
  await lab.awaitRunning('m1', 'web', 2, deadlineMs);
  assert.doesNotMatch(await doctor(), /gateway block/);
}

export function hostNetworks(): void {
  let server = '';
  before(async () => {
    const pages = join(lab.directory, 'outside');
    mkdirSync(pages, { recursive: true });
    writeFileSync(join(pages, 'index.html'), 'outside');
    server = await lab.spawn(
      'switch',
      'outside',
      'busybox',
      'httpd',
      '-f',
      '-p',
      '8099',
      '-h',
      pages,
    );
  });
  afterEach(async () => {
    await leaveAll();
    for (const undo of undos.splice(0).reverse()) await undo();
  });
  after(() => lab.exec('switch', 'kill', server));

  test(
    'nodes in 10.240.0.0/24 and 10.240.64.0/24 → overlays, ports, routes and 10.0.1.0/24 work',
    cloudSubnets,
  );
  test(
    'others use the gateway range → still reached; a clash refuses a join, and names a way out',
    long,
    clashAtJoin,
  );
  test(
    'a node gets routes into its block and an overlay → doctor names both, and a way out',
    long,
    laterClash,
  );
}
