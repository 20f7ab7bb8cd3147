/** What a build gets from its client, and what it sends to it. */
import assert from 'node:assert/strict';
import { chmod, link, mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Duplex, PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { createClient } from '#lib/rpc/client';
import { FakeClock } from '#lib/testing/fake-clock';
import { ControlService } from '#proto/gen/buildkit/control';
import { AuthService, FileSendService, FileSyncService } from '#proto/gen/buildkit/filesync';
import { createPacket, type Packet, PacketType, Stat } from '#proto/gen/buildkit/fsutil';
import { SecretsService } from '#proto/gen/buildkit/secrets';
import { SSHService } from '#proto/gen/buildkit/ssh';
import { UploadService } from '#proto/gen/buildkit/upload';
import type { ClientDirectory, FileFilter, FilePacket } from '../types.ts';
import { byteStream } from './byte-stream.ts';
import { GrpcClient, pingPeriodMs, pingTimeoutMs } from './grpc/client.ts';
import { type GrpcRoute, routesOf } from './grpc/server.ts';
import { DirectorySendService } from './send-files.ts';
import { serveSession, sessionHeaders } from './testing/fake-buildx.ts';
import { type Site, startSite } from './testing/site.ts';

/** A directory with one entry, whose path is made of these headers of the call. */
function echoingDirectory(...names: readonly string[]): readonly GrpcRoute[] {
  return routesOf(FileSyncService, (call) => ({
    async *diffCopy() {
      const path = Buffer.from(names.map((name) => call.header(name)).join(' | '));
      yield createPacket({ stat: Stat.create({ path }) });
    },
  }));
}

async function firstPath(
  source: unknown,
  filter: FileFilter,
  signal: AbortSignal,
): Promise<string> {
  const packets: FilePacket[] = [];
  for await (const each of (source as ClientDirectory).open(filter, signal).packets)
    packets.push(each);
  const [first] = packets;
  return first?.kind === 'stat' ? Buffer.from(first.stat?.path ?? []).toString() : '';
}

describe('a session', () => {
  test('a directory → the client gets its name and the patterns, encoded if needed', async (t) => {
    const site = await startSite(t);
    const names = ['dir-name', 'followpaths', 'exclude-patterns', 'exclude-patterns-encoded'];
    await site.client.openSession(echoingDirectory(...names));
    site.steps = async ({ context }, _report, signal) => {
      assert.equal((context as ClientDirectory).key, 'context:app:node');
      const filter = { paths: ['a+b', 'c'], excludes: ['ü+', ' x'] };
      assert.equal(
        await firstPath(context, filter, signal),
        'context | a+b, c | %C3%BC%2B, %20x | 1',
      );
    };
    await site.client.start().run();
  });

  test('a directory that targets share → read from the session in a call', async (t) => {
    const site = await startSite(t);
    await site.client.openSession();
    const routes = echoingDirectory('dir-name');
    const channel = site.client.grpc.channel(sessionHeaders('shared', routes));
    const call = createClient(ControlService, channel, {}).session();
    const connection = byteStream({ ...call, received: call.responses, cancel: () => {} });
    void serveSession(
      connection.on('error', () => {}),
      routes,
    );
    site.steps = async ({ context }, _report, signal) =>
      assert.equal(await firstPath(context, { paths: [], excludes: [] }, signal), 'context');
    await site.client.start().run({ 'local-sessionid:context': 'shared' });
  });

  test('an archive on standard input → arrives whole, or fails the build', async (t) => {
    const site = await startSite(t);
    const pull = (path: string) =>
      async function* () {
        for (let count = 0; count < 40; count++) yield { data: Buffer.alloc(50_000, 'x') };
        if (path === '/cut') throw new ShoalError('unknown', 'broken pipe');
      };
    await site.client.openSession(
      routesOf(UploadService, (call) => ({ pull: pull(call.header('urlpath')) })),
    );
    site.steps = async ({ context }) =>
      assert.equal(context.kind === 'archive' && (await text(context.archive)).length, 2_000_000);
    await site.client.start().run({ context: 'http://buildkit-session/whole' });
    await assert.rejects(
      site.client.start().run({ context: 'http://buildkit-session/cut' }),
      /broken pipe/,
    );
  });

  test('secrets and logins → a missing one is undefined, a failure is an error', async (t) => {
    const site = await startSite(t);
    const getSecret = async ({ id }: { id: string }) => {
      if (id === 'token') return { data: Buffer.from('t0p') };
      throw new ShoalError(id === 'missing' ? 'not_found' : 'unknown', 'too big');
    };
    const credentials = async ({ host }: { host: string }) => {
      if (host === 'helper.test') throw new ShoalError('unknown', 'exit status 1');
      return { username: '', secret: host === 'token.test' ? 'refresh' : '' };
    };
    await site.client.openSession([
      ...routesOf(SecretsService, () => ({ getSecret })),
      ...routesOf(AuthService, () => ({ credentials })),
    ]);
    site.steps = async ({ client }, _report, signal) => {
      assert.equal(Buffer.from((await client.secret('token', signal)) ?? []).toString(), 't0p');
      assert.equal(await client.secret('missing', signal), undefined);
      await assert.rejects(client.secret('big', signal), /did not send the secret "big": too big/);
      assert.equal(await client.login('open.test', signal), undefined);
      assert.equal((await client.login('token.test', signal))?.identityToken, 'refresh');
      await assert.rejects(
        client.login('helper.test', signal),
        /login for helper.test: exit status/,
      );
      assert.equal(await client.agent('default', signal), undefined);
    };
    await site.client.start().run();
  });

  test('an ssh agent → bytes go both ways', async (t) => {
    const site = await startSite(t);
    const routes = routesOf(SSHService, (call) => ({
      checkAgent: async ({ id }) =>
        id === 'work' ? {} : Promise.reject(new ShoalError('unknown', 'unset')),
      async *forwardAgent(requests) {
        for await (const { data } of requests) {
          yield { data: Buffer.from(`${call.header('buildkit.ssh.id')}:${Buffer.from(data)}`) };
        }
      },
    }));
    await site.client.openSession(routes);
    site.steps = async ({ client }, _report, signal) => {
      assert.equal(await client.agent('other', signal), undefined);
      const connect = await client.agent('work', signal);
      assert.equal(connect && (await text((await connect()).end('list'))), 'work:list');
    };
    await site.client.start().run();
  });

  test('a client that stops answering → closed after the time for a ping', async () => {
    const clock = new FakeClock();
    // Node.js takes a pair of its own streams, which its types omit.
    const silent = Duplex.from({
      readable: new PassThrough(),
      writable: new PassThrough().resume(),
    } as never);
    const grpc = new GrpcClient(
      'the client',
      silent.on('error', () => {}),
    );
    const watched = grpc.watch(clock);
    await clock.advanceAsync(pingPeriodMs + pingTimeoutMs - 1);
    assert.equal(grpc.closed.aborted, false);
    await clock.advanceAsync(1);
    await watched;
    assert.match(grpc.closed.reason.message, /has not answered for 120 s/);
  });
});

async function withFiles(site: Site): Promise<void> {
  site.files = join(site.harness.directory, 'files');
  await mkdir(join(site.files, 'a'), { recursive: true });
  await writeFile(join(site.files, 'a/z'), 'z'.repeat(100_000));
  await writeFile(join(site.files, 'a.txt'), '');
  await link(join(site.files, 'a/z'), join(site.files, 'hard'));
  await symlink('/etc', join(site.files, 'soft'));
  const modes = { a: 0o755, 'a/z': 0o4750, 'a.txt': 0o600 };
  for (const [path, mode] of Object.entries(modes)) await chmod(join(site.files, path), mode);
}

describe('--output', () => {
  const local = { exporters: [{ type: 'local', options: {} }] };

  test('type=local → entries in the order of a walk, links as links, content on request', async (t) => {
    const site = await startSite(t);
    await withFiles(site);
    const seen: string[] = [];
    let bytes = 0;
    async function* diffCopy(packets: AsyncIterable<Packet>): AsyncGenerator<Packet> {
      for await (const { type, stat, data } of packets) {
        bytes += data.length;
        if (stat !== undefined) {
          seen.push(
            `${Buffer.from(stat.path)} ${stat.mode.toString(8)} ${Buffer.from(stat.linkname)}`.trim(),
          );
        } else if (type === PacketType.STAT)
          yield createPacket({ type: PacketType.REQUEST, id: 1 });
        else if (type === PacketType.FINISH) return;
        else if (data.length === 0) yield createPacket({ type: PacketType.FINISH });
      }
    }
    await site.client.openSession(routesOf(DirectorySendService, () => ({ diffCopy })));
    await site.client.start(local).run();
    const entries = ['a 20000000755', 'a/z 40000750', 'a.txt 600', 'hard 40000750 a/z'];
    assert.deepEqual(seen, [...entries, 'soft 1000000777 /etc']);
    assert.deepEqual([bytes, site.calls], [100_000, ['release 0']]);
  });

  test('type=local, and the client asks for the content of a link → refused', async (t) => {
    const site = await startSite(t);
    await withFiles(site);
    async function* diffCopy(packets: AsyncIterable<Packet>): AsyncGenerator<Packet> {
      for await (const { stat } of packets) {
        if (stat === undefined) yield createPacket({ type: PacketType.REQUEST, id: 4 });
      }
    }
    await site.client.openSession(routesOf(DirectorySendService, () => ({ diffCopy })));
    await assert.rejects(site.client.start(local).run(), /entry 4, which is not a file/);
  });

  test('type=local, and the client fails and stops reading → the job gets its error', async (t) => {
    const site = await startSite(t);
    await withFiles(site);
    // More than the connection takes without a reader.
    await writeFile(join(site.files, 'a/z'), Buffer.alloc(8_000_000));
    async function* diffCopy(packets: AsyncIterable<Packet>): AsyncGenerator<Packet> {
      const reader = packets[Symbol.asyncIterator]();
      while ((await reader.next()).value.stat !== undefined);
      yield createPacket({ type: PacketType.REQUEST, id: 1 });
      yield createPacket({ type: PacketType.ERROR, data: Buffer.from('context canceled') });
      throw new ShoalError('unknown', 'no space left');
    }
    await site.client.openSession(routesOf(DirectorySendService, () => ({ diffCopy })));
    await assert.rejects(site.client.start(local).run(), /no space left/);
  });

  test('type=tar, and the client cannot close its file → the job fails', async (t) => {
    const site = await startSite(t);
    await withFiles(site);
    let bytes = 0;
    const routes = routesOf(FileSendService, () => ({
      async *diffCopy(chunks) {
        for await (const { data } of chunks) bytes += data.length;
        yield* [];
        throw new ShoalError('unknown', 'no space left on device');
      },
    }));
    await site.client.openSession(routes);
    const solved = site.client.start({ exporters: [{ type: 'tar', options: {} }] }).run();
    await assert.rejects(solved, /no space left/);
    assert.ok(bytes > 100_000);
  });
});
