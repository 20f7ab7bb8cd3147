/** Tasks that share shims: what a dead or hanging shim takes with it, and what outlives containerd. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import protobuf from 'protobufjs';
import { nullLogger } from '#lib/log';
import { signalProcess } from '#lib/process/start';
import { identify, parentOf } from '#lib/process-identity';
import { isAtLeast } from '#lib/program-finder';
import { FakeClock } from '#lib/testing/fake-clock';
import { shortId } from '#lib/text/human';
import { NodeConditions } from '#machine/conditions/node-conditions';
import type { ContainerdRuntime } from '#machine/containerd/containerd';
import { findShimProcesses, findShims } from '#machine/containerd/shims/find-shims';
import { askPeriodMs, askShim, ShimWatch } from '#machine/containerd/shims/shim-watch';
import { callTtrpc } from '#machine/containerd/shims/ttrpc';
import { plainExecRequest } from '#machine/oci/exec-process';
import { ownId, readLogs, requestOf } from '#machine/runtime/testing/runtime-suite';
import type { ContainerRequest } from '#machine/runtime/types';
import { long } from '../support/long.ts';
import { expectedRuntime, runtimesCommand } from '../support/runtimes.ts';
import { createFixture, type Fixture, image, load, never, skipReason, until } from './support.ts';

const script = 'trap "exit 7" TERM; echo ready; sleep 1000 & wait';

interface Started {
  readonly id: string;
  readonly pid: number;
  readonly shim: number;
}

let fixture: Fixture;
let runtime: ContainerdRuntime;

/** `name` is `STACK.SERVICE.SLOT`. */
async function start(name: string, changes: Partial<ContainerRequest> = {}): Promise<Started> {
  const [id, [stack = '', serviceId = '', slot]] = [ownId(name), name.split('.')];
  const replica = { stack, serviceId, slot: Number(slot) };
  await runtime.containers.create(
    requestOf(id, image, ['sh', '-c', script], { replica, ...changes }),
  );
  const { pid } = await runtime.containers.start(id);
  await until(`${name} is ready`, async () => (await readLogs(runtime, id)).length > 0);
  return { id, pid, shim: parentOf(pid) };
}

function startDatabase(stack: string): Promise<Started> {
  const source = fixture.folder;
  const volume = {
    type: 'bind',
    source,
    target: '/data',
    options: ['ro'],
    volume: 'rows',
  } as const;
  return start(`${stack}.db.1`, { mounts: [volume] });
}

async function assertWorks({ id, pid }: Started): Promise<void> {
  assert.equal((await runtime.containers.inspect(id))?.pid, pid, id);
  assert.ok((await runtime.containers.processIds(id)).includes(pid));
  assert.deepEqual(await runtime.containers.exec(id, ['echo', 'hi'], 60_000), {
    code: 0,
    output: 'hi\n',
  });
}

async function sharing(): Promise<void> {
  const [first, second] = [await start('shop.web.1'), await start('shop.api.1')];
  const others = [
    await start('shop.web.2'),
    await start('blog.web.1'),
    await startDatabase('shop'),
  ];
  assert.equal(second.shim, first.shim);
  assert.equal(new Set([first, ...others].map(({ shim }) => shim)).size, 4);
  const [program = '', ...args] = runtimesCommand(second.id);
  const ran = execFileSync(program, args, { encoding: 'utf8' }).trim();
  assert.equal(ran, expectedRuntime());

  await runtime.containers.remove(first.id);
  await runtime.containers.remove(others[0]?.id ?? '');
  await assert.rejects(start('shop.bad.1', { command: ['missing'] }), /not found/);
  const late = await start('shop.late.1');
  assert.equal(late.shim, second.shim);
  await assertWorks(second);
  await assertWorks(late);
  assert.equal((await runtime.containers.stop(late.id, 60_000)).code, 7);
}

async function killedShim(): Promise<void> {
  const replicas = await Promise.all([1, 2, 3, 4, 5, 6].map((slot) => start(`shop.web.${slot}`)));
  const database = await startDatabase('shop');
  const [group = []] = [...Map.groupBy(replicas, ({ shim }) => shim).values()].filter(
    ({ length }) => length > 1,
  );
  const survivors = replicas.filter((one) => !group.includes(one));
  assert.ok(survivors.length > 0);
  process.kill(group[0]?.shim ?? assert.fail('no shim is shared'), 'SIGKILL');
  for (const { id, pid } of group) {
    assert.equal((await runtime.containers.wait(id, never)).isShimLost, true);
    await until(`${id} is dead`, async () => (await identify(pid)) === undefined);
  }
  for (const one of [...survivors, database, await start('shop.web.7')]) await assertWorks(one);
}

