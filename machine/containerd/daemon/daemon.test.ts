import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import files, { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http2';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { type handleUnaryCall, Server, ServerCredentials } from '@grpc/grpc-js';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import {
  identify,
  isAlive,
  isProgramReplaced,
  parseStartTicks,
  readIdentity,
  writeIdentity,
} from '#lib/process-identity';
import { seededRandom } from '#lib/random';
import { createVersionResponse, VersionService } from '#proto/gen/containerd/version';
import { NodeConditions } from '../../conditions/node-conditions.ts';
import { never, withCode } from '../../runtime/testing/runtime-suite.ts';
import { daemonPaths, renderDaemonConfig } from './config.ts';
import { PrivateContainerd } from './daemon.ts';
import { privateContainerd, skippingClock } from './testing/private-containerd.ts';

it('configuration: rendered → own directories, no CRI plugin', () => {
  const text = renderDaemonConfig(daemonPaths('/var/lib/shoal', '/run/shoal'));
  assert.match(text, /^version = 2\n/);
  assert.match(text, /^root = "\/var\/lib\/shoal\/containerd\/root"$/m);
  assert.match(text, /^state = "\/run\/shoal\/containerd\/state"$/m);
  assert.match(text, /^ {2}address = "\/run\/shoal\/containerd\/containerd.sock"$/m);
  const dependent = ['podsandbox.controller.v1.podsandbox', 'grpc.v1.sandbox-controllers'];
  for (const plugin of ['grpc.v1.cri', 'cri.v1.images', 'cri.v1.runtime', ...dependent]) {
    assert.ok(text.includes(`"io.containerd.${plugin}",`), plugin);
  }
});

it('configuration: quotes in a path → escaped', () => {
  const text = renderDaemonConfig(daemonPaths('/var/a"b', '/run/shoal'));
  assert.match(text, /root = "\/var\/a\\"b\/containerd\/root"/);
});

it('paths: socket path too long for the kernel → invalid_argument', () => {
  const long = `/run/${'x'.repeat(90)}`;
  assert.throws(() => daemonPaths('/var/lib/shoal', long), withCode('invalid_argument'));
});

it('start ticks: name with spaces and parentheses → field 22; zombie → 0', () => {
  const rest = Array.from({ length: 20 }, (_, index) => (index === 18 ? '777' : `${index}`));
  assert.equal(parseStartTicks(`12 (a) b (c)) S ${rest.join(' ')}`), 777);
  assert.equal(parseStartTicks(`12 (x) Z ${rest.join(' ')}`), 0);
  assert.equal(parseStartTicks(''), 0);
});

it('identity: this process → alive; another start time or boot → not alive', async (context) => {
  const own = await identify(process.pid);
  if (own === undefined) {
    context.skip('needs /proc');
    return;
  }
  assert.equal(await isAlive(own), true);
  assert.equal(await isAlive({ ...own, startTicks: own.startTicks - 1 }), false);
  assert.equal(await isAlive({ ...own, bootId: 'other' }), false);
});

it('identity: checked again → reads only one file', async (context) => {
  const own = await identify(process.pid);
  if (own === undefined) {
    context.skip('needs /proc');
    return;
  }
  const reads = [context.mock.method(files, 'readFile'), context.mock.method(fs, 'readFileSync')];
  syncBuiltinESMExports();
  try {
    assert.equal(await isAlive(own), true);
    assert.deepEqual(
      reads.flatMap((read) => read.mock.calls.map((call) => call.arguments[0])),
      [`/proc/${own.pid}/stat`],
    );
  } finally {
    for (const read of reads) read.mock.restore();
    syncBuiltinESMExports();
  }
});

it('program: replaced by another file → true; removed or unchanged → false', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-program-'));
  const program = join(folder, 'sleep');
  await copyFile('/bin/sleep', program);
  const child = spawn(program, ['600'], { stdio: 'ignore' });
  try {
    await once(child, 'spawn');
    const pid = child.pid ?? 0;
    if ((await identify(pid)) === undefined) {
      context.skip('needs /proc');
      return;
    }
    assert.equal(await isProgramReplaced(pid), false);
    await rm(program);
    assert.equal(await isProgramReplaced(pid), false);
    await copyFile('/bin/sleep', program);
    assert.equal(await isProgramReplaced(pid), true);
  } finally {
    child.kill('SIGKILL');
    await rm(folder, { recursive: true, force: true });
  }
});

