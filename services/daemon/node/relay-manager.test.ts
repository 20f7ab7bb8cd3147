import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Relay } from '#agent/calls/relay';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import type { RpcServer } from '#lib/rpc/server';
import type { Service } from '#lib/rpc/service';
import { LocalLink } from '#lib/rpc/testing/local-link';
import type { Client, Handlers } from '#lib/rpc/types';
import { FakeClock } from '#lib/testing/fake-clock';
import { Manager } from '#manager/manager';
import {
  AgentService,
  BackupVolumeRequest,
  BackupVolumeResponse,
  RelayService,
} from '#proto/gen/shoal';
import { Cluster, Node } from '#proto/gen/swarm';

const manager1 = { nodeId: 'm1', address: 'm1:2377' };

/** Keeps the handlers that a manager registers. */
class FakeServer {
  relay: Handlers<typeof RelayService> = {};

  handle(service: Service, handlers: Handlers<typeof RelayService>): void {
    if (service === RelayService) this.relay = handlers;
  }
}

test('manager: calls the agent of a node that listens at it → the agent answers', async () => {
  const clock = new FakeClock();
  const notUsed = (): never => assert.fail('there is no other manager');
  const manager = new Manager(
    { ...manager1, clusterId: 'cluster1', directory: '/raft' },
    {
      disk: new MemoryDisk().mount(),
      clock,
      random: seededRandom(1),
      log: nullLogger,
      connect: notUsed,
      connectRelay: notUsed,
      dialBack: notUsed,
      notifyOwnAgent: notUsed,
      ownImages: { findImage: notUsed, readImage: notUsed },
      onFatal: notUsed,
      onRemoved: notUsed,
    },
  );
  const server = new FakeServer();
  manager.serve(server as unknown as RpcServer);
  const link = new LocalLink(
    { role: 'worker', nodeId: 'w1', organization: 'cluster1', address: '' },
    clock,
  );
  const client = (): Client<typeof RelayService> => link.client(RelayService, server.relay);
  const agent = new Relay({
    clock,
    random: seededRandom(2),
    log: nullLogger,
    service: AgentService,
    handlers: {
      async *backupVolume({ name }) {
        yield BackupVolumeResponse.create({ note: `backup of ${name}` });
      },
    },
    leader: client,
    connect: client,
  });
  const passTime = async (isOver: () => boolean): Promise<void> => {
    for (let round = 0; round < 1_000 && !isOver(); round++) await clock.advanceAsync(10);
  };
  await manager.start({ mode: 'bootstrap' });
  await passTime(() => manager.raft.status().isLeader);
  await manager.createCluster(Cluster.create({ id: 'cluster1' }), Node.create({ id: 'w1' }));
  agent.start();
  const notes: string[] = [];
  const reading = (async () => {
    const request = BackupVolumeRequest.create({ name: 'data' });
    for await (const { note } of manager.agentOf('w1').backupVolume(request)) notes.push(note);
  })();
  await passTime(() => notes.length > 0);
  await reading;
  assert.deepEqual(notes, ['backup of data']);
  await agent.stop();
  const stopped = { isDone: false };
  const stopping = manager.stop().then(() => {
    stopped.isDone = true;
  });
  await passTime(() => stopped.isDone);
  await stopping;
});
