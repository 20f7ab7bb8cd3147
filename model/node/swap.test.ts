import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  EngineDescription,
  Node,
  NodeDescription,
  ResourceRequirements,
  Resources,
  TaskSpec,
} from '#proto/gen/swarm';
import { ownLevel } from '../levels/table.ts';
import { makesSameContainer } from '../updates/container-identity.ts';
import { isTooOldForSwap } from './swap.ts';

function specOf(settings: Partial<ResourceRequirements>): TaskSpec {
  const limits = Resources.create({ memoryBytes: 2 ** 26 });
  return TaskSpec.create({ resources: ResourceRequirements.create({ limits, ...settings }) });
}

const plain = specOf({});
const swap = specOf({ swapBytes: { value: 0 } });
const swappiness = specOf({ memorySwappiness: { value: 0 } });

test('swap settings: each kind of node → too old only for what it would ignore', () => {
  const engine = (engineVersion: string) => ({
    engine: EngineDescription.create({ engineVersion }),
  });
  const cases: readonly [Partial<NodeDescription>, readonly boolean[]][] = [
    [{ level: ownLevel }, [false, false, false]],
    [engine('28.5.2'), [false, true, true]],
    [engine('29.0.0'), [false, false, false]],
  ];
  for (const [init, expected] of cases) {
    const node = Node.create({ description: NodeDescription.create(init) });
    assert.deepEqual(
      [plain, swap, swappiness].map((spec) => isTooOldForSwap(spec, node)),
      expected,
    );
  }
});

test('swap settings: 0 → another container; a swappiness of -1 → the same', () => {
  assert.equal(makesSameContainer(plain, swap), false);
  assert.equal(makesSameContainer(plain, swappiness), false);
  assert.equal(makesSameContainer(plain, specOf({ memorySwappiness: { value: -1 } })), true);
});
