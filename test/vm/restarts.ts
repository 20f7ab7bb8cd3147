/** systemd restarts the daemon, a machine reboots, and a machine loses power. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { assertConfined, awaitShareLog } from './containers.ts';
import { eventually, type Host, type VmLab } from './lab.ts';
import { awaitPair } from './network.ts';
import { awaitWeb } from './web.ts';

const daemonPid = 'systemctl show --property MainPID --value shoald';

async function awaitWholeSwarm(lab: VmLab): Promise<void> {
  await lab.awaitReady();
  await awaitWeb(lab);
  await awaitPair(lab, 'plain');
  await awaitPair(lab, 'vault');
}

async function killedDaemon(lab: VmLab): Promise<void> {
  const before = await lab.processes('w1');
  const pid = await lab.sh('w1', daemonPid);
  await lab.lab('kill', 'w1');
  assert.deepEqual(await eventually('shoald answers', () => lab.processes('w1')), before);
  assert.notEqual(await lab.sh('w1', daemonPid), pid);
  await awaitWholeSwarm(lab);
  assert.deepEqual(await lab.processes('w1'), before);
}

async function reboot(lab: VmLab): Promise<void> {
  await lab.lab('reboot', 'w1');
  // The task could write its last line only while the network and the share were still there.
  await awaitShareLog(lab, 'start', 'stop', 'start');
  await awaitWholeSwarm(lab);
  await assertConfined(lab, 'share');
  assert.match(await lab.sh('w1', 'ufw status'), /^Status: active/);
  const journal = await lab.sh('w1', 'journalctl --boot=-1 --identifier=systemd --output=cat');
  assert.match(journal, /^Stopped shoald\.service/m);
  assert.doesNotMatch(journal, /timed out|Failed unmounting/);
}

/** Turns off the kernel's periodic writeback, so that only what a program syncs is safe. */
const holdWrites = `echo 0 >/proc/sys/vm/dirty_writeback_centisecs
  mount -o remount,commit=3600 /; sync`;

/** Runs `acknowledged`, cuts the power right after it, and boots the host again. */
async function cutAfter(lab: VmLab, host: Host, acknowledged: () => Promise<void>): Promise<void> {
  await lab.sh(host, holdWrites);
  await acknowledged();
  await lab.sh(host, 'echo lost >unsynced');
  await lab.lab('power-cut', host);
  await lab.lab('power-on', host);
  assert.equal((await lab.exec(host, 'cat', 'unsynced')).stdout, '', 'the cut loses writes');
}

async function cutOfManager(lab: VmLab): Promise<void> {
  const m1 = (...args: readonly string[]): Promise<string> => lab.mustDocker('m1', ...args);
  const file = join(lab.directory, 'config');
  writeFileSync(file, 'kept');
  const before = await lab.processes('w1');
  await cutAfter(lab, 'm1', async () => {
    await m1('volume', 'create', '--label', 'state=kept', 'kept');
    await m1('config', 'create', 'kept', file);
  });
  await awaitWholeSwarm(lab);
  assert.equal(await m1('config', 'inspect', '-f', '{{printf "%s" .Spec.Data}}', 'kept'), 'kept');
  assert.equal(await m1('volume', 'inspect', '-f', '{{.Labels.state}}', 'kept'), 'kept');
  const after = await lab.processes('w1');
  for (const each of before) assert.ok(after.includes(each), `${each} still runs on the worker`);
}

async function cutOfWorker(lab: VmLab): Promise<void> {
  const w1 = (...args: readonly string[]): Promise<string> => lab.mustDocker('w1', ...args);
  const always = ['--detach', '--network', 'none', '--restart', 'always', '--name', 'always'];
  await cutAfter(lab, 'w1', async () => {
    await w1('run', ...always, 'whoami:1');
    const archive = join(lab.directory, 'files.tar');
    await w1('export', '--output', archive, 'always');
    await w1('import', archive, 'imported');
  });
  await awaitShareLog(lab, 'start', 'stop', 'start', 'start');
  await awaitWholeSwarm(lab);
  assert.equal(await w1('inspect', '-f', '{{.State.Status}}', 'always'), 'running');
  assert.equal(await w1('run', '--rm', '--network', 'none', 'imported', 'echo', 'whole'), 'whole');
}

export function restarts(lab: VmLab): void {
  test('a killed daemon → systemd starts it, and the containers stay', () => killedDaemon(lab));
  test('a reboot of the worker → its tasks stop cleanly, and run again', () => reboot(lab));
  test('a power cut of the worker → it returns, with a new image whole', () => cutOfWorker(lab));
  test("a power cut of the manager → nothing is lost, the worker's tasks stay", () =>
    cutOfManager(lab));
}
