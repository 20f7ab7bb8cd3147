import assert from 'node:assert/strict';
import { connect, type Socket } from 'node:net';
import { after, beforeEach, describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { settle } from '#lib/testing/fake-clock';
import { type FakeProcess, writeUntilFull } from '#machine/runtime/testing/fake-process';
import { Harness, type Loose } from '../../testing/harness.ts';
import { fillRuntime } from '../../testing/objects.ts';

const container = '/containers/web.1.t1';
const containerId = 'abc1'.padEnd(64, '0');
const upgrade = 'Connection: Upgrade\r\nUpgrade: tcp\r\n';

describe('commands in containers', async () => {
  const harness = await Harness.start();
  const { runtime } = harness.backend;
  after(() => harness.stop());
  let process: FakeProcess | undefined;
  beforeEach(() => {
    fillRuntime(runtime);
    process = undefined;
    runtime.container(containerId).program = {
      process: (started) => {
        process = started;
      },
    };
  });

  const send = async (method: string, path: string, body?: unknown): Promise<string> => {
    const { status, text } = await harness.call(method, path, { body });
    return `${status} ${text}`.trim();
  };
  const create = async (changes: object = {}): Promise<string> => {
    const body = { Cmd: ['ls', '-l'], AttachStdout: true, AttachStderr: true, ...changes };
    const { status, value, text } = await harness.call('POST', `${container}/exec`, { body });
    assert.equal(status, 201, text);
    return (value as Loose).Id;
  };
  const describeExec = (id: string): Promise<Loose> => harness.get(`/exec/${id}/json`);
  const started = async (): Promise<FakeProcess> => {
    for (let round = 0; process === undefined && round < 1_000; round++) await settle();
    assert.ok(process !== undefined, 'the process was started');
    return process;
  };

  test('start with an upgrade → frames, and the exit code before the connection ends', async () => {
    const id = await create();
    const client = new RawClient(harness.socketPath, `/exec/${id}/start`, '{}', upgrade);
    const command = await started();
    assert.deepEqual(command.request.command, ['ls', '-l']);
    command.write('stdout', 'out\n');
    command.write('stderr', 'err\n');
    assert.equal((await describeExec(id)).Running, true);
    command.end(3);
    const text = await client.ended;
    assert.match(text, /^HTTP\/1\.1 101 UPGRADED\r\n/);
    assert.match(text, /Content-Type: application\/vnd\.docker\.multiplexed-stream\r\n/);
    assert.equal(bodyOf(text), '\x01\0\0\0\0\0\0\x04out\n\x02\0\0\0\0\0\0\x04err\n');
    const { ExitCode, Running } = await describeExec(id);
    assert.deepEqual([ExitCode, Running], [3, false]);
  });

  test('start with an upgrade, the body comes in parts → it is not taken for input', async () => {
    const id = await create({ AttachStdin: true });
    const client = new RawClient(harness.socketPath, `/exec/${id}/start`, '{}', upgrade, 1);
    // The server answers in order, so it has read the first part after this call.
    await describeExec(id);
    client.socket.end('}input');
    const command = await started();
    for (let round = 0; command.input?.isEnded !== true && round < 1_000; round++) await settle();
    assert.equal(command.input?.text, 'input');
    command.end(0);
    assert.match(await client.ended, /^HTTP\/1\.1 101 UPGRADED\r\n/);
  });

  test('start with an upgrade, the client ends within the body → 400', async () => {
    const client = new RawClient(
      harness.socketPath,
      `/exec/${await create()}/start`,
      '{}',
      upgrade,
      1,
    );
    client.socket.end();
    assert.match(await client.ended, /^HTTP\/1\.1 400 .*within the request body/s);
  });

  test('start without an upgrade, with a terminal → raw stream; input, detach keys', async () => {
    const id = await create({ Tty: true, AttachStdin: true, DetachKeys: 'ctrl-a,x' });
    const size = '{"Tty":true,"ConsoleSize":[30,90]}';
    const client = new RawClient(harness.socketPath, `/exec/${id}/start`, size);
    const command = await started();
    assert.deepEqual(command.request.size, { rows: 30, columns: 90 });
    client.socket.write('ls\n\x01y\x01x lost');
    command.write('stdout', 'file\n');
    const text = await client.ended;
    assert.match(text, /^HTTP\/1\.1 200 OK\r\n/);
    assert.match(text, /Content-Type: application\/vnd\.docker\.raw-stream\r\n/);
    assert.equal(bodyOf(text), 'file\n');
    assert.equal(command.input?.text, 'ls\n\x01y');
    assert.equal(command.isHungUp, false);
    assert.equal(harness.server.events.recent(0).at(-1)?.Action, 'exec_detach');
    assert.equal((await describeExec(id)).Running, true);
    assert.equal(await send('POST', `/exec/${id}/resize?h=40&w=100`), '200');
    assert.deepEqual(command.sizes, [{ rows: 40, columns: 100 }]);
  });

  test('the client of a terminal is gone → the terminal hangs up', async () => {
    const id = await create({ Tty: true, AttachStdin: true });
    const client = new RawClient(harness.socketPath, `/exec/${id}/start`, '{}', upgrade);
    const command = await started();
    client.socket.destroy();
    for (let round = 0; !command.isHungUp && round < 1_000; round++) await settle();
    assert.equal(command.isHungUp, true);
  });

  test('the client ends its input → the process reads the end, and its output still comes', async () => {
    const id = await create({ AttachStdin: true });
    const client = new RawClient(harness.socketPath, `/exec/${id}/start`, '{}', upgrade);
    client.socket.end('data');
    const command = await started();
    for (let round = 0; !command.input?.isEnded && round < 1_000; round++) await settle();
    assert.deepEqual([command.input?.text, command.input?.isEnded], ['data', true]);
    command.write('stdout', 'sum');
    command.end(0);
    assert.equal(bodyOf(await client.ended), '\x01\0\0\0\0\0\0\x03sum');
  });

  test('the client does not read for a while → the process waits, and nothing is lost', async () => {
    const id = await create({ Tty: true });
    const client = new RawClient(harness.socketPath, `/exec/${id}/start`, '{"Tty":true}', upgrade);
    const command = await started();
    client.socket.pause();
    const written = await writeUntilFull(command);
    assert.ok(written < 4_000_000, `${written} bytes were taken`);
    client.socket.resume();
    command.end(0);
    assert.equal(bodyOf(await client.ended).length, written);
  });

  test('start fails → the reason as output, exit code 127; detached → an error', async () => {
    runtime.container(containerId).program = {
      process: () => {
        throw new ShoalError(
          'failed_precondition',
          'exec: "ls": executable file not found in $PATH',
        );
      },
    };
    const id = await create();
    const client = new RawClient(harness.socketPath, `/exec/${id}/start`, '{}', upgrade);
    assert.match(bodyOf(await client.ended), /executable file not found in \$PATH\r\n$/);
    assert.equal((await describeExec(id)).ExitCode, 127);
    const detached = await create();
    const answer = await send('POST', `/exec/${detached}/start`, { Detach: true });
    assert.match(answer, /^400 .*not found/);
  });

  test('refusals → the status codes and texts of Docker', async () => {
    const ended = '/containers/web.2.t2/exec';
    const cases: readonly [string, string, unknown, RegExp][] = [
      ['GET', '/exec/x/json', undefined, /^404 .*No such exec instance: x/],
      ['POST', '/exec/x/start', {}, /^404 .*No such exec instance: x/],
      ['POST', ended, { Cmd: ['a'] }, /^409 .*Container abc2\w* is not running/],
      ['POST', `${container}/exec`, {}, /^400 .*No exec command specified/],
      ['POST', `${container}/exec`, { Cmd: ['a'], DetachKeys: 'ctrl-1' }, /^400 .*Invalid detach/],
    ];
    for (const [method, path, body, expected] of cases) {
      assert.match(await send(method, path, body), expected, path);
    }
  });

  test('a second start → 409 if detached, else the reason in the stream; the first keeps the command', async (t) => {
    const id = await create();
    const path = `/exec/${id}/start`;
    // The second request learns sooner than the first who has sent it.
    const requester = Promise.withResolvers<object>();
    t.mock.method(harness.backend, 'requesterOf', () => requester.promise, { times: 1 });
    const first = new RawClient(harness.socketPath, path, '{}', upgrade);
    while (first.text === '') await settle();
    assert.match(await send('POST', path, {}), /^200 .*is already running/s);
    assert.match(await send('POST', path, { Detach: true }), /^409 .*is already running/);
    requester.resolve({});
    const command = await started();
    command.write('stdout', 'for the first');
    command.end(0);
    assert.match(await first.ended, /for the first$/);
    assert.match(await send('POST', path, {}), /^200 .*has already run/s);
    assert.equal((await describeExec(id)).ExitCode, 0);
  });
});

test('the daemon stops during a command → the client reads why, and the terminal hangs up', async () => {
  const harness = await Harness.start();
  const { runtime } = harness.backend;
  fillRuntime(runtime);
  const starting = new Promise<FakeProcess>((resolve) => {
    runtime.container(containerId).program = { process: resolve };
  });
  const body = { Cmd: ['sh'], Tty: true, AttachStdin: true, AttachStdout: true };
  const { value } = await harness.call('POST', `${container}/exec`, { body });
  const path = `/exec/${(value as Loose).Id}/start`;
  const client = new RawClient(harness.socketPath, path, '{"Tty":true}', upgrade);
  const command = await starting;
  while (client.text === '') await settle();
  await harness.stop();
  assert.equal(bodyOf(await client.ended), 'the daemon is stopping\r\n');
  assert.equal(command.isHungUp, true);
});

function bodyOf(text: string): string {
  return text.slice(text.indexOf('\r\n\r\n') + 4);
}

/** A client that takes the connection over after its request. */
class RawClient {
  readonly ended: Promise<string>;
  readonly socket: Socket;
  text = '';

  /** Sends `sentBytes` of the body. */
  constructor(
    socketPath: string,
    path: string,
    body: string,
    headers = '',
    sentBytes = body.length,
  ) {
    this.socket = connect({ path: socketPath, allowHalfOpen: true });
    const type = 'Host: d\r\nContent-Type: application/json';
    const length = `Content-Length: ${body.length}`;
    this.socket.write(
      `POST ${path} HTTP/1.1\r\n${type}\r\n${length}\r\n${headers}\r\n${body.slice(0, sentBytes)}`,
    );
    this.socket.on('data', (data) => {
      this.text += data.toString('latin1');
    });
    this.ended = new Promise((resolve, reject) => {
      this.socket.on('error', reject);
      this.socket.on('end', () => {
        this.socket.destroy();
        resolve(this.text);
      });
    });
  }
}
