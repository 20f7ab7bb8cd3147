import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { TablesClient } from '#agent/tables/tables';
import { ShoalError } from '#lib/errors';
import type { ChannelOptions } from '#lib/rpc/channel';
import { answerEach } from '#lib/rpc/repeated-call';
import type { RpcServer } from '#lib/rpc/server';
import { channelTo, startServer, TestAuthority, until } from '#lib/rpc/testing/echo';
import type { Handlers } from '#lib/rpc/types';
import { FakeClock } from '#lib/testing/fake-clock';
import { sharedTablesService } from '#manager/traffic/network-tables/shared-encoding';
import { heartbeatsPerStream } from '#model/base/limits';
import { durationOfMs } from '#model/base/time';
import {
  NetworkTable,
  ReportTablesRequest,
  type ReportTablesResponse,
  TablesMessage,
  WatchTablesRequest,
} from '#proto/gen/shoal';
import {
  DispatcherService,
  HeartbeatRequest,
  type HeartbeatResponse,
  PlannedStop,
} from '#proto/gen/swarm';
import { sessionClients } from './session-clients.ts';

const clock = new FakeClock();
const numbered = (n: number): ReportTablesRequest => ReportTablesRequest.create({ applied: { n } });

async function connect(t: TestContext, setUp: (server: RpcServer) => void): Promise<TablesClient> {
  const authority = new TestAuthority();
  const { server, address } = await startServer(authority, setUp);
  const open = t.mock.fn((_: string, { connectTimeoutMs }: Partial<ChannelOptions>) => {
    assert.equal(connectTimeoutMs, 18_000, 'the time in the queue comes on top');
    return channelTo(address, authority, authority.issue());
  });
  const clients = sessionClients(open, clock);
  const session = clients.connect(address, 15_000);
  const tables = clients.connectTables(address);
  assert.equal(open.mock.callCount(), 1);
  t.after(() => {
    tables.close();
    session.close();
    return server.stop(0);
  });
  return tables;
}

describe('heartbeats on the connection of the session', () => {
  const beat = (sessionId: string): HeartbeatRequest => HeartbeatRequest.create({ sessionId });
  const answer = async ({ sessionId }: HeartbeatRequest): Promise<HeartbeatResponse> => {
    if (sessionId === 'unknown') throw new ShoalError('not_found', 'register first');
    return { period: durationOfMs(Number(sessionId)), defaultPeriod: undefined };
  };

  async function connectSession(t: TestContext, handlers: Handlers<typeof DispatcherService>) {
    const authority = new TestAuthority();
    const { server, address } = await startServer(authority, (each) =>
      each.handle(DispatcherService, handlers),
    );
    const open = () => channelTo(address, authority, authority.issue());
    const session = sessionClients(open, clock).connect(address, 0);
    t.after(() => {
      session.close();
      return server.stop(0);
    });
    return session;
  }

  it('many → each gets its answer, on streams that end after a fixed number', async (t) => {
    const heartbeats = t.mock.fn((requests: AsyncIterable<HeartbeatRequest>) =>
      answerEach(requests, answer, heartbeatsPerStream),
    );
    const session = await connectSession(t, { heartbeats });
    for (let count = 1; count <= 2 * heartbeatsPerStream + 1; count++) {
      const { period } = await session.heartbeat(beat(`${count}`));
      assert.deepEqual(period, durationOfMs(count));
    }
    assert.equal(heartbeats.mock.callCount(), 3);
    await assert.rejects(session.heartbeat(beat('unknown')), /register first/);
  });

  it('a planned stop → a call of its own', async (t) => {
    const heartbeat = t.mock.fn(answer);
    const heartbeats = t.mock.fn((): never => {
      throw new ShoalError('unimplemented', 'not served here');
    });
    const session = await connectSession(t, { heartbeat, heartbeats });
    await session.heartbeat({ ...beat('1'), stop: PlannedStop.create() });
    assert.deepEqual([heartbeat.mock.callCount(), heartbeats.mock.callCount()], [1, 0]);
  });
});

describe('network tables on the connection of the session', () => {
  it('large and small messages → arrive whole and in order', async (t) => {
    const sent = [200_000, 1, 14_989, 15_000, 3].map((length) =>
      TablesMessage.create({
        tables: [NetworkTable.create({ name: 'abcdefg'.repeat(length).slice(0, length) })],
      }),
    );
    sent.push(TablesMessage.create());
    async function* watch(): AsyncGenerator<TablesMessage> {
      yield* sent;
    }
    const client = await connect(t, (server) => server.handle(sharedTablesService, { watch }));
    const received: TablesMessage[] = [];
    for await (const message of client.watch(WatchTablesRequest.create())) received.push(message);
    assert.deepEqual(received, sent);
  });

  it('reports → share a stream; after a refusal or without an answer, a new one', async (t) => {
    const streams: number[][] = [];
    async function* reports(
      requests: AsyncIterable<ReportTablesRequest>,
    ): AsyncGenerator<ReportTablesResponse> {
      const numbers: number[] = [];
      streams.push(numbers);
      for await (const { applied } of requests) {
        const { n = 0 } = applied;
        numbers.push(n);
        if (n === 2) throw new ShoalError('invalid_argument', 'refused');
        if (n !== 3) yield {};
      }
    }
    const client = await connect(t, (server) => server.handle(sharedTablesService, { reports }));
    await client.report(numbered(1));
    await assert.rejects(client.report(numbered(2)), /refused/);
    const unanswered = client.report(numbered(3), { deadlineMs: 100 });
    await until(() => streams[1]?.length === 1);
    clock.advance(100);
    await assert.rejects(unanswered, /did not answer/);
    await client.report(numbered(4));
    assert.deepEqual(streams, [[1, 2], [3], [4]]);
  });
});
