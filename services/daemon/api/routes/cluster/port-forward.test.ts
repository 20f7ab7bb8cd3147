import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { TaskNode } from '#agent/calls/testing/task-node';
import { must } from '#lib/assert';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { TaskState } from '#proto/gen/swarm';
import { parseForward } from '#services/cli/commands/service/port-forward';
import { type Outcome, shoal } from '#services/cli/testing/shoal';
import { Client } from '#services/shared/client/client';
import { clientProbeMs } from '../../limits.ts';
import { Harness } from '../../testing/harness.ts';
import { makeTask, webSpec, workerId } from '../../testing/objects.ts';

test('port-forward: the forms of a port → local and remote; others are refused', () => {
  const forms = ['80', '8080:80', ':80', '0:80/tcp'].map((one) => Object.values(parseForward(one)));
  assert.deepEqual(forms, [
    [80, 80],
    [8080, 80],
    [0, 80],
    [0, 80],
  ]);
  for (const wrong of ['', '0', '80:', '65536', '65536:80', '53/udp', 'db:80', '1:2:3']) {
    assert.throws(() => parseForward(wrong), /want PORT, LOCAL:PORT or :PORT/, wrong);
  }
});

describe('port-forward', () => {
  const clock = new FakeClock();
  let harness: Harness;
  let worker: TaskNode;
  beforeEach(async () => {
    harness = await Harness.start(clock);
    worker = new TaskNode(clock);
    harness.backend.agents.set(workerId, worker.client);
    await harness.call('POST', '/services/create', { body: webSpec() });
    const { id } = await harness.backend.store.update((tx) => {
      const service = must(tx.service.all()[0], 'created before');
      return tx.create('task', makeTask(service, 1, TaskState.RUNNING, clock.now()));
    });
    await worker.addTask(id);
  });
  afterEach(() => harness.stop());

  /** Runs the command while `use` has one connection through it to port 80. */
  function forward(use: (local: Socket) => Promise<void>): Promise<Outcome> {
    const whenPrinted = async (line: string): Promise<void> => {
      const port = Number(/127\.0\.0\.1:(\d+) to port 80 of web\.1 on w1/.exec(line)?.[1]);
      const local = connect({ host: '127.0.0.1', port, allowHalfOpen: true });
      await use(local).finally(() => local.destroy());
    };
    const words = ['service', 'port-forward', 'web', ':80'];
    return shoal(words, { socket: harness.socketPath, whenPrinted });
  }

  test('the client ends its direction first → all bytes return unchanged, and it is recorded', async () => {
    worker.ports[80] = (server) => void server.pipe(server);
    const bytes = Buffer.from(seededRandom(1).bytes(3_000_000));
    const { code, err } = await forward(async (local) => {
      assert.ok((await buffer(local.end(bytes))).equals(bytes));
    });
    assert.deepEqual([code, err], [0, '']);
    assert.match(worker.logged.join(), /"record":"port-forward".*"managerId":"m1".*"port":80/);
  });

  test('the server ends its direction first → it still reads all that the client sends', async () => {
    const heard = Promise.withResolvers<string>();
    worker.ports[80] = (server) => void text(server.end('bye')).then(heard.resolve);
    await forward(async (local) => {
      await once(local.resume(), 'end');
      local.end('last words');
      assert.equal(await heard.promise, 'last words');
    });
  });

  test('the server reads nothing → the client has to wait, so no memory fills', async () => {
    worker.ports[80] = (server) => void server.pause();
    await forward(async (local) => {
      const block = Buffer.alloc(1 << 20);
      for (let count = 0; count < 64; count++) local.write(block);
      for (let turn = 0; turn < 2_000; turn++) await settle();
      assert.ok(local.writableLength > 32 * block.length, `${local.writableLength} bytes wait`);
    });
  });

  test('nothing listens, or the node is lost → the client gets a reset, and the user the reason', async () => {
    const reset = (local: Socket) => assert.rejects(text(local), { code: 'ECONNRESET' });
    assert.match((await forward(reset)).err, /^port 80: cannot connect to web\.1 on w1: .*refused/);
    worker.ports[80] = (server) => void server.once('data', () => worker.link.break());
    const { err } = await forward((local) => reset(local.on('connect', () => local.write('x'))));
    assert.match(err, /^port 80: \w/);
  });

  test('the client dies, and the server ignores the end of its input → the call to the node ends', async () => {
    const opened = Promise.withResolvers<Duplex>();
    worker.ports[80] = opened.resolve;
    const client = new Client(`unix://${harness.socketPath}`);
    const talk = await client.talk('/shoal/v1/services/web/connect', { query: { port: '80' } });
    const server = await opened.promise;
    talk.output.destroy();
    await once(server.resume(), 'end');
    for (let turn = 0; turn < 1_000 && worker.link.size > 0; turn++) {
      if (turn % 100 === 0) clock.advance(clientProbeMs);
      await settle();
    }
    assert.equal(worker.link.size, 0);
  });
});
