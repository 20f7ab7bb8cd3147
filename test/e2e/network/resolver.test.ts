/**
 * DNS requests from a container's 127.0.0.11 to the resolver of its node, in real namespaces and
 * with the resolver of the C library. Needs root. The test removes everything that it creates.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { runCommand } from '#lib/process/command';
import { NetworkExecutor } from '#machine/network/executor';
import { openKernel } from '#machine/network/kernel/open';
import { planDns } from '#machine/network/resolver/render-dns';
import { renderResolvConf } from '#machine/network/resolver/resolv-conf';

const netnsDirectory = '/run/netns';
const node = `rt${process.pid}-node`;
const container = `rt${process.pid}-c`;
/** `ip netns exec` mounts the files of this folder over those in /etc. */
const etc = `/etc/netns/${container}`;
const address = '10.255.1.5';
const taskCount = 100;
const isRoot = process.getuid?.() === 0;

async function ip(...args: readonly string[]): Promise<void> {
  const { code, stderr } = await runCommand('ip', args, '');
  assert.equal(code, 0, `ip ${args.join(' ')}: ${stderr}`);
}

/** Runs a program in the namespace of the container. */
/** A lookup with an unanswered query outlasts the deadline of `runCommand`, so it fails. */
function inContainer(...command: readonly string[]) {
  const patient = ['env', 'RES_OPTIONS=timeout:30', ...command];
  return runCommand('ip', ['netns', 'exec', container, ...patient], '');
}

function startResolver(): Promise<ChildProcess> {
  const script = join(import.meta.dirname, 'resolver-process.ts');
  const child = spawn(
    'nsenter',
    [
      `--net=${netnsDirectory}/${node}`,
      process.execPath,
      '--conditions=source',
      script,
      address,
      String(taskCount),
    ],
    { stdio: ['ignore', 'pipe', 'inherit'], cwd: join(import.meta.dirname, '..', '..', '..') },
  );
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code) => reject(new Error(`the resolver ended with ${code}`)));
    child.stdout.once('data', () => resolve(child));
  });
}

describe('resolver in namespaces', {
  skip: isRoot ? false : 'needs root',
  timeout: 300_000,
}, () => {
  let resolver: ChildProcess;

  before(async () => {
    for (const name of [node, container]) {
      await ip('netns', 'add', name);
      await ip('-n', name, 'link', 'set', 'lo', 'up');
    }
    await ip(
      ...['-n', node, 'link', 'add', 'up0', 'type', 'veth', 'peer', 'eth0', 'netns', container],
    );
    await ip('-n', node, 'link', 'set', 'up0', 'up');
    await ip('-n', node, 'address', 'add', '169.254.200.1/30', 'dev', 'up0');
    await ip('-n', node, 'route', 'add', address, 'dev', 'up0');
    await ip('-n', container, 'link', 'set', 'eth0', 'up');
    await ip('-n', container, 'address', 'add', `${address}/32`, 'dev', 'eth0');
    await ip('-n', container, 'route', 'add', '169.254.200.1', 'dev', 'eth0');
    const executor = new NetworkExecutor({
      kernel: openKernel({ netnsDirectory }, { run: runCommand }),
    });
    // Apply the plan twice, because it must be idempotent.
    for (let round = 0; round < 2; round++) {
      await executor.submit('test', planDns(container, 'eth0'));
    }
    await mkdir(etc, { recursive: true });
    const nowhere = { nameservers: [], search: [], options: [] };
    await writeFile(
      join(etc, 'resolv.conf'),
      renderResolvConf({ nameservers: [], search: [], options: [] }, nowhere),
    );
    resolver = await startResolver();
  });

  after(async () => {
    resolver?.removeAllListeners('exit');
    resolver?.kill('SIGKILL');
    await rm(etc, { recursive: true, force: true });
    for (const name of [node, container]) await ip('netns', 'delete', name);
  });

  test('getent: service → its virtual address, at once', async () => {
    const { stdout } = await inContainer('getent', 'ahosts', 'web');
    assert.match(stdout, /^10\.0\.1\.2 +STREAM web\n/);
  });

  test('getent: more addresses than fit into a datagram → all of them, by TCP', async () => {
    const { stdout } = await inContainer('getent', 'ahosts', 'tasks.web');
    assert.equal(stdout.match(/STREAM/g)?.length, taskCount);
  });

  test('getent: address → name of its container', async () => {
    const { stdout } = await inContainer('getent', 'hosts', '10.0.1.17');
    assert.match(stdout, /^10\.0\.1\.17 +web\.7\.t7\.backend\n/);
  });

  test('getent: unknown name → not found, at once', async () => {
    const { code } = await inContainer('getent', 'ahosts', 'nobody.example');
    assert.equal(code, 2);
  });
});
