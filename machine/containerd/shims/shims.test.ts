import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { nullLogger } from '#lib/log';
import { WaitRequest, WaitResponse } from '#proto/gen/containerd/shim';
import { Request, Response } from '#proto/gen/containerd/ttrpc';
import { never, withCode } from '../../runtime/testing/runtime-suite.ts';
import { parseShimAddress, parseShimArguments } from './find-shims.ts';
import { ShimExits } from './shim-exits.ts';
import { callTtrpc, parseResponse } from './ttrpc.ts';

it('shim: command line → its arguments; other programs → undefined', () => {
  const line = ['/usr/bin/containerd-shim-runc-v2', '-namespace', 'shoal', '-id', 'c1', '-address'];
  const found = parseShimArguments([...line, '/run/c.sock', ''].join('\0'));
  assert.deepEqual(found, { id: 'c1', namespace: 'shoal', address: '/run/c.sock' });
  assert.equal(parseShimArguments(['/bin/sh', '-id', 'c1', '-address', 'x'].join('\0')), undefined);
  assert.equal(parseShimArguments(''), undefined);
});

it('shim: address file of 1.x and 2.x → socket and version', () => {
  const v2 = { socketPath: '/run/containerd/s/a', version: 2 };
  assert.deepEqual(parseShimAddress(undefined, 'unix:///run/containerd/s/a'), v2);
  const bootstrap = { version: 3, address: 'unix:///run/containerd/s/a', protocol: 'ttrpc' };
  assert.deepEqual(parseShimAddress(JSON.stringify(bootstrap), undefined), { ...v2, version: 3 });
  assert.equal(parseShimAddress(undefined, undefined), undefined);
});

function frame(type: number, data: Uint8Array): Buffer {
  const head = Buffer.alloc(10);
  head.writeUInt32BE(data.length, 0);
  head.writeUInt32BE(1, 4);
  head.writeUInt8(type, 8);
  return Buffer.concat([head, data]);
}

it('ttrpc: a response in parts → parsed when complete; another frame → unavailable', () => {
  const response = frame(2, Response.encode(Response.create({ payload: Buffer.from('x') })));
  for (let length = 0; length < response.length; length++) {
    assert.equal(parseResponse(response.subarray(0, length)), undefined);
  }
  assert.deepEqual(Buffer.from(parseResponse(response)?.payload ?? []), Buffer.from('x'));
  assert.throws(() => parseResponse(frame(3, Buffer.alloc(0))), withCode('unavailable'));
});

describe('exits while containerd is down', () => {
  let folder: string;
  let server: Server;
  let socketPath: string;
  /** Connections that wait for the exit of a container, with a function to answer each. */
  let questions: { readonly id: string; readonly socket: Socket }[];
  let asked = Promise.withResolvers<void>();

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'shoal-shim-'));
    socketPath = join(folder, 's');
    questions = [];
    asked = Promise.withResolvers<void>();
    server = createServer((socket) => {
      socket.on('error', () => {});
      socket.on('data', (data: Buffer) => {
        const { service, method, payload } = Request.decode(data.subarray(10));
        assert.deepEqual([service, method], ['containerd.task.v2.Task', 'Wait']);
        questions.push({ id: WaitRequest.decode(payload).id, socket });
        asked.resolve();
      });
    });
    await new Promise<void>((resolve) => server.listen(socketPath, resolve));
  });
  afterEach(async () => {
    for (const { socket } of questions) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
    await rm(folder, { recursive: true, force: true });
  });

  const exits = (): ShimExits =>
    new ShimExits({
      logger: nullLogger,
      findShims: () => Promise.resolve([{ id: 'c1', socketPath, version: 2 }]),
    });
  const answer = (code: number): void => {
    const payload = WaitResponse.encode(WaitResponse.create({ exitStatus: code }));
    questions.at(-1)?.socket.write(frame(2, Response.encode(Response.create({ payload }))));
  };

  it('the container exits → its exit code is returned once', async () => {
    const shims = exits();
    await shims.ask();
    await asked.promise;
    assert.equal(questions[0]?.id, 'c1');
    answer(9);
    assert.equal((await shims.take('c1'))?.code, 9);
    assert.equal(await shims.take('c1'), undefined);
  });

  it('containerd is back, the container runs → request cancelled, repeated next time', async () => {
    const shims = exits();
    await shims.ask();
    const first = shims.take('c1');
    shims.release();
    assert.equal(await first, undefined);
    await shims.ask();
    await asked.promise;
    const second = shims.take('c1');
    await new Promise<void>((resolve) => server.getConnections(() => resolve()));
    while (questions.length < 2) await new Promise((resolve) => setImmediate(resolve));
    answer(3);
    assert.equal((await second)?.code, 3);
  });

  it('shim refuses or is gone → undefined', async () => {
    const status = { code: 5, message: 'no such process', details: [] };
    const call = { service: 'containerd.task.v2.Task', method: 'Wait', payload: Buffer.alloc(0) };
    const refused = callTtrpc(socketPath, call, never);
    await asked.promise;
    const response = Response.encode(Response.create({ status }));
    questions[0]?.socket.write(frame(2, response));
    await assert.rejects(refused, /no such process/);
    socketPath = join(folder, 'none');
    const shims = exits();
    await shims.ask();
    assert.equal(await shims.take('c1'), undefined);
  });
});
