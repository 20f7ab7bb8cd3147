/** The property that holds for network tables after any history of a cluster. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { settle } from '#lib/testing/fake-clock';
import { NodeStatusState, TaskState } from '#proto/gen/swarm';
import { messagePace } from '../limits.ts';
import { NodeReports } from '../node-reports.ts';
import { possibleRows, Table } from '../table.ts';
import { withCluster } from './small-cluster.ts';
import { comparable, FakeAgent, type TablesBench } from './tables-bench.ts';

const { RUNNING, SHUTDOWN, FAILED } = TaskState;

const events = [
  'start',
  'run',
  'drain',
  'end',
  'reap',
  'down',
  'up',
  'reopen',
  'service',
  'drop',
] as const;
const event = fc.record({ kind: fc.constantFrom(...events), which: fc.nat(30) });

async function applyEvent(
  bench: TablesBench,
  agents: readonly FakeAgent[],
  { kind, which }: { readonly kind: (typeof events)[number]; readonly which: number },
  index: number,
): Promise<void> {
  const { view } = bench.store;
  const pick = <T>(list: readonly T[]): T | undefined => list[which % Math.max(1, list.length)];
  const task = pick(view.task.all());
  const service = pick(view.service.all());
  const nodeId = `n${1 + (which % 3)}`;
  if (kind === 'start' && service !== undefined) {
    await bench.addTask(`x${index}`, service.id, nodeId, `10.0.1.${10 + index}`);
  }
  if (kind === 'run' && task !== undefined) await bench.setTask(task.id, { state: RUNNING });
  if (kind === 'drain' && task !== undefined) await bench.setTask(task.id, { desired: SHUTDOWN });
  if (kind === 'end' && task !== undefined) await bench.setTask(task.id, { state: FAILED });
  if (kind === 'reap' && task !== undefined) {
    await bench.store.update((tx) => tx.remove('task', task.id));
  }
  if (kind === 'down') await bench.setNodeState(nodeId, NodeStatusState.DOWN);
  if (kind === 'up') await bench.setNodeState(nodeId, NodeStatusState.READY);
  if (kind === 'reopen') await pick(agents)?.open();
  if (kind === 'service') {
    const port = which % 2 === 0 ? 8000 + index : undefined;
    await bench.addService(`s${index}`, which % 3 === 0 ? [] : ['a'], port);
  }
  if (kind === 'drop' && service !== undefined) {
    await bench.store.update((tx) => tx.remove('service', service.id));
  }
  await settle();
}

/** Any history: the tables that nodes build from changes equal tables built from the objects. */
export async function checkHistories(runs: fc.Parameters<unknown>): Promise<void> {
  await fc.assert(
    fc.property(fc.array(event, { minLength: 10, maxLength: 40, size: 'max' }), async (history) => {
      await withCluster(async (bench) => {
        const agents = ['n1', 'n2', 'n3'].map((id) => new FakeAgent(bench, id));
        const reports = new NodeReports();
        for (const { nodeId } of agents) {
          const request = {
            wireguardKey: '',
            underlayMtu: 1500,
            lacks: [],
            known: [],
            digests: {},
          };
          reports.connect(nodeId, request);
        }
        for (const each of agents) await each.open({ underlayMtu: 1500 });
        for (const [index, each] of history.entries()) {
          await applyEvent(bench, agents, each, index);
          // In a burst, the changes of several events arrive in one message.
          if (index % 2 === 0 && index < history.length - 1) continue;
          await bench.clock.advanceAsync(messagePace.pauseMsMax);
          assertSame(bench, agents, reports);
        }
      });
    }),
    runs,
  );
}

function assertSame(bench: TablesBench, agents: readonly FakeAgent[], reports: NodeReports): void {
  const { view } = bench.store;
  for (const id of ['a', 'gw']) {
    const network = must(view.network.get(id), 'created by the test');
    const fresh = new Table(view, network, 0);
    fresh.refresh(view, network, possibleRows(view, network), reports, () => 1);
    for (const { nodeId, tables, error } of agents) {
      assert.equal(
        error === undefined || /another stream/.test(String(error)),
        true,
        String(error),
      );
      const hosts = fresh.isGateway || fresh.nodes.has(nodeId);
      const table = tables.get(id);
      assert.equal(table !== undefined, hosts, `${nodeId} and ${id}`);
      if (table !== undefined) assert.deepEqual(comparable(table), comparable(fresh.toMessage()));
    }
  }
}
