/** Containers survive a crash or restart of the daemon, containerd or a shim. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, copyFileSync, existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { type ContainerdRuntime, namespace } from '#machine/containerd/containerd';
import { Connection, callOptions } from '#machine/containerd-client/connection';
import { ImageViews } from '#machine/images/view';
import { ownId, readLogs, requestOf } from '#machine/runtime/testing/runtime-suite';
import type { RuntimeEvent } from '#machine/runtime/types';
import {
  createFixture,
  deps,
  type Fixture,
  image,
  load,
  never,
  skipReason,
  until,
} from './support.ts';

function parentOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  return Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1]);
}

/** A zombie has no command line. */
function isDead(pid: number): boolean {
  return !existsSync(`/proc/${pid}`) || readFileSync(`/proc/${pid}/cmdline`).length === 0;
}

const reason = skipReason();
describe('runtime after a crash', reason === undefined ? {} : { skip: reason }, () => {
  let fixture: Fixture;
  let runtime: ContainerdRuntime;
  before(async () => {
    fixture = await createFixture();
    runtime = await fixture.open();
    await load(runtime, [{ tags: [image] }]);
  });
  after(() => fixture.close());

  const start = async (id: string, script: string, changes = {}): Promise<number> => {
    await runtime.containers.create(requestOf(id, image, ['sh', '-c', script], changes));
    return (await runtime.containers.start(id)).pid;
  };

  it('containerd: killed → restarted, container keeps running, its exit is reported', async () => {
    const pid = await start(ownId('c1'), 'trap "exit 7" TERM; while :; do sleep 0.1; done');
    const ended = runtime.containers.wait(ownId('c1'), never);
    const before = runtime.daemon?.pid ?? 0;
    const events: RuntimeEvent[] = [];
    const stop = runtime.watch((event) => events.push(event));
    process.kill(before, 'SIGKILL');
    await until('containerd is started again', () => runtime.daemon?.pid !== before);
    events.length = 0;
    await until('the runtime has reconnected', () => events.length > 0);
    stop();
    assert.deepEqual(events[0], { kind: 'reconnected' });
    const info = await runtime.containers.inspect(ownId('c1'));
    assert.equal(info?.state, 'running');
    assert.equal(info?.pid, pid);
    assert.equal(
      (await runtime.containers.exec(ownId('c1'), ['echo', 'hi'], 10_000)).output,
      'hi\n',
    );
    await runtime.containers.kill(ownId('c1'), 'TERM');
    assert.equal((await ended).code, 7);
  });

  it('exit while daemon and containerd are stopped → code and time known later', async () => {
    const pid = await start(ownId('c2'), 'sleep 1; echo late; exit 9');
    const { daemon } = runtime;
    await runtime.close();
    await daemon?.stop();
    await until('the container has ended', () => isDead(pid));
    const later = Date.now() + 1_500;
    await until('some time has passed since', () => Date.now() > later);
    runtime = await fixture.open();
    const exit = await runtime.containers.wait(ownId('c2'), never);
    assert.equal(exit.code, 9);
    assert.ok(Date.parse(exit.exitedAt) < later, 'the time of the exit, not of the restart');
    assert.deepEqual(await readLogs(runtime, ownId('c2'), { follow: true }), ['stdout: late']);
  });

  it('containerd: upgraded while running → new binary runs, container keeps running', async () => {
    const program = join(fixture.folder, 'containerd');
    const installed = execFileSync('which', ['containerd'], { encoding: 'utf8' }).trim();
    const install = (): void => {
      rmSync(program, { force: true });
      copyFileSync(installed, program);
      chmodSync(program, 0o755);
    };
    install();
    const pid = await start(ownId('c7'), 'trap "exit 5" TERM; while :; do sleep 0.1; done');
    // The running containerd uses the installed binary; restart it with the copy.
    await runtime.daemon?.stop();
    await runtime.close();
    runtime = await fixture.open({ containerdBinary: program });
    const before = runtime.daemon?.pid;
    await runtime.close();
    install();
    runtime = await fixture.open({ containerdBinary: program });
    assert.notEqual(runtime.daemon?.pid, before);
    assert.equal((await runtime.containers.inspect(ownId('c7')))?.pid, pid);
    await runtime.containers.kill(ownId('c7'), 'TERM');
    assert.equal((await runtime.containers.wait(ownId('c7'), never)).code, 5);
  });

  it('log driver none → no log kept, reading it fails with the reason', async () => {
    await start(ownId('c8'), 'echo hello', { log: { driver: 'none' } });
    assert.equal((await runtime.containers.wait(ownId('c8'), never)).code, 0);
    await assert.rejects(readLogs(runtime, ownId('c8')), /keeps no log/);
  });

  it('log server: away while the container writes and the daemon restarts → gets each line once', async () => {
    const path = join(fixture.folder, 'log.sock');
    const received: string[] = [];
    const sockets: Socket[] = [];
    const listen = async (): Promise<Server> => {
      const server = createServer((socket) => {
        sockets.push(socket);
        socket.on('data', (data) => received.push(data.toString()));
      });
      server.listen(path);
      await once(server, 'listening');
      return server;
    };
    const has = (text: string) => () => received.join('').includes(text);
    let server = await listen();
    const options = { 'syslog-address': `unix://${path}`, tag: '{{.Name}}' };
    const script = 'echo one; while [ ! -e /go ]; do sleep 0.1; done; echo two';
    await start(ownId('c9'), script, { log: { driver: 'syslog', options } });
    await until('the first line has arrived', has(': one\n'));
    server.close();
    for (const socket of sockets) socket.destroy();
    await runtime.containers.exec(ownId('c9'), ['touch', '/go'], 10_000);
    await runtime.containers.wait(ownId('c9'), never);
    await runtime.close();
    server = await listen();
    runtime = await fixture.open();
    await until('the second line has arrived', has(': two\n'));
    server.close();
    assert.match(received.join(''), /^<30>.* \S+\[\d+\]: one\n<30>.* \S+\[\d+\]: two\n$/);
    assert.deepEqual(await readLogs(runtime, ownId('c9')), ['stdout: one', 'stdout: two']);
  });

  it('shim: killed → exit code 137, all processes of the container are dead', async () => {
    const pid = await start(ownId('c3'), 'echo hello; sleep 1000 & sleep 1000');
    const ended = runtime.containers.wait(ownId('c3'), never);
    await until('it has written', async () => (await readLogs(runtime, ownId('c3'))).length > 0);
    const followed = readLogs(runtime, ownId('c3'), { follow: true });
    process.kill(parentOf(pid), 'SIGKILL');
    assert.equal((await ended).code, 137);
    assert.deepEqual(await followed, ['stdout: hello'], 'the followed log ends');
    assert.ok(isDead(pid));
    assert.equal((await runtime.containers.inspect(ownId('c3')))?.state, 'exited');
    await runtime.containers.remove(ownId('c3'));
    assert.equal(await runtime.containers.inspect(ownId('c3')), undefined);
  });

  it('daemon: restarted → containers found, no log line lost or duplicated', async () => {
    await start(ownId('c4'), 'i=0; while :; do i=$((i+1)); echo $i; sleep 0.01; done');
    await until(
      'some lines are there',
      async () => (await readLogs(runtime, ownId('c4'))).length > 10,
    );
    await runtime.close();
    const raw = join(fixture.folder, 'data/container-logs', ownId('c4'), 'raw/stdout');
    const { size } = statSync(raw);
    await until('more was written meanwhile', () => statSync(raw).size > size);
    runtime = await fixture.open();
    const info = (await runtime.containers.list()).find(({ id }) => id === ownId('c4'));
    assert.equal(info?.state, 'running');
    assert.equal(info?.request.id, ownId('c4'));
    const exit = await runtime.containers.stop(ownId('c4'), 0);
    assert.equal(exit.code, 137);
    const lines = await readLogs(runtime, ownId('c4'), { follow: true });
    const expected = lines.map((_, index) => `stdout: ${index + 1}`);
    assert.ok(lines.length > 10);
    assert.deepEqual(lines, expected);
  });

  it('daemon: killed while it reads the files of an image → the next one removes the view', async (t) => {
    const connection = new Connection({
      socketPath: runtime.daemon?.paths.socket ?? '',
      namespace,
    });
    t.after(() => connection.close());
    const options = {
      snapshotter: 'overlayfs',
      mountFolder: join(fixture.folder, 'exec', 'image-mounts'),
    };
    const { chainId } = await runtime.imageStore.details(
      (await runtime.images.find(image))?.targetDigest ?? '',
    );
    const reading = Promise.withResolvers<void>();
    void new ImageViews(options, { ...deps, connection }).withRoot(chainId, () => {
      reading.resolve();
      return Promise.withResolvers<never>().promise;
    });
    await reading.promise;
    const leases = async () =>
      (await connection.clients.leases.list({ filters: [] }, callOptions)).leases;
    assert.equal((await leases()).length, 1);
    await runtime.close();
    runtime = await fixture.open();
    await until('its lease is gone', async () => (await leases()).length === 0);
  });

  it('container: killed for memory → exit reports it', async (context) => {
    if (!runtime.features.controllers.has('memory')) {
      context.skip('the kernel cannot limit memory here');
      return;
    }
    const resources = { nanoCpus: 0, memoryBytes: 16 << 20, memorySwapBytes: 16 << 20, pids: 0 };
    await start(ownId('c5'), 'x=a; while :; do x=$x$x; done', { resources });
    const exit = await runtime.containers.wait(ownId('c5'), never);
    assert.deepEqual([exit.code, exit.oomKilled], [137, true]);
    await start(ownId('c6'), 'kill -9 $$; sleep 9', { resources });
    await runtime.containers.stop(ownId('c6'), 0);
    assert.equal((await runtime.containers.wait(ownId('c6'), never)).oomKilled, false);
  });
});
