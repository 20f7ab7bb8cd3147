/**
 * The life of the Debian package on two hosts that have no checkout: install, form a swarm, run a
 * service, upgrade, remove, purge.
 */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { mustRun } from '../support/command.ts';
import { Lab } from '../support/lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const ownSystem = join(import.meta.dirname, 'own-system.sh');
const deadlineMs = 60_000;
const nextVersion = '99.0.0';
const hosts = ['m1', 'w1'] as const;
const lab = new Lab();

/** Runs a command on a host as its administrator does, with the default socket of the API. */
async function on(host: string, ...command: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await lab.exec(host, 'env', '-u', 'DOCKER_HOST', ...command);
  assert.equal(code, 0, `${host}: ${command.join(' ')}\n${stdout}${stderr}`);
  return stdout;
}

async function buildPackage(): Promise<string> {
  const args = ['--node', 'system', '--output', lab.directory];
  return (await mustRun(join(root, 'infra', 'package.sh'), args)).trim();
}

/** Makes the package of a later release from one of this commit. */
async function makeNext(archive: string): Promise<string> {
  const tree = join(lab.directory, 'next');
  const next = `${tree}.deb`;
  await mustRun('dpkg-deb', ['--raw-extract', archive, tree]);
  await mustRun('sed', ['-i', `s/^Version: .*/Version: ${nextVersion}/`, `${tree}/DEBIAN/control`]);
  const version = `s/"version": "[^"]*"/"version": "${nextVersion}"/`;
  await mustRun('sed', ['-i', version, `${tree}/usr/lib/shoal/package.json`]);
  await mustRun('dpkg-deb', ['--root-owner-group', '-Znone', '--build', tree, next]);
  return next;
}

/** Triggers of other packages would only spend seconds on the index of the man pages. */
function dpkg(host: string, ...args: readonly string[]): Promise<string> {
  return on(host, 'dpkg', '--no-triggers', ...args);
}

/**
 * The machine has what shoal depends on, but maybe a Node.js from elsewhere, and no certificates if
 * it never uses the internet.
 */
function install(host: string, archive: string): Promise<string> {
  return dpkg(host, '--ignore-depends=nodejs,ca-certificates', '--install', archive);
}

async function runningContainers(): Promise<readonly string[]> {
  const containers = await Promise.all(hosts.map((host) => lab.containers(host)));
  return containers.flat().map(({ Id, State }) => `${Id} ${State}`);
}

/** The directory in /proc of a container on the host. */
async function containerProcess(host: string): Promise<string> {
  const [container] = await lab.containers(host);
  const { State } = await lab.get<{ readonly State: { readonly Pid: number } }>(
    host,
    `/containers/${container?.Id}/json`,
  );
  return `/proc/${State.Pid}`;
}

describe('Debian package on hosts without a checkout', () => {
  let archive = '';

  before(async () => {
    lab.environment.SHOAL_NODE = process.execPath;
    lab.environment.SHOALD = '';
    await lab.up('--bare', '--managers', '1', '--workers', '1');
    archive = await buildPackage();
    for (const host of hosts) await on(host, ownSystem, 'mount', lab.path(host, 'data'));
  });
  after(() => lab.down());

  test('install → programs, man pages and completion are there', async () => {
    await Promise.all(hosts.map((host) => install(host, archive)));
    assert.match(await on('m1', '/usr/bin/shoald', '--version'), /^shoald version \d/);
    assert.match(await on('m1', '/usr/bin/shoal', '--help'), /^Usage: shoal /);
    const completion = '. /usr/share/bash-completion/completions/shoal; complete -p shoal';
    assert.match(await on('m1', 'bash', '-c', completion), /_shoal/);
  });

  test('install → needrestart leaves shoald alone, and keeps its other exceptions', async () => {
    const script = `our %nrconf = (override_rc => { qr(^dbus) => 0 });
      do '/etc/needrestart/conf.d/shoal.conf';
      for my $unit (@ARGV) {
        print "$unit " if grep { $unit =~ $_ && !$nrconf{override_rc}{$_} } keys %{$nrconf{override_rc}};
      }`;
    const units = ['dbus.service', 'shoald.service', 'ssh.service'];
    assert.equal(await on('m1', 'perl', '-e', script, ...units), 'dbus.service shoald.service ');
  });

  test('swarm init, join, service create → a task on each host, published port answers', async () => {
    lab.environment.SHOALD = '/usr/bin/shoald';
    lab.environment.SHOALD_ARGS = '--data-root /var/lib/shoal';
    await Promise.all(hosts.map((host) => lab.lab('start', host)));
    await on('m1', 'shoal', 'swarm', 'init');
    const token = (await on('m1', 'shoal', 'swarm', 'join-token', '-q', 'worker')).trim();
    await on('w1', 'shoal', 'swarm', 'join', '--token', token, 'm1:2377');
    await lab.loadImages(hosts);
    const create = ['service', 'create', '-d', '--name', 'web', '--mode', 'global'];
    await on('m1', 'shoal', ...create, '-p', '8080:80', 'whoami:1');
    await lab.awaitRunning('m1', 'web', hosts.length, deadlineMs);
    await waitFor('the published port answers', deadlineMs, async () => {
      return (await on('w1', 'curl', '--silent', '--fail', 'http://m1:8080')) !== '';
    });
  });

  test('upgrade: newer package, daemons restarted → new version, same containers', async () => {
    const running = await runningContainers();
    const next = await makeNext(archive);
    for (const host of hosts) {
      await install(host, next);
      await lab.lab('stop', host);
      await lab.lab('start', host);
      const version = await on(host, 'shoal', 'version', '--format', '{{.Server.Version}}');
      assert.equal(version.trim(), nextVersion);
    }
    assert.equal(running.length, hosts.length);
    assert.deepEqual(await runningContainers(), running);
  });

  test(
    'purge of a node with a swarm and a volume → both kept and named, containers run on',
    long,
    async () => {
      await on('m1', 'shoal', 'volume', 'create', 'orders');
      const process = await containerProcess('m1');
      await lab.lab('stop', 'm1');
      const { code, stderr } = await lab.exec('m1', ownSystem, 'purge');
      assert.equal(code, 0, stderr);
      assert.match(stderr, /is kept, because it has:\n.* in a swarm\n +volume orders\n/);
      assert.match(stderr, /rm -r \/var\/lib\/shoal$/m);
      await install('m1', archive);
      await lab.lab('start', 'm1');
      await lab.awaitRunning('m1', 'web', hosts.length, deadlineMs);
      await on('m1', 'test', '-e', process, '-a', '-d', '/var/lib/shoal/volumes/orders/_data');
    },
  );

  test('remove → containers run on, settings and data kept; purge with the data → all gone', async () => {
    const process = await containerProcess('w1');
    const settings = '/etc/default/shoald';
    // With systemd, the package stops the daemon.
    await lab.lab('stop', 'w1');
    await dpkg('w1', '--remove', 'shoal');
    await on('w1', 'test', '!', '-e', '/usr/bin/shoald');
    await on('w1', 'test', '-e', process, '-a', '-e', settings, '-a', '-e', '/var/lib/shoal/swarm');
    await on('w1', 'SHOAL_PURGE_DATA=yes', ownSystem, 'purge');
    await on('w1', 'test', '!', '-e', process, '-a', '!', '-e', settings);
    assert.deepEqual(readdirSync(lab.path('w1', 'data')), []);
  });
});
