import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError, ShoalError } from '#lib/errors';
import { NetworkExecutor } from '../executor.ts';
import type { Operation } from '../kernel/operations.ts';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import { describeVerification, Reconciler } from './reconciler.ts';
import { indexRoutes } from './state.ts';

const hosts = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];

/** A namespace that needs one link, and a route and a backend for each of `hosts`. */
class Bench {
  hosts: readonly string[] = [];
  /** The number of writes that will fail after their first change in the namespace. */
  failures = 0;
  readonly newLinks: string[] = [];
  readonly kernel = Object.assign(new ModelKernel(), {
    onApplied: ({ kind }: Operation) => {
      if (!kind.endsWith('-namespace') && this.failures-- > 0) throw new Error('killed');
    },
  });

  readonly reconciler = new Reconciler(
    {
      name: 'net',
      ownership: { ownsDevice: (name) => name !== 'lo', ownsLoopback: true, rules: 'none' },
      desired: () => [
        {
          namespace: 'net',
          creation: {},
          ownsAll: true,
          links: new Map([['br', { isUp: true, mtu: 1_500, isBridge: true }]]),
          routes: indexRoutes(this.hosts.map((destination) => ({ destination, device: 'br' }))),
          backends: new Set(this.hosts),
        },
      ],
      written: ({ newLinks }) => void this.newLinks.push(...newLinks),
    },
    { kernel: this.kernel, executor: new NetworkExecutor(this) },
  );

  get routes(): string[] {
    return [...this.kernel.namespace('net').state.routes.keys()].sort();
  }
}

test('reconciler: namespace cannot be read → unavailable, and the namespace stays', async () => {
  const bench = new Bench();
  bench.kernel.read = () => Promise.reject(new ShoalError('unavailable', 'out of memory'));
  await assert.rejects(bench.reconciler.change(), (error) => isShoalError(error, 'unavailable'));
  assert.deepEqual(bench.kernel.applied, []);
});

test('reconciler: namespace missing, or its name refers to nothing → created', async () => {
  const bench = new Bench();
  await bench.reconciler.change();
  assert.deepEqual(bench.kernel.applied.slice(0, 2), ['netns delete net', 'netns add net']);
});

test('reconciler: changes in quick succession → one write of the difference, without reading', async () => {
  const bench = new Bench();
  bench.hosts = ['10.0.0.1', '10.0.0.2'];
  await bench.reconciler.change();
  bench.kernel.applied.length = 0;
  bench.kernel.readCount = 0;
  const changes = hosts.map((host) => {
    bench.hosts = ['10.0.0.2', host];
    return bench.reconciler.change();
  });
  await Promise.all(changes);
  assert.deepEqual(bench.kernel.applied, [
    'route replace 10.0.0.3 dev br',
    'route delete 10.0.0.1 dev br',
    'end connections of 10.0.0.1',
  ]);
  assert.equal(bench.kernel.readCount, 0);
});

test('reconciler: a write fails after it has made a link → the next one reports the link', async () => {
  const bench = Object.assign(new Bench(), { failures: 1 });
  await assert.rejects(bench.reconciler.change(), /killed/);
  assert.ok(bench.reconciler.isDirty);
  await bench.reconciler.change();
  await bench.reconciler.change();
  assert.deepEqual(bench.newLinks, ['br']);
});

test('reconciler: any changes, failures and damage → a verification reports only damage, and repairs', async () => {
  const step = fc.record({
    wanted: fc.subarray(hosts),
    failures: fc.nat(2),
    damage: fc.constantFrom<Operation | undefined>(
      undefined,
      undefined,
      { kind: 'delete-link', name: 'br' },
      { kind: 'replace-route', destination: '10.9.9.9', device: 'br' },
    ),
  });
  const property = fc.property(fc.array(step, { minLength: 4 }), async (steps) => {
    const bench = new Bench();
    const verify = async (): Promise<string> =>
      describeVerification(await bench.reconciler.verify());
    for (const { wanted, failures, damage } of steps) {
      Object.assign(bench, { hosts: wanted, failures });
      await bench.reconciler.change().catch(() => {});
      bench.failures = 0;
      assert.equal(await verify(), '');
      if (damage !== undefined) bench.kernel.namespace('net').apply(damage);
      const [found] = await Promise.all([verify(), bench.reconciler.change()]);
      assert.equal(found !== '', damage !== undefined, found);
      assert.deepEqual(bench.routes, wanted);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});