it('pid file: written → read back; missing or damaged → undefined', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-pid-'));
  try {
    const path = join(folder, 'pid');
    assert.equal(await readIdentity(path), undefined);
    const identity = { pid: 5, startTicks: 6, bootId: 'b' };
    await writeIdentity(path, identity);
    assert.deepEqual(await readIdentity(path), identity);
    await writeFile(path, '12\n');
    assert.equal(await readIdentity(path), undefined);
    await writeFile(path, '{');
    assert.equal(await readIdentity(path), undefined);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});

/** Starts a server on containerd's socket that answers version requests. */
async function answerAt(socketPath: string): Promise<Server> {
  const { path, request, response } = VersionService.methods.version;
  const answer = createVersionResponse({ version: '1', revision: '1' });
  const handler: handleUnaryCall<unknown, typeof answer> = (_call, respond) =>
    respond(null, answer);
  const server = new Server();
  const encode = (message: typeof answer): Buffer => Buffer.from(response.encode(message));
  server.register(path, handler, encode, request.decode, 'unary');
  await mkdir(dirname(socketPath), { recursive: true });
  const bind = promisify(server.bindAsync.bind(server));
  await bind(`unix://${socketPath}`, ServerCredentials.createInsecure());
  return server;
}

/** A containerd that runs and answers. `events` has each attempt to start another one. */
async function runningContainerd(context: TestContext, shimVersions: number[]) {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-upgraded-'));
  const program = join(folder, 'program');
  await copyFile('/bin/sleep', program);
  const old = spawn(program, ['600'], { stdio: 'ignore' });
  await once(old, 'spawn');
  const identity = (await identify(old.pid ?? 0)) ?? assert.fail('needs /proc');
  const events: string[] = [];
  let stopping = new AbortController();
  let endMs = 0;
  const clock = skippingClock((nowMs) => {
    if (nowMs >= endMs) stopping.abort(new ShoalError('cancelled', 'seen enough'));
  });
  const conditions = new NodeConditions({ log: nullLogger });
  const daemon = privateContainerd(folder, program, {
    ...{ clock, conditions },
    findShims: async () => shimVersions.map((version) => ({ version })),
    beforeStart: async () => {
      events.push((await isAlive(identity)) ? 'start beside the old one' : 'start');
      stopping.abort(new ShoalError('cancelled', 'seen enough'));
      throw new ShoalError('cancelled', 'not started');
    },
  });
  const server = await answerAt(daemon.paths.socket);
  context.after(async () => {
    old.kill('SIGKILL');
    server.forceShutdown();
    await rm(folder, { recursive: true, force: true });
  });
  await writeIdentity(daemon.paths.pidFile, identity);
  await writeFile(daemon.paths.logFile, '');
  await daemon.ensure(never);
  const install = async (script: string): Promise<void> => {
    await rm(program);
    await writeFile(program, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  };
  const superviseForAMinute = (): Promise<void> => {
    stopping = new AbortController();
    endMs = clock.monotonic() + 60_000;
    return daemon.supervise(stopping.signal);
  };
  const refusals = (): boolean[] => conditions.all.map(({ refusesTasks }) => refusesTasks);
  return { daemon, old, identity, events, refusals, install, superviseForAMinute };
}

const onLinux = { skip: process.platform !== 'linux' && 'needs /proc' };
const version1 = 'echo containerd github.com/containerd/containerd 1.6.20~ds1 1.6.20~ds1-1';
const version2 = 'echo containerd containerd.io v2.1.5 fcd43222';

it('upgraded while the daemon was away → ended, then the new one started', onLinux, async (t) => {
  const { daemon, events, install } = await runningContainerd(t, [2]);
  assert.deepEqual(events, [], 'untouched, it is used as it is');
  await install(version2);
  await assert.rejects(daemon.ensure(never), /not started/);
  assert.deepEqual(events, ['start']);
});

it('upgraded under the daemon → restarted once the new program works', onLinux, async (t) => {
  const { identity, events, install, superviseForAMinute } = await runningContainerd(t, [2, 3]);
  await install('exit 127');
  await superviseForAMinute();
  assert.deepEqual([events, await isAlive(identity)], [[], true]);
  await install(version2);
  await superviseForAMinute();
  assert.deepEqual(events, ['start']);
});

it('downgraded below its shims → the former one runs until they have ended', onLinux, async (t) => {
  const shims = [2, 3];
  const node = await runningContainerd(t, shims);
  await node.install(version1);
  await node.superviseForAMinute();
  await node.daemon.ensure(never);
  assert.deepEqual([node.events, node.refusals()], [[], [false]]);
  assert.equal(await isAlive(node.identity), true);
  shims.pop();
  await node.superviseForAMinute();
  assert.deepEqual([node.events, node.refusals()], [['start'], []]);
});

it('downgraded below its shims, and dead → waits for a version that fits', onLinux, async (t) => {
  const { daemon, old, events, refusals, install } = await runningContainerd(t, [3]);
  await mkdir(join(daemon.paths.root, 'io.containerd.snapshotter.v1.native/snapshots'), {
    recursive: true,
  });
  await install(version1);
  old.kill('SIGKILL');
  await once(old, 'exit');
  await assert.rejects(daemon.ensure(never), /Install containerd 2 again, or reboot this node/);
  assert.deepEqual([events, refusals()], [[], [true]]);
  assert.equal(await daemon.snapshotterIfWaiting(), 'native');
  await install('exit 127');
  await assert.rejects(daemon.ensure(never), /--version" fails/);
  await install(version2);
  await assert.rejects(daemon.ensure(never), /not started/);
  assert.deepEqual([events, refusals()], [['start'], []]);
});

it('running and answering → process checked every period, pinged rarely', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-idle-'));
  const program = spawn('sleep', ['600'], { stdio: 'ignore' });
  const stopping = new AbortController();
  let server: Server | undefined;
  let questions = 0;
  const pinged = createServer().on('connection', () => questions++);
  let looks = 0;
  const clock = skippingClock((nowMs) => {
    looks++;
    if (nowMs >= 120_000) stopping.abort(new ShoalError('cancelled', 'seen enough'));
  });
  try {
    await once(program, 'spawn');
    const identity = await identify(program.pid ?? 0);
    if (identity === undefined) {
      context.skip('needs /proc');
      return;
    }
    const daemon = new PrivateContainerd(
      { dataRoot: folder, execRoot: folder, binary: 'no-such-program' },
      { clock, random: seededRandom(1), logger: nullLogger },
    );
    await writeIdentity(daemon.paths.pidFile, identity);
    await writeFile(daemon.paths.logFile, '');
    server = await answerAt(daemon.paths.socket);
    await daemon.ensure(never);
    await rm(daemon.paths.socket);
    await once(pinged.listen(daemon.paths.socket), 'listening');
    await daemon.supervise(stopping.signal);
    assert.ok(questions >= 2 && questions <= 7, `${questions} questions in two minutes`);
    assert.ok(looks >= 60, `${looks} looks`);
    assert.equal(daemon.pid, program.pid);
  } finally {
    stopping.abort();
    program.kill('SIGKILL');
    server?.forceShutdown();
    pinged.close();
    await rm(folder, { recursive: true, force: true });
  }
});

it(
  'stopped by a signal → killed, and a condition for a while after the restart',
  onLinux,
  async (t) => {
    const { daemon, old, events, refusals, superviseForAMinute } = await runningContainerd(t, [2]);
    const { socket } = daemon.paths;
    old.kill('SIGSTOP');
    await files.rename(socket, `${socket}.away`);
    for (let minute = 0; minute < 3 && events.length === 0; minute++) await superviseForAMinute();
    assert.deepEqual([events, refusals()], [['start'], [false]]);
    await files.rename(`${socket}.away`, socket);
    await superviseForAMinute();
    assert.deepEqual(refusals(), [false]);
    await superviseForAMinute();
    assert.deepEqual(refusals(), []);
  },
);
