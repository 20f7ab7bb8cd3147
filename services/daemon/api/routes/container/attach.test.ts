import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { after, beforeEach, describe, type TestContext, test } from 'node:test';
import { createWebSocketStream, WebSocket } from 'ws';
import { Harness } from '../../testing/harness.ts';
import { fillRuntime, makeContainer } from '../../testing/objects.ts';

const container = '/containers/web.1.t1';

describe('main processes of containers', async () => {
  const harness = await Harness.start();
  const { runtime } = harness.backend;
  after(() => harness.stop());
  const id = 'abc1'.padEnd(64, '0');
  beforeEach(() => fillRuntime(runtime));

  /** The program writes a line to each stream as soon as a client has attached. */
  const writeOnAttach = (t: TestContext, isLast: boolean): void => {
    t.mock.method(runtime.containers, 'attach', async () => {
      const program = runtime.container(id);
      const streams = program.attach();
      program.write('stdout', 'out\n');
      program.write('stderr', 'err\n');
      if (isLast) runtime.end(id, 0);
      return streams;
    });
  };

  const send = async (method: string, path: string): Promise<string> => {
    const { status, text } = await harness.call(method, path);
    return `${status} ${text}`.trim();
  };

  test('attach through a WebSocket → output without frames, input', async (t) => {
    const info = makeContainer(id, 'web.1.t1');
    runtime.containerFacts = [{ ...info, request: { ...info.request, openStdin: true } }];
    const { input } = runtime.container(id);
    writeOnAttach(t, false);
    const url = `ws+unix://${harness.socketPath}:/v1.49${container}/attach/ws?stream=1&stdin=1`;
    const socket = new WebSocket(`${url}&stdout=1&stderr=1`);
    const stream = createWebSocketStream(socket);
    stream.write('typed');
    let text = '';
    for await (const data of stream) {
      text += String(data);
      if (text.length < 8) continue;
      while (input.text === '') await harness.get('/info');
      runtime.end(id, 0);
    }
    assert.deepEqual([text, input.text], ['out\nerr\n', 'typed']);
    assert.match(await send('GET', `${container}/attach/ws`), /^400 .*is for WebSockets/);
  });

  test('attach without an upgrade → 200, frames of the wanted stream only', async (t) => {
    writeOnAttach(t, true);
    const socket = connect({ path: harness.socketPath, allowHalfOpen: true });
    socket.end(`POST ${container}/attach?stream=1&stderr=1 HTTP/1.1\r\nHost: d\r\n\r\n`);
    let text = '';
    for await (const data of socket) text += data.toString('latin1');
    assert.match(text, /^HTTP\/1\.1 200 OK\r\n/);
    assert.equal(text.slice(text.indexOf('\r\n\r\n') + 4), '\x02\0\0\0\0\0\0\x04err\n');
  });

  test('resize, pause, rename, top → passed on; wrong states → 409 with Docker’s texts', async () => {
    harness.backend.commandResult = {
      code: 0,
      stdout: 'PID CMD\n4711 sh -c x\n2 other\n',
      stderr: '',
    };
    assert.equal(
      await send('GET', `${container}/top?ps_args=-o%20pid`),
      '200 {"Titles":["PID","CMD"],"Processes":[["4711","sh -c x"]]}',
    );
    assert.equal(await send('POST', `${container}/resize?h=40&w=100`), '200');
    assert.equal(await send('POST', `${container}/pause`), '204');
    assert.deepEqual(runtime.container(id).sizes, [{ columns: 100, rows: 40 }]);
    assert.match(await send('POST', `${container}/pause`), /^409 .*is already paused/);
    assert.match(await send('POST', `${container}/attach`), /^409 .*unpause the container before/);
    assert.equal(await send('POST', `${container}/unpause`), '204');
    assert.match(
      await send('POST', `${container}/rename?name=x`),
      /^501 .*named after their tasks/,
    );
    runtime.end(id, 0);
    for (const action of ['pause', 'resize?h=1&w=1']) {
      assert.match(await send('POST', `${container}/${action}`), /^409 .*is not running/);
    }
    assert.match(await send('POST', `${container}/unpause`), /^409 .*is not paused/);
  });
});
