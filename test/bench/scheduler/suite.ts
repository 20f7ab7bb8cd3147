/**
 * `npm run bench -- scheduler`: measures the CPU time to place many tasks on many nodes, for the
 * decisions alone and for the scheduler with a store: from committed tasks to committed
 * assignments, including the encoding of log entries.
 */

import { systemClock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { usPerSecond } from '#lib/time-units';
import type { MemoryStore } from '#manager/state/store/store';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { NodeSet } from '#manager/tasks/scheduler/node-set';
import { planSchedule } from '#manager/tasks/scheduler/plan';
import { Scheduler } from '#manager/tasks/scheduler/scheduler';
import { type Node, type Task, TaskState } from '#proto/gen/swarm';
import { ratioAtMost } from '../../measure/goal.ts';
import { type BenchOptions, isChosen } from '../../measure/options.ts';
import { type Metric, renderReport } from '../../measure/report.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import { makeNode, makeOneOff, makeReplica } from './cluster-model.ts';

/** Results of SwarmKit's own benchmark of its scheduler with memory store, on a 2-core machine. */
const swarmkitReplicasCpuSeconds = 13.1;
const swarmkitOneOffSeconds = 7.0;

const metrics: readonly Metric[] = [
  {
    id: 'replicasPlan',
    what: '10 k nodes × 100 k replicas: decisions',
    unit: 'CPU s',
  },
  {
    id: 'replicasStore',
    what: '  with the store',
    unit: 'CPU s',
    goal: ratioAtMost(0.5),
    quotedPeer: swarmkitReplicasCpuSeconds,
  },
  { id: 'oneOffPlan', what: '100 k nodes × 1 k one-off tasks: decisions', unit: 'CPU s' },
  {
    id: 'oneOffStore',
    what: '  with the store',
    unit: 'CPU s',
    goal: ratioAtMost(0.1),
    quotedPeer: swarmkitOneOffSeconds,
  },
];

interface Load {
  readonly nodes: readonly Node[];
  readonly tasks: readonly Task[];
}

/** Objects per transaction when filling the store. */
const fillBatch = 500;

function makeLoad(nodes: number, tasks: number, makeTask: (index: number) => Task): Load {
  return {
    nodes: Array.from({ length: nodes }, (_, index) => makeNode(index)),
    tasks: Array.from({ length: tasks }, (_, index) => makeTask(index)),
  };
}

function cpuSecondsSince(before: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(before);
  return (user + system) / usPerSecond;
}

function planOnly({ nodes, tasks }: Load): number {
  const set = new NodeSet();
  for (const node of nodes) set.setNode(node);
  const before = process.cpuUsage();
  const decisions = planSchedule(tasks, set, 0);
  const used = cpuSecondsSince(before);
  const placed = decisions.filter(({ kind }) => kind === 'assign').length;
  if (placed !== tasks.length) throw new Error(`${placed} of ${tasks.length} tasks were placed`);
  return used;
}

/** Fills a store before the scheduler starts, as after a change of leaders. */
async function fillStore({ nodes, tasks }: Load): Promise<MemoryStore> {
  const store = createTestStore(systemClock);
  for (let at = 0; at < nodes.length; at += fillBatch) {
    await store.update((tx) => {
      for (const node of nodes.slice(at, at + fillBatch)) tx.create('node', node);
    });
  }
  for (let at = 0; at < tasks.length; at += fillBatch) {
    await store.update((tx) => {
      for (const task of tasks.slice(at, at + fillBatch)) tx.create('task', task);
    });
  }
  return store;
}

async function withStore(load: Load): Promise<number> {
  const store = await fillStore(load);
  let left = load.tasks.length;
  const allAssigned = new Promise<void>((resolve) => {
    store.watch(({ changes }) => {
      for (const change of changes) {
        if (change.table !== 'task' || change.object.status?.state !== TaskState.ASSIGNED) continue;
        if (--left === 0) resolve();
      }
    });
  });
  const scheduler = new Scheduler({ store, clock: systemClock, log: nullLogger });
  const before = process.cpuUsage();
  scheduler.start();
  await allAssigned;
  const used = cpuSecondsSince(before);
  await scheduler.stop();
  return used;
}

export async function runScheduler({ rounds, chosen }: BenchOptions): Promise<boolean> {
  const loads = {
    replicas: makeLoad(10_000, 100_000, makeReplica),
    oneOff: makeLoad(100_000, 1_000, makeOneOff),
  };
  const collector = new SampleCollector();
  for (let round = 0; round < rounds; round++) {
    for (const [name, load] of Object.entries(loads)) {
      if (!isChosen(chosen, name)) continue;
      collector.add({ [`${name}Plan`]: planOnly(load) });
      collector.add({ [`${name}Store`]: await withStore(load) });
    }
  }
  const own = { title: 'Shoal', samples: collector.samples };
  process.stdout.write(renderReport({ metrics, own }));
  return true;
}
