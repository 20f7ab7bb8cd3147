import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type FinishDeps, type FinishNode, finishTakeover } from './finish.ts';
import type { TakeoverRecord } from './record.ts';

const node = (id: string): FinishNode => {
  return { id, hostname: id, isManager: id.startsWith('m'), isReady: true };
};

/** A swarm whose node `fresh` never had Docker. `calls` lists what has changed it. */
function swarm() {
  const calls: string[] = [];
  const state = {
    record: { phase: 'moving', nodeId: 'm1' } as TakeoverRecord,
    nodes: ['m1', 'm2', 'w1', 'fresh'].map(node),
    left: [] as string[],
    failsAt: -1,
  };
  const call = (text: string): void => {
    if (calls.length === state.failsAt) throw new Error('interrupted');
    calls.push(text);
  };
  const needEngine = (): void => assert.ok(!calls.some((text) => text.startsWith('retire')));
  const deps: FinishDeps = {
    records: {
      read: async () => ({ takeover: { value: state.record, version: 1 }, groups: [], held: [] }),
      saveTakeover: async (value) => {
        call(value.phase);
        state.record = value;
        return { value, version: 1 };
      },
    },
    nodes: async () => state.nodes,
    stepsOf: (id) => ({
      retire: async () => {
        call(`retire ${id}`);
        return [];
      },
      takePort: async ({ port }) => call(`${id}:${port}`),
    }),
    whatIsLeft: async () => {
      needEngine();
      return state.left;
    },
    sync: async () => {
      needEngine();
      call('sync');
      return { m1: 2377, m2: 2400, w1: 2377 };
    },
    consent: async () => undefined,
    progress: () => undefined,
    note: () => undefined,
  };
  return { calls, state, deps };
}

const wholeRun = [
  ...['sync', 'finishing', 'retire w1', 'retire m2', 'retire m1'],
  ...['w1:2377', 'm2:2400', 'm1:2377', 'finished'],
];

describe('finish', () => {
  test('all has moved → every Engine is retired before any port is taken', async () => {
    const { calls, deps } = swarm();
    assert.equal(await finishTakeover(deps), 'finished');
    assert.equal(await finishTakeover(deps), 'was-finished');
    assert.deepEqual(calls, wholeRun);
  });

  test('interrupted at any point → a second run completes it, without an Engine', async () => {
    for (const at of wholeRun.keys()) {
      const { calls, state, deps } = swarm();
      state.failsAt = at;
      await assert.rejects(finishTakeover(deps), /interrupted/);
      state.failsAt = -1;
      assert.equal(await finishTakeover(deps), 'finished');
      assert.deepEqual([...new Set(calls)], wholeRun);
    }
  });

  test('a group in Docker, a node that is down, or no consent → nothing changes', async () => {
    const { calls, state, deps } = swarm();
    await assert.rejects(
      finishTakeover({ ...deps, consent: () => Promise.reject(new Error('no')) }),
      /^Error: no$/,
    );
    state.left = ['The group db runs in Docker.'];
    await assert.rejects(finishTakeover(deps), /cannot finish yet:\n {2}The group db/);
    state.left = [];
    state.nodes.push({ ...node('w2'), isReady: false });
    await assert.rejects(finishTakeover(deps), /node w2 is down/);
    assert.deepEqual(calls, []);
  });

  test('a deployment to Docker while the question is open → refused', async () => {
    const { state, deps } = swarm();
    const consent = async (): Promise<void> => void state.left.push('The group new runs.');
    await assert.rejects(finishTakeover({ ...deps, consent }), /The group new/);
    assert.equal(state.record.phase, 'moving');
  });
});
