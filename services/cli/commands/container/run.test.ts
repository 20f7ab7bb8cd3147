import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { type Answers, shoal } from '../../testing/shoal.ts';

const id = 'a'.repeat(64);

function frame(stream: 1 | 2, text: string): Buffer {
  const head = Buffer.alloc(8);
  head[0] = stream;
  head.writeUInt32BE(text.length, 4);
  return Buffer.concat([head, Buffer.from(text)]);
}

function daemon(code: number, more: Answers = {}): Answers {
  return {
    'POST /containers/create': { status: 201, body: { Id: id, Warnings: [] } },
    [`POST /containers/${id}/attach`]: {
      type: 'application/vnd.docker.multiplexed-stream',
      body: Buffer.concat([frame(1, 'out\n'), frame(2, 'err\n')]),
    },
    [`POST /containers/${id}/wait`]: { body: { StatusCode: code } },
    [`POST /containers/${id}/start`]: { status: 204 },
    ...more,
  };
}

const running = { Config: { Tty: true, OpenStdin: true }, HostConfig: {}, State: {} };

describe('shoal exec', () => {
  const answers = (code: number): Answers => ({
    'POST /containers/web/exec': { status: 201, body: { Id: 'e1' } },
    'POST /exec/e1/start': { body: Buffer.concat([frame(1, 'out\n'), frame(2, 'err\n')]) },
    'GET /exec/e1/json': { body: { ExitCode: code } },
  });

  test('command with flags of its own → the API request, both outputs, the exit code', async () => {
    const words = ['exec', '-u', 'web', '-w', '/srv', '-e', 'A=1', 'web', 'ls', '-l'];
    const { code, out, err, seen } = await shoal(words, { answers: answers(3) });
    assert.deepEqual([code, out, err], [3, 'out\n', 'err\n']);
    const [create, start] = seen.map(({ body }) => body as Readonly<Record<string, unknown>>);
    assert.deepEqual([create?.Cmd, create?.Env, create?.User], [['ls', '-l'], ['A=1'], 'web']);
    assert.deepEqual([create?.AttachStdin, start], [false, { Detach: false, Tty: false }]);
  });

  test('--env-file saved by PowerShell → its variables, before those of -e', async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'shoal-env-'));
    t.after(() => rm(folder, { recursive: true }));
    const file = join(folder, 'web.env');
    await writeFile(file, '\uFEFFNAME=Zoë\r\n', 'utf16le');
    const words = ['exec', '-e', 'A=1', '--env-file', file, 'web', 'ls'];
    const { seen } = await shoal(words, { answers: answers(0) });
    const [create] = seen.map(({ body }) => body as Readonly<Record<string, unknown>>);
    assert.deepEqual(create?.Env, ['NAME=Zoë', 'A=1']);
  });

  test('-it from a pipe → refused; from a terminal → its size is sent', async () => {
    const words = ['exec', '-it', 'web', 'sh'];
    const refused = await shoal(words, { answers: answers(0) });
    assert.match(refused.err, /not a TTY: leave out -t/);
    const { out, seen } = await shoal(words, { answers: answers(0), isTerminal: true });
    assert.match(out, /out\n.*err\n/s);
    assert.deepEqual(seen[1]?.body, { Detach: false, Tty: true, ConsoleSize: [30, 90] });
  });
});

describe('shoal start, attach', () => {
  const path = '/containers/web';
  const answers = (Status: string): Answers => ({
    [`GET ${path}/json`]: { body: { ...running, State: { Status } } },
    [`POST ${path}/attach`]: { body: Buffer.from('screen') },
    [`POST ${path}/wait`]: { body: { StatusCode: 4 } },
    [`POST ${path}/start`]: { status: 204 },
  });

  test('start -ai: ends → its exit code; left with the detach keys → 0', async () => {
    const words = ['start', '-ai', '--detach-keys', 'ctrl-x', 'web'];
    const ended = await shoal(words, { answers: answers('exited'), isTerminal: true });
    assert.deepEqual([ended.code, ended.out], [4, 'screen']);
    const query = 'stream=1&stdout=1&stderr=1&stdin=1&detachKeys=ctrl-x';
    assert.equal(ended.seen[1]?.request, `POST ${path}/attach?${query}`);
    const left = await shoal(words, { answers: answers('running'), isTerminal: true });
    assert.equal(left.code, 0);
  });

  test('attach: container is stopped or paused → refused with what to do', async () => {
    const stopped = await shoal(['attach', 'web'], { answers: answers('exited') });
    assert.match(stopped.err, /stopped container, start it first/);
    const paused = await shoal(['attach', 'web'], { answers: answers('paused') });
    assert.match(paused.err, /paused container, unpause it first/);
  });
});