async function hangingCreations(): Promise<void> {
  // More than the node starts at once.
  const stacks = Array.from({ length: 9 }, (_, index) => `hung${index}`);
  const firsts: Started[] = [];
  for (const stack of stacks) firsts.push(await start(`${stack}.web.1`));
  const other = await start('blog.web.1');
  const bundles = dirname(readlinkSync(`/proc/${other.shim}/cwd`));
  for (const { shim } of firsts) process.kill(shim, 'SIGSTOP');
  const hanging = stacks.map((stack) => start(`${stack}.api.1`));
  const checks = firsts.map(({ id }) => runtime.containers.exec(id, ['true'], 60_000));
  const all = Promise.allSettled([...hanging, ...checks]);
  try {
    await until(
      'the starts are queued',
      async () => (await runtime.containers.list()).length === 19,
    );
    // The first task that comes to a stopped shim hangs, so this one must not overtake it.
    const ofSameStack = until('its shim is taken', () =>
      existsSync(join(bundles, ownId('hung0.api.1'))),
    ).then(() => start('hung0.new.1'));
    const started = Promise.all([startDatabase('hung0'), start('blog.api.1'), ofSameStack]);
    const works = started.then((them) => Promise.all([other, ...them].map(assertWorks)));
    // On a busy machine, a shim whose first creation was slow takes no other, which then does not hang.
    assert.ok(await Promise.race([works, Promise.all(hanging).then(() => false)]));
  } finally {
    for (const { shim } of firsts) process.kill(shim, 'SIGCONT');
    await all;
  }
  for (const one of await Promise.all(hanging)) await assertWorks(one);
}

async function withoutContainerd(): Promise<void> {
  const [first, ending, staying] = [
    await start('shop.a.1'),
    await start('shop.b.1'),
    await start('shop.c.1'),
  ];
  assert.equal(new Set([first.shim, ending.shim, staying.shim]).size, 1);
  await runtime.containers.remove(first.id);
  const killed = runtime.daemon?.pid ?? 0;
  await runtime.close();
  process.kill(killed, 'SIGKILL');
  process.kill(ending.pid, 'SIGTERM');
  for (const pid of [killed, ending.pid]) {
    await until('it has ended', async () => (await identify(pid)) === undefined);
  }
  const installed = execFileSync('which', ['containerd'], { encoding: 'utf8' }).trim();
  const containerdBinary = join(fixture.folder, 'containerd');
  // The first containerd follows the killed one, and an upgrade replaces it.
  for (const _ of ['killed', 'upgraded']) {
    const previous = runtime.daemon?.pid;
    await runtime.close();
    rmSync(containerdBinary, { force: true });
    copyFileSync(installed, containerdBinary);
    runtime = await fixture.open({ containerdBinary });
    assert.notEqual(runtime.daemon?.pid, previous);
    assert.equal((await runtime.containers.wait(ending.id, never)).code, 7);
    await assertWorks(staying);
  }
}

/** From containerd 2.4 on, a shim needs the message BootstrapParams. Older ones need only flags. */
function bootstrapInput(id: string, socket: string): Uint8Array {
  const printed = execFileSync('containerd', ['--version'], { encoding: 'utf8' });
  if (!isAtLeast(/\d+\.\d+/.exec(printed)?.[0] ?? '0', '2.4')) return new Uint8Array();
  const writer = protobuf.Writer.create();
  const fields = { 1: id, 2: 'shoal', 5: `${socket}.ttrpc`, 6: socket };
  const lengthDelimited = 2;
  for (const [number, text] of Object.entries(fields)) {
    writer.uint32((Number(number) << 3) | lengthDelimited).string(text);
  }
  return writer.finish();
}

/** Returns the shim's socket. `socket` is containerd's. */
async function startShim(bundle: string, socket: string): Promise<string> {
  const id = basename(bundle);
  mkdirSync(bundle);
  for (const name of ['config.json', 'log']) writeFileSync(join(bundle, name), '{}');
  const args = ['-namespace', 'shoal', '-address', socket, '-id', id, 'start'];
  const answer = execFileSync('containerd-shim-runc-v2', args, {
    cwd: bundle,
    env: { ...process.env, TTRPC_ADDRESS: `${socket}.ttrpc` },
    input: bootstrapInput(id, socket),
  });
  const [, shimSocket = ''] = /unix:\/\/([\w/]+)/.exec(String(answer)) ?? [];
  // Any answer shows that it has finished its start, for which it needs the bundle.
  const call = { service: 'none', method: 'None', payload: Buffer.alloc(0) };
  await assert.rejects(callTtrpc(shimSocket, call, never), /None: code/);
  return shimSocket;
}

async function lostShim(): Promise<void> {
  const [first, staying] = [await start('shop.a.1'), await start('shop.b.1')];
  await runtime.containers.remove(first.id);
  const socket = runtime.daemon?.paths.socket ?? '';
  // As containerd starts a shim, and then gives the bundle up.
  const bundle = join((await findShimProcesses(socket))[0]?.bundles ?? '', ownId('lost'));
  const shimSocket = await startShim(bundle, socket).finally(() =>
    rmSync(bundle, { recursive: true }),
  );
  assert.equal((await findShimProcesses(socket)).length, 2);
  await runtime.close();
  runtime = await fixture.open();
  await until('its socket is gone', () => !existsSync(shimSocket));
  await until('it has ended', async () => (await findShimProcesses(socket)).length === 1);
  await assertWorks(staying);
}

