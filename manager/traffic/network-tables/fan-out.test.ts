import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { TablesMessage } from '#proto/gen/shoal';
import { TaskState } from '#proto/gen/swarm';
import { joinPauseMsPerStream, sendsPerTick, sendTickMs, unpacedStreamsMax } from './limits.ts';
import { SendQueue } from './send-queue.ts';
import { sharedTablesService } from './shared-encoding.ts';
import { openAgent } from './testing/small-cluster.ts';
import { comparable, FakeAgent, TablesBench } from './testing/tables-bench.ts';

const size = unpacedStreamsMax + 8;
const quietMs = 3 * size * joinPauseMsPerStream;

async function withLargeCluster(
  use: (bench: TablesBench, agents: readonly FakeAgent[]) => Promise<void>,
): Promise<void> {
  const bench = new TablesBench();
  const agents: FakeAgent[] = [];
  await bench.addNetwork('gw', 4096, { ingress: true });
  await bench.addService('web', [], 8080);
  for (let at = 1; at <= size; at++) await bench.addNode(`n${at}`, at);
  bench.lead();
  for (let at = 1; at <= size; at++) agents.push(await openAgent(bench, `n${at}`));
  await bench.clock.advanceAsync(quietMs);
  await use(bench, agents).finally(() => bench.stop());
}

describe('network tables of a large cluster', () => {
  it('a published task starts and stops → nodes are told in turns, and the drain waits for all', async () => {
    await withLargeCluster(async (bench, agents) => {
      const told = (): FakeAgent[] =>
        agents.filter(({ tables }) => tables.get('gw')?.endpoints.length === 1);
      const host = must(agents.at(-1), 'there are agents');
      await bench.addTask('t1', 'web', host.nodeId, '');
      await bench.clock.advanceAsync(sendTickMs);
      assert.ok(told().length <= 2 * sendsPerTick);
      assert.ok(told().includes(host), 'the node of the task goes first');
      await bench.setTask('t1', { state: TaskState.RUNNING, desired: TaskState.SHUTDOWN });
      await bench.clock.advanceAsync(quietMs);
      assert.equal(told().length, size);
      for (const agent of agents) {
        assert.equal(host.drained.size, 0);
        await agent.applyAll();
        await bench.clock.advanceAsync(2 * sendTickMs);
      }
      assert.deepEqual([...host.drained], ['t1']);
      for (const message of host.messages) {
        const bytes = sharedTablesService.methods.watch.response.encode(message);
        assert.deepEqual(Buffer.from(bytes), Buffer.from(TablesMessage.encode(message)));
      }
    });
  });

  it('nodes join in quick succession → the others hear of all in two messages', async () => {
    await withLargeCluster(async (bench, agents) => {
      for (const { messages } of agents) messages.length = 0;
      for (let at = 1; at <= 10; at++) {
        await bench.addNode(`new${at}`, size + at);
        await bench.clock.advanceAsync(30);
      }
      await bench.clock.advanceAsync(quietMs);
      for (const { tables, messages } of agents) {
        assert.equal(tables.get('gw')?.nodes.length, size + 10);
        assert.equal(messages.length, 2);
      }
    });
  });

  it('any changes and reconnects → every node ends with the table that a new stream gets', async () => {
    const step = fc.tuple(
      fc.constantFrom('join', 'task', 'reconnect'),
      fc.nat(size - 1),
      fc.nat(50),
    );
    const property = fc.property(fc.array(step, { minLength: 10 }), (steps) =>
      withLargeCluster(async (bench, agents) => {
        for (const [at, [kind, node, pauseMs]] of steps.entries()) {
          if (kind === 'join') await bench.addNode(`new${at}`, size + 1 + at);
          if (kind === 'task') await bench.addTask(`t${at}`, 'web', `n${node + 1}`, '');
          if (kind === 'reconnect') {
            await agents[node]?.close();
            await agents[node]?.open({ wireguardKey: `key${at}` });
          }
          await bench.clock.advanceAsync(pauseMs);
        }
        await bench.clock.advanceAsync(quietMs);
        const tableOf = ({ tables }: FakeAgent): object =>
          comparable(must(tables.get('gw'), 'sent'));
        const tables = agents.map(tableOf);
        const wireguardKey =
          agents[0]?.tables.get('gw')?.nodes.find(({ nodeId }) => nodeId === 'n1')?.wireguardKey ??
          '';
        const fresh = new FakeAgent(bench, 'n1');
        await fresh.open({ wireguardKey });
        for (const table of tables) assert.deepEqual(table, tableOf(fresh));
      }),
    );
    await fc.assert(property, { numRuns: 4, seed: 1 });
  });

  it('send queue: preferred streams → take every second turn; an ended one takes none', async () => {
    const clock = new FakeClock();
    const queue = new SendQueue<object>(clock);
    const order: string[] = [];
    for (const name of 'abcdXYZ') {
      const stream = {};
      void queue.turn(stream).then(() => order.push(name));
      if (name < 'a') queue.prefer(stream);
      if (name === 'c') queue.leave(stream);
    }
    await settle();
    await clock.advanceAsync(3 * sendTickMs);
    assert.equal(order.join(''), 'acXbYdZ');
  });
});
