/**
 * A manager's disk is full, lost or damaged. The node reports the problem and the others go on. It
 * returns by itself or by the documented commands, with the state of the swarm.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Lab } from '../support/lab.ts';
import { waitFor } from '../support/wait.ts';
import {
  awaitManagerSocket,
  awaitNode,
  deadlineMs,
  idOf,
  info,
  isReachableManager,
  joinSwarm,
  write,
} from './swarm.ts';

const lab = new Lab();
const victim = 'm3';
const raft = (...parts: readonly string[]): string =>
  lab.path(victim, 'data', 'swarm', 'raft', ...parts);

before(async () => {
  await lab.up('--managers', '3', '--workers', '0', '--disk', `${victim}=128M`);
  await lab.loadImages([victim]);
});
after(() => lab.down());

/** Waits until the victim's `info` shows an error that matches, and returns the error. */
function awaitError(expected: RegExp): Promise<string> {
  return waitFor(`${victim} says what is wrong`, deadlineMs, async () => {
    const { Error: text, LocalNodeState } = await info(lab, victim);
    if (expected.test(text)) return text;
    throw new Error(`${LocalNodeState}: ${text}`);
  });
}

/** Removes the victim from the swarm and lets it join again, with the documented commands. */
async function rejoin(oldId: string): Promise<void> {
  if ((await info(lab, victim)).LocalNodeState !== 'inactive') {
    await lab.mustDocker(victim, 'swarm', 'leave', '--force');
  }
  await waitFor('the others let it go', deadlineMs, async () => {
    await lab.docker('m1', 'node', 'demote', oldId);
    const { code, stderr } = await lab.docker('m1', 'node', 'rm', '--force', oldId);
    if (code !== 0 && !/not found/.test(stderr)) throw new Error(stderr);
    return true;
  });
  await joinSwarm(lab, victim, 'manager', 'm1');
  const id = await idOf(lab, victim);
  assert.notEqual(id, oldId);
  await awaitNode(lab, 'm1', id, 'it votes again', isReachableManager);
  await awaitManagerSocket(lab, victim);
  const services = await lab.mustDocker(victim, 'service', 'ls', '--format', '{{.Name}}');
  assert.match(services, /written-before/);
  assert.match(services, /written-meanwhile/);
}

/** The oldest segment of the log, with the middle and the end of its content. */
function middleOfLog(): { readonly path: string; readonly offset: number; readonly end: number } {
  const folder = raft('wal');
  const [name = ''] = readdirSync(folder).sort();
  const path = join(folder, name);
  const content = readFileSync(path);
  let end = content.length;
  while (end > 0 && content[end - 1] === 0) end--;
  return { path, offset: Math.floor(end / 2), end };
}

const data = (...parts: readonly string[]): string => lab.path(victim, 'data', ...parts);
const docker = (...args: readonly string[]): Promise<string> => lab.mustDocker(victim, ...args);
const running = (): Promise<string> => docker('ps', '--quiet', '--no-trunc');

/** Leaves no free block. The sync frees what the file system had set aside for delayed writes. */
async function fill(): Promise<void> {
  const append = (size: string): string => `dd if=/dev/zero bs=${size} >>${data('ballast')}`;
  await lab.exec(victim, 'sh', '-c', `${append('1M')}; sync ${data('ballast')}; ${append('1k')}`);
}

function awaitConditions(expected: string): Promise<boolean> {
  return waitFor(`node ls shows "${expected}"`, deadlineMs, async () => {
    const format = ['--filter', `name=${victim}`, '--format', '{{.Status}}: {{.Conditions}}'];
    const { stdout } = await lab.shoal('m1', 'node', 'ls', ...format);
    return stdout.trim() === `Ready: ${expected}`.trim();
  });
}

