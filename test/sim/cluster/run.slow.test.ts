import assert from 'node:assert/strict';
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { describe, it } from 'node:test';
import { loadProfiles } from '../profiles.ts';
import { bundleSimulator, Simulator } from '../simulator.ts';
import { shapeOf } from './plan.ts';

/** The kinds of asynchronous resources of `run` that are timers or have called back. */
async function resourcesOf(run: () => Promise<unknown>): Promise<string[]> {
  const inside = new AsyncLocalStorage<true>();
  const kinds = new Set<string>();
  const created = new Map<number, string>();
  const hook = createHook({
    init: (id, kind) => {
      if (kind === 'PROMISE' || inside.getStore() === undefined) return;
      if (kind === 'Timeout') kinds.add(kind);
      else created.set(id, kind);
    },
    before: (id) => kinds.add(created.get(id) ?? 'PROMISE'),
  }).enable();
  try {
    await inside.run(true, run);
  } finally {
    hook.disable();
    inside.disable();
  }
  return [...kinds];
}

/** The first two seeds whose runs are small and short. */
const [first = 0, second = 0] = Array.from({ length: 200 }, (_, at) => at + 1).filter((seed) => {
  const { nodes, durationMs } = shapeOf(seed);
  return nodes === 3 && durationMs <= 20_000;
});

/** The first steps of the plan; all would take too long. */
const options = { steps: Array.from({ length: 15 }, (_, at) => at + 1) };

describe('simulated cluster', () => {
  it('a seed → no real timer or I/O; the same run after another and in a new process', async (t) => {
    const simulator = new Simulator(await bundleSimulator());
    t.after(() => simulator.stop());
    const elsewhere = simulator.run({ profile: 'cluster', seed: second, options });
    const { cluster } = await loadProfiles();
    const inMemory = ['PROMISE', 'Microtask', 'TickObject', 'Immediate'];
    const kinds = await resourcesOf(() => cluster.run(first, options));
    const real = kinds.filter((kind) => !inMemory.includes(kind));
    assert.deepEqual(real, []);
    const [here, there] = [await cluster.run(second, options), await elsewhere];
    assert.equal(here.violation, undefined);
    assert.deepEqual([here.hash, here.eventCount], [there.hash, there.eventCount]);
  });
});
