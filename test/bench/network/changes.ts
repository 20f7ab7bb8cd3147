/** Measures time and CPU to add and remove one endpoint in tables of several sizes. */
import { summarize } from '../../measure/summary.ts';
import { monotonicMs } from '../processes/monotonic.ts';
import { cpuMsWithChildren, kernelMs } from '../processes/process-usage.ts';
import { type Filling, late, lateChange, nodeIds } from './cluster-tables.ts';
import type { Measurement, Values } from './measurement.ts';
import { ports } from './methods.ts';
import type { TestBed } from './test-bed.ts';

const reachMsMax = 30_000;

interface Times {
  readonly appliedMs: number;
  readonly reachableMs: number;
}

/** Adds the endpoint. Both times start when the managers send the change. */
async function add(bed: TestBed): Promise<Times> {
  const options = { host: late.vip, port: ports.greeting, ms: reachMsMax };
  const watchers = [bed.loads.direct, bed.loads.watcher];
  const reached = Promise.all(watchers.map((load) => load.call('connectUntilAccepted', options)));
  const began = monotonicMs();
  const applied = bed.tables({ changes: [lateChange(bed.overlayVersion, true)] });
  const [appliedAt, reachedAt] = await Promise.all([applied, reached]);
  return { appliedMs: appliedAt - began, reachableMs: Math.max(...reachedAt) - began };
}

async function remove(bed: TestBed): Promise<void> {
  await bed.tables({ changes: [lateChange(bed.overlayVersion, false)] });
}

function median(values: readonly number[]): number {
  return summarize(values)?.median ?? 0;
}

const amongThousand: Measurement = {
  name: 'one endpoint',
  async own({ bed, changes: count }): Promise<Values> {
    const before = cpuMsWithChildren(bed.agentPids);
    const times: Times[] = [];
    for (let at = 0; at < count; at++) {
      times.push(await add(bed));
      await remove(bed);
    }
    const used = cpuMsWithChildren(bed.agentPids) - before;
    const reachable = times.map(({ reachableMs }) => reachableMs);
    return {
      applied: median(times.map(({ appliedMs }) => appliedMs)),
      reachable: median(reachable),
      reachableMax: Math.max(...reachable),
      // Each endpoint is added and removed, which makes two changes.
      changeCpu: used / (2 * count * nodeIds.length),
    };
  },
};

/** Measures only the CPU time, and does not connect. */
function among(id: string, name: string, filling: Filling): Measurement {
  return {
    name: `one endpoint ${name}`,
    filling,
    async own({ bed, changes: count }): Promise<Values> {
      const [before, kernelBefore] = [cpuMsWithChildren(bed.agentPids), kernelMs(bed.agentPids)];
      for (let at = 0; at < count; at++) {
        await bed.tables({ changes: [lateChange(bed.overlayVersion, true)] });
        await remove(bed);
      }
      const changeCount = 2 * count * nodeIds.length;
      return {
        [`${id}Cpu`]: (cpuMsWithChildren(bed.agentPids) - before) / changeCount,
        [`${id}Kernel`]: (kernelMs(bed.agentPids) - kernelBefore) / changeCount,
      };
    },
  };
}

export const changeMeasurements: readonly Measurement[] = [
  amongThousand,
  among('change10', 'among 10', { services: 10, replicas: 1 }),
  among('change5000', 'among 5,000', { services: 500, replicas: 10 }),
  among('changeServices', 'among 5,000 services', { services: 5_000, replicas: 1 }),
  among('changeReplicas', 'among 1,000 replicas', {
    services: 10,
    replicas: 1,
    lateReplicas: 1_000,
  }),
];