describe('a manager’s disk', () => {
  test('full, also at a restart → containers run on, prune works, new tasks wait for space', async () => {
    const create = ['service', 'create', '--detach', '--no-resolve-image', '--stop-signal', 'KILL'];
    const here = [...create, '--constraint', `node.hostname==${victim}`];
    // Each round writes more than a pipe holds.
    const talk = 'while seq 20000; do date +%s >/dev/shm/alive; sleep 0.5; done';
    await docker(...here, '--name', 'talker', 'busybox', 'sh', '-c', talk);
    await docker(...here, '--name', 'terminal', '--tty', 'busybox', 'sh', '-c', talk);
    await docker('run', '--network', 'none', 'busybox', 'true');
    for (const name of ['talker', 'terminal']) await lab.awaitRunning('m1', name, 1);
    const before = await running();
    await fill();
    const full = `disk full: ${data()}`;
    await awaitConditions(full);
    const events = ['events', '--since', '0', '--until', '0s', '--filter', 'type=node'];
    for (const command of [['node', 'ls'], ['info', '--format', '{{.Warnings}}'], events]) {
      await waitFor(command.join(' '), deadlineMs, async () =>
        (await docker(...command)).includes(full),
      );
    }
    await lab.lab('stop', victim);
    await fill();
    await lab.lab('start', victim);
    await lab.mustDocker('m1', ...here, '--name', 'late', 'busybox', 'sleep', '999');
    await waitFor('the new task says why it waits', deadlineMs, async () =>
      /disk full/.test(await lab.mustDocker('m1', 'service', 'ps', '--no-trunc', 'late')),
    );
    for (const id of before.trim().split('\n')) {
      const alive = (): Promise<string> => docker('exec', id, 'cat', '/dev/shm/alive');
      const last = await alive();
      await waitFor('its output does not block it', deadlineMs, async () => (await alive()) > last);
    }
    await fill();
    const pruned = await docker('system', 'prune', '--all', '--force');
    assert.match(pruned, /Deleted Containers.*untagged: whoami:2/s);
    assert.equal(await running(), before);
    rmSync(data('ballast'));
    await awaitConditions('');
    await lab.awaitRunning('m1', 'late', 1);
    await lab.mustDocker('m1', 'service', 'rm', 'talker', 'terminal', 'late');
  });

  test('read-only at a start without containerd → the node says so, and resumes by itself', async () => {
    const id = (
      await docker('run', '--detach', '--network', 'none', 'busybox', 'sleep', '999')
    ).trim();
    const host = (script: string) => lab.exec(victim, 'sh', '-ec', script);
    await lab.lab('stop', victim);
    const { pid } = JSON.parse((await host('cat /run/shoal/containerd/containerd.pid')).stdout);
    await host(
      `kill -9 ${pid}; mount --bind ${data()} ${data()}; mount -o remount,bind,ro ${data()}`,
    );
    await lab.lab('start', victim);
    const log = `manager stopped (disk read-only: ${raft()})`;
    await awaitConditions(`disk read-only: ${data()}; ${log}`);
    assert.match((await lab.docker(victim, 'swarm', 'leave')).stderr, /Use `--force`/);
    await host(`mount -o remount,bind,rw ${data()}`);
    await awaitConditions('');
    await waitFor('the container has run on', deadlineMs, async () =>
      (await running()).includes(id),
    );
    await docker('rm', '--force', id);
  });

  test('end of the log, a network’s record and a container’s log damaged → all else goes on', async () => {
    const network = (await docker('network', 'create', 'own')).trim();
    const run = async (...args: readonly string[]): Promise<string> =>
      (
        await docker('run', '--detach', '--network', 'own', ...args, 'busybox', 'sleep', '999')
      ).trim();
    const [one, two] = [await run(), await run()];
    const format = '{{.NetworkSettings.Networks.own.IPAddress}}';
    const address = (await docker('inspect', '--format', format, two)).trim();
    await write(lab, 'm1', 'written-last');
    await lab.lab('kill', victim);
    const { path, end } = middleOfLog();
    truncateSync(path, end - 20);
    const record = data('bridges', `${network}.json`);
    writeFileSync(record, '');
    rmSync(data('container-logs', one), { recursive: true });
    writeFileSync(data('container-logs', one), '');
    await lab.lab('start', victim);
    await awaitConditions(`damaged file: ${record}`);
    await awaitNode(lab, 'm1', await idOf(lab, victim), 'it votes again', isReachableManager);
    await awaitManagerSocket(lab, victim);
    assert.match(await docker('service', 'ls'), /written-last/);
    await docker('exec', one, 'ping', '-c', '1', address);
    await docker('rm', '--force', one, two);
    rmSync(record);
  });

  test('one bit flipped within the log → reported as corruption, log unchanged', async () => {
    await write(lab, 'm1', 'written-before');
    const id = await idOf(lab, victim);
    await lab.lab('stop', victim);
    await write(lab, 'm1', 'written-meanwhile');
    const { path, offset } = middleOfLog();
    const content = readFileSync(path);
    content[offset] = (content[offset] ?? 0) ^ 1;
    writeFileSync(path, content);
    await lab.lab('start', victim);
    const problem = await awaitError(/damaged|corrupt/i);
    assert.ok(problem.includes('wal'), problem);
    assert.deepEqual(readFileSync(path), content, 'nothing was cut off or repaired');
    await write(lab, 'm1', 'without-it');
    await rejoin(id);
  });

  test('log deleted → reported, manager does not take part', async () => {
    const id = await idOf(lab, victim);
    await lab.lab('stop', victim);
    rmSync(raft(), { recursive: true });
    await lab.lab('start', victim);
    const problem = await awaitError(/raft|log/i);
    assert.match(problem, /leave|join/, 'and what to do');
    await write(lab, 'm1', 'without-its-log');
    await rejoin(id);
  });

  test('data folder deleted → node inactive, shown as down by the others', async () => {
    const id = await idOf(lab, victim);
    await lab.lab('kill', victim);
    for (const name of readdirSync(data())) {
      if (name !== 'containerd') rmSync(data(name), { recursive: true });
    }
    await lab.lab('start', victim);
    await waitFor(`${victim} is not in a swarm`, deadlineMs, async () => {
      const { LocalNodeState } = await info(lab, victim);
      return LocalNodeState === 'inactive';
    });
    await awaitNode(lab, 'm1', id, 'it is down', ({ Status }) => Status.State === 'down');
    await rejoin(id);
  });
});