async function leftBundles(): Promise<void> {
  const { id, shim } = await start('shop.a.1');
  const bundle = readlinkSync(`/proc/${shim}/cwd`);
  const { socketPath = '' } = (await findShims(runtime.daemon?.paths.socket ?? ''))[0] ?? {};
  await runtime.containers.stop(id, 60_000);
  await until('containerd has removed the bundle', () => readdirSync(dirname(bundle)).length === 0);
  await until('the shim has ended', async () => (await identify(shim)) === undefined);
  writeFileSync(socketPath, '');
  for (const name of [id, `.${id}`]) {
    mkdirSync(join(dirname(bundle), name, 'rootfs', 'etc'), { recursive: true });
  }
  await runtime.containers.remove(id);
  assert.deepEqual([readdirSync(dirname(bundle)), existsSync(socketPath)], [[], false]);
}

async function restartBesideHangingShim(): Promise<void> {
  const [hung, other] = [await start('shop.a.1'), await start('blog.a.1')];
  const request = { ...plainExecRequest, command: ['sleep', '1000'] };
  await runtime.containers.startProcess(hung.id, {
    ...request,
    streams: { stdin: false, stdout: true, stderr: true },
  });
  await runtime.close();
  process.kill(hung.shim, 'SIGSTOP');
  try {
    // A question to the shim would end with a warning, at its deadline.
    const warnings: string[] = [];
    const logger = { ...nullLogger, warn: (message: string) => void warnings.push(message) };
    runtime = await fixture.open({}, logger);
    assert.deepEqual(
      warnings.filter((message) => message.includes('take over')),
      [],
    );
    await assertWorks(other);
  } finally {
    process.kill(hung.shim, 'SIGCONT');
  }
  await assertWorks(hung);
}

async function reportedHang(): Promise<void> {
  const [hung, other] = [await start('shop.a.1'), await start('blog.a.1')];
  const conditions = new NodeConditions({ log: nullLogger });
  const clock = new FakeClock();
  const socket = runtime.daemon?.paths.socket ?? '';
  const answered = new Set<string>();
  const watch = new ShimWatch({
    ...{ clock, conditions, logger: nullLogger },
    findShims: () => findShims(socket),
    ask: (shim, signal) => askShim(shim, signal).then(() => answered.add(shim.id)),
  });
  const stopping = new AbortController();
  process.kill(hung.shim, 'SIGSTOP');
  try {
    void watch.run(stopping.signal);
    await until('the other shim answers', () => answered.has(other.id));
    await until('the hang is reported', async () => {
      await clock.advanceAsync(askPeriodMs);
      return conditions.all[0]?.message.includes(`: ${shortId(hung.id)}. `) === true;
    });
    process.kill(hung.shim, 'SIGCONT');
    await until('it has ended', () => answered.has(hung.id) && conditions.all.length === 0);
  } finally {
    stopping.abort();
    process.kill(hung.shim, 'SIGCONT');
  }
}

async function killedBesideHangingShim(): Promise<void> {
  const [hung, other] = [await start('shop.a.1'), await start('blog.a.1')];
  const killed = runtime.daemon?.pid ?? 0;
  await runtime.close();
  process.kill(hung.shim, 'SIGSTOP');
  try {
    process.kill(killed, 'SIGKILL');
    await until('it has ended', async () => (await identify(killed)) === undefined);
    runtime = await fixture.open();
    await runtime.containers.wait(hung.id, never);
    await until('the shim has ended', async () => (await identify(hung.shim)) === undefined);
  } finally {
    signalProcess(hung.shim, 'SIGCONT');
  }
  await assertWorks(other);
}

describe('shared shims', { skip: skipReason() ?? false }, () => {
  before(async () => {
    fixture = await createFixture();
    runtime = await fixture.open();
    await load(runtime, [{ tags: [image] }]);
  });
  afterEach(async () => {
    const { containers, daemon } = runtime;
    await Promise.all((await containers.list()).map(({ id }) => containers.remove(id)));
    const socket = daemon?.paths.socket ?? '';
    await until('no shim is left', async () => (await findShimProcesses(socket)).length === 0);
    assert.deepEqual(readdirSync(join(fixture.folder, 'exec', 'shim-answers')), []);
  });
  after(() => fixture.close());

  it('tasks of a stack without data → one shim, which outlives its first container', sharing);
  it('a shim is killed → its group ends, and the service keeps replicas', killedShim);
  it('containerd has lost a shim → the next daemon ends it, and no other', lostShim);
  it('a shim hangs → a condition names its container until it answers', reportedHang);
  it('a shim hangs → the next daemon starts without its answers', restartBesideHangingShim);
  it(
    'containerd has left parts of a bundle, and a socket → they go with the container',
    leftBundles,
  );
  it(
    'containerd is killed while a shim hangs → that shim ends with its containers',
    long,
    killedBesideHangingShim,
  );
  it('creations hang → other tasks start, and answer their checks', hangingCreations);
  it(
    'containerd is killed and upgraded → containers run on, and exit codes are kept',
    withoutContainerd,
  );
});