describe('shoal run', () => {
  test('foreground → attaches before the start, prints the output, returns the exit code', async () => {
    const { code, out, err, seen } = await shoal(['run', '--rm', 'busybox', 'ls', '-l'], {
      answers: daemon(3),
    });
    assert.deepEqual([code, out, err], [3, 'out\n', 'err\n']);
    assert.deepEqual(
      seen.map(({ request }) => request.replace(id, 'ID')),
      [
        'POST /containers/create',
        'POST /containers/ID/attach?stream=1&stdout=1&stderr=1',
        'POST /containers/ID/wait?condition=removed',
        'POST /containers/ID/start',
      ],
    );
    const { Cmd } = (seen[0]?.body ?? {}) as { readonly Cmd?: unknown };
    assert.deepEqual(Cmd, ['ls', '-l']);
  });

  test('the start fails → no connection stays open', { timeout: 10_000 }, async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'shoal-run-'));
    const socket = join(folder, 's');
    const closed: Promise<unknown>[] = [];
    const server = createServer(({ url = '' }, response) => {
      if (url.includes('/create')) response.end(JSON.stringify({ Id: id }));
      else if (url.includes('/start')) response.writeHead(400).end('no such file');
      else {
        response.flushHeaders();
        closed.push(once(response, 'close'));
      }
    });
    await once(server.listen(socket), 'listening');
    t.after(async () => {
      server.close().closeAllConnections();
      await rm(folder, { recursive: true });
    });
    const { code, err } = await shoal(['run', 'busybox', '/nope'], { socket });
    assert.deepEqual([code, err], [125, 'Error response from daemon: no such file\n']);
    assert.equal((await Promise.all(closed)).length, 2);
  });

  test('limits and access → fields of HostConfig; warnings → standard error', async () => {
    const words = [
      ...['create', '--privileged', '--gpus', 'all', '--device', '/dev/a:r', '--pid', 'host'],
      ...['--device-read-bps', '/dev/pci-0:1:2k', '--memory-swappiness', '0', '--sysctl', 'a=b'],
    ];
    const created = { status: 201, body: { Id: id, Warnings: ['no swap'] } };
    const answers = { 'POST /containers/create': created };
    const { err, seen } = await shoal([...words, 'busybox'], { answers });
    const { HostConfig } = (seen[0]?.body ?? {}) as { readonly HostConfig?: object };
    assert.deepEqual(HostConfig, {
      ...HostConfig,
      Privileged: true,
      DeviceRequests: [{ Driver: '', Count: -1, DeviceIDs: [], Capabilities: [['gpu']] }],
      Devices: [{ PathOnHost: '/dev/a', PathInContainer: '/dev/a', CgroupPermissions: 'r' }],
      PidMode: 'host',
      BlkioDeviceReadBps: [{ Path: '/dev/pci-0:1', Rate: 2048 }],
      MemorySwappiness: 0,
      Sysctls: { a: 'b' },
    });
    assert.equal(err, 'no swap\n');
  });

  test('--detach → prints the id; flags → the API request', async () => {
    const words = [
      ...['run', '-d', '--name', 'db', '--network', 'back', '--network-alias', 'store'],
      ...['--ip', '10.0.0.9'],
      ...['--network', 'front', '-p', '127.0.0.1:8080:80', '-p', '53/udp', '-e', 'A=1', '-e', 'B'],
      ...['-v', 'data:/data', '--restart', 'on-failure:3', '-l', 'x=y', 'postgres'],
    ];
    const { code, out, seen } = await shoal(words, { answers: daemon(0), env: { B: 'mine' } });
    assert.deepEqual([code, out], [0, `${id}\n`]);
    assert.equal(seen[0]?.request, 'POST /containers/create?name=db');
    assert.deepEqual(seen[0]?.body, {
      Image: 'postgres',
      Env: ['A=1', 'B=mine'],
      Hostname: '',
      Labels: { x: 'y' },
      User: '',
      WorkingDir: '',
      HostConfig: {
        AutoRemove: false,
        Binds: ['data:/data'],
        Mounts: [],
        NetworkMode: 'back',
        PortBindings: {
          '80/tcp': [{ HostIp: '127.0.0.1', HostPort: '8080' }],
          '53/udp': [{ HostIp: '', HostPort: '' }],
        },
        ReadonlyRootfs: false,
        RestartPolicy: { Name: 'on-failure', MaximumRetryCount: 3 },
      },
      NetworkingConfig: {
        EndpointsConfig: {
          back: { Aliases: ['store'], IPAMConfig: { IPv4Address: '10.0.0.9', IPv6Address: '' } },
          front: { Aliases: [] },
        },
      },
    });
  });

  test('the image is missing → pulled once, then the container is created', async () => {
    const absent = { status: 404, body: { message: 'No such image: busybox:latest' } };
    const made = { status: 201, body: { Id: id } };
    const { code, err, seen } = await shoal(['create', 'busybox'], {
      answers: {
        'POST /containers/create': [absent, made],
        'POST /images/create': { body: '{"status":"done"}\n' },
      },
    });
    assert.equal(code, 0);
    assert.match(err, /busybox is not on this node: pulling it/);
    assert.deepEqual(
      seen.map(({ request }) => request),
      [
        'POST /containers/create',
        'POST /images/create?fromImage=busybox&tag=latest',
        'POST /containers/create',
      ],
    );
  });

  test('the daemon refuses → its message and exit code 125', async () => {
    const refusal = { status: 409, body: { message: 'the name "/db" is in use' } };
    const { code, err } = await shoal(['run', 'busybox'], {
      answers: daemon(0, { 'POST /containers/create': refusal }),
    });
    assert.deepEqual([code, err], [125, 'Error response from daemon: the name "/db" is in use\n']);
  });

  test('invalid flags → refused before any request', async () => {
    const cases: readonly (readonly [string[], RegExp])[] = [
      [['--restart', 'on-failure:x'], /invalid --restart "on-failure:x"/],
      [['--network-alias', 'a'], /--network-alias needs a --network/],
      [['-p', '99999:80'], /invalid port/],
      [['-e', '=1'], /invalid environment variable/],
    ];
    for (const [flags, words] of cases) {
      const { code, err, seen } = await shoal(['run', ...flags, 'busybox']);
      assert.deepEqual([code, seen], [1, []]);
      assert.match(err, words);
    }
  });
});

describe('shoal start, stop and rm', () => {
  test('several names → one request each, failures are reported at the end', async () => {
    const { code, out, err, seen } = await shoal(['rm', '-f', '-v', 'a', 'b'], {
      answers: {
        'DELETE /containers/a': { status: 404, body: { message: 'No such container: a' } },
        'DELETE /containers/b': { status: 204 },
      },
    });
    assert.deepEqual([code, out], [1, 'b\n']);
    assert.match(err, /No such container: a/);
    assert.deepEqual(
      seen.map(({ request }) => request),
      ['DELETE /containers/a?force=1&v=1', 'DELETE /containers/b?force=1&v=1'],
    );
  });

  test('start, and stop with --time → the requests', async () => {
    const answers = {
      'POST /containers/a/start': { status: 204 },
      'POST /containers/a/stop': { status: 204 },
    };
    assert.equal((await shoal(['start', 'a'], { answers })).out, 'a\n');
    const { seen } = await shoal(['stop', '-t', '3', 'a'], { answers });
    assert.equal(seen[0]?.request, 'POST /containers/a/stop?t=3');
  });
});
