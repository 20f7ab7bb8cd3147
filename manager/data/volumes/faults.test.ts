import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { sleep } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import { openOperations } from '#model/volumes/operations';
import { trackedVolumes } from '#model/volumes/tracked';
import { runs } from '#test/support/runs';
import { choreRetryMsMax } from './limits.ts';
import { assertWhole } from './testing/checks.ts';
import { StorageCluster } from './testing/storage-cluster.ts';

const nodeIds = ['a', 'b', 'c'] as const;
const node = fc.constantFrom(...nodeIds);

/** What happens at one call. A `late` call is carried out after its caller has given it up. */
const fault = fc.oneof(
  { weight: 12, arbitrary: fc.constant({ kind: 'none' } as const) },
  fc.record({ kind: fc.constantFrom('refused', 'lost', 'unanswered', 'late', 'slow') }),
  fc.record({ kind: fc.constantFrom('leader', 'cancel') }),
  fc.record({ kind: fc.constantFrom('down', 'restart'), node, isAfter: fc.boolean() }),
);
type Fault = typeof fault extends fc.Arbitrary<infer T> ? T : never;

const request = fc.oneof(
  { weight: 3, arbitrary: fc.record({ to: node }) },
  fc.record({ quiesce: fc.constantFrom('pause', 'stop') }),
);

function ignoreRefusal(error: unknown): undefined {
  if (!isShoalError(error)) throw error;
}

function inject(cluster: StorageCluster, faults: Fault[], due: (() => Promise<unknown>)[]): void {
  const { clock } = cluster.data;
  cluster.interceptors.set('*', async (proceed, signal) => {
    const next = faults.shift() ?? { kind: 'none' };
    if (next.kind === 'refused') throw new ShoalError('failed_precondition', 'refused');
    if (next.kind === 'unanswered') proceed();
    if (next.kind === 'late') void sleep(clock, 3_000).then(proceed).catch(ignoreRefusal);
    if (['lost', 'unanswered', 'late'].includes(next.kind))
      throw new ShoalError('unavailable', 'lost');
    if (next.kind === 'leader') due.push(() => cluster.changeLeader());
    if (next.kind === 'cancel') {
      due.push(() =>
        Promise.all(
          openOperations(cluster.view).map((one) => cluster.cancel(one).catch(ignoreRefusal)),
        ),
      );
    }
    if ('node' in next) {
      if (next.isAfter) proceed();
      cluster.node(next.node).restart();
      if (next.kind === 'down') await cluster.data.connect(next.node, false);
    }
    if (next.kind !== 'none') await sleep(clock, 1_200, signal);
    proceed();
  });
}

test('operations: faults at any call → always one owner with every write, and nothing left over', async () => {
  const property = fc.property(
    fc.array(fc.tuple(request, fc.constantFrom(0, 0, 70_000)), { minLength: 1, maxLength: 3 }),
    fc.array(fault, { minLength: 10, maxLength: 40 }),
    async (requests, faults) => {
      const cluster = await StorageCluster.start({ sources: ['db', 'wal'] });
      const due: (() => Promise<unknown>)[] = [];
      const run = async (steps: number): Promise<void> => {
        for (let step = 0; step < steps; step++) {
          await cluster.run(1);
          for (const action of due.splice(0)) await action();
          assert.ok(cluster.runningOn().length <= 1);
        }
      };
      const heal = async (): Promise<void> => {
        const down = nodeIds.filter((id) => !cluster.data.host(id).isConnected);
        for (const id of down) await cluster.data.connect(id, true);
      };
      const ownerId = (): string => trackedVolumes.all(cluster.view)[0]?.nodeId ?? 'a';
      try {
        inject(cluster, [...faults], due);
        for (const [wanted, outageMs] of requests) {
          const begun =
            'to' in wanted
              ? cluster.move(wanted.to)
              : cluster.backUp(ownerId(), wanted.quiesce, ['db', 'wal']);
          await begun.catch(ignoreRefusal);
          await run(8);
          if (openOperations(cluster.view).length > 0) await cluster.skip(outageMs);
          await heal();
        }
        cluster.interceptors.clear();
        await run(4);
        await heal();
        await cluster.runUntil(() => openOperations(cluster.view).length === 0);
        await cluster.data.clock.advanceAsync(choreRetryMsMax / 4);
        await run(6);
        assertWhole(cluster, ownerId());
      } finally {
        await cluster.stop();
      }
    },
  );
  await fc.assert(property, { seed: 1, numRuns: runs(60) });
});
