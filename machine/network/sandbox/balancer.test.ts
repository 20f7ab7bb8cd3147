import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { createTableRelease } from '#proto/gen/shoal';
import type { Balancer } from '../kernel/operations.ts';
import { type Balanced, balanceTarget } from './balancer.ts';

const addresses = (side: number, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `10.${side}.${index >> 8}.${index & 255}`);

interface Case extends Partial<Balanced> {
  readonly stable?: number;
  readonly canary?: number;
  readonly nodeId?: string;
}

function targetOf(percent: number, { stable = 2, canary = 1, nodeId = 'n1', ...rest }: Case = {}) {
  const canaries = addresses(1, canary);
  const release = createTableRelease({ canaryPercent: percent });
  return balanceTarget({
    key: 'web',
    backends: [...canaries, ...addresses(0, stable)],
    affinity: false,
    split: { release, canaries: new Set(canaries), serviceId: 'web', nodeId },
    ...rest,
  });
}

/** How many of these connections, numbered since the chain was written, go to the canary. */
function canaryCount({ canary }: Balancer, first: number, count: number): number {
  const lots = new Set(canary?.lots);
  const drawn = Array.from({ length: count }, (_, at) => (first + at) % (canary?.lotCount ?? 1));
  return drawn.filter((lot) => lots.has(lot)).length;
}

const percents = fc.integer({ min: 1, max: 99 });

test('balancer: any run of connections → the canary’s part is off by less than one', async () => {
  const counts = fc.integer({ min: 1, max: 300 });
  await fc.assert(
    fc.property(
      percents,
      counts,
      counts,
      fc.nat(500),
      fc.string(),
      (percent, tasks, count, first, nodeId) => {
        const { balancer } = targetOf(percent, { stable: tasks, canary: 301 - tasks, nodeId });
        const error = canaryCount(balancer, first, count) * 100 - count * percent;
        assert.ok(Math.abs(error) < 100, `off by ${error / 100}`);
        assert.equal(balancer.backends.length, tasks);
        assert.equal(balancer.canary?.backends.length, 301 - tasks);
      },
    ),
    { seed: 1, numRuns: 50 },
  );
});

test('balancer: one connection at each of many nodes → the canary gets its share', () => {
  const nodes = Array.from({ length: 1_000 }, (_, index) => `node${index}`);
  const count = nodes.filter((nodeId) => canaryCount(targetOf(10, { nodeId }).balancer, 0, 1));
  assert.ok(count.length > 70 && count.length < 130, `${count.length} of 1000`);
});

test('balancer: affinity, the share grows → no client leaves the canary, on any port or node', async () => {
  await fc.assert(
    fc.property(percents, percents, (one, other) => {
      const [low, high] = [Math.min(one, other), Math.max(one, other)];
      const before = targetOf(low, { affinity: true }).balancer.canary;
      const after = targetOf(high, { affinity: true, key: 'udp_53', nodeId: 'n2' }).balancer.canary;
      assert.notEqual(before?.seed, undefined);
      assert.equal(after?.seed, before?.seed);
      assert.ok(before?.lots.every((lot) => after?.lots.includes(lot)));
      assert.equal((after?.lots.length ?? 0) * 100, high * (after?.lotCount ?? 0));
    }),
    { seed: 1, numRuns: 30 },
  );
});

test('balancer: affinity, a release begins → the stable side keeps its rule', () => {
  const before = balanceTarget({ key: 'web', backends: addresses(0, 2), affinity: true });
  assert.deepEqual(targetOf(10, { affinity: true }).rules.slice(1), before.rules);
});

test('balancer: one side has no share or no backend → one rule, for the other side', () => {
  const [stable, canary] = [
    ['dnat ip to numgen inc mod 2 map { 0 : 10.0.0.0, 1 : 10.0.0.1 }'],
    ['dnat ip to numgen inc mod 1 map { 0 : 10.1.0.0 }'],
  ];
  assert.deepEqual(targetOf(0).rules, stable);
  assert.deepEqual(targetOf(100).rules, canary);
  assert.deepEqual(targetOf(250).rules, canary);
  assert.deepEqual(targetOf(100, { canary: 0 }).rules, stable);
  assert.deepEqual(targetOf(0, { stable: 0 }).rules, canary);
});
