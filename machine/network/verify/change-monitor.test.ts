import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Logger, nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { NetworkExecutor } from '../executor.ts';
import type { NamespaceName } from '../kernel/objects.ts';
import type { Operation } from '../kernel/operations.ts';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import type { KernelEvent, Watch } from '../kernel/watch.ts';
import { bridgeNamespace, sandboxName } from '../names.ts';
import {
  ChangeMonitor,
  checkPeriodMs,
  idleCheckPeriodMs,
  ownChangeMs,
  pauseMinMs,
  sysctlPeriodMs,
} from './change-monitor.ts';
import { ChangeGroup } from './changes.ts';
import { groupMs, retryMs } from './kernel-watch.ts';

const promptMs = groupMs + pauseMinMs;
const table = (name: string, isDeleted: boolean, kind: 'table' | 'tablePart' = 'table') =>
  ({ kind, family: 2, table: name, isDeleted }) as const;
const flush = table('shoal', true);
const lostRoute: KernelEvent = { kind: 'entryDeleted', device: 'up0', addresses: ['10.0.0.0/16'] };

function bench(t: TestContext, canWatch = true) {
  const clock = new FakeClock();
  const state = { checks: 0, warnings: 0, isRepaired: true, canWatch };
  const log: Logger = { ...nullLogger, warn: () => void state.warnings++ };
  const watches = new Map<NamespaceName, (event: KernelEvent) => void>();
  const watch: Watch = (namespace, onEvent) => {
    if (!state.canWatch) throw new Error('too many open files');
    watches.set(namespace, onEvent);
    return () => watches.delete(namespace);
  };
  /** The namespaces in which forwarding is off. */
  const stopped = new Set<NamespaceName>();
  const readSysctl = async (namespace: NamespaceName, key: string) =>
    stopped.has(namespace) && key === 'net.ipv4.ip_forward' ? '0' : undefined;
  const monitor = new ChangeMonitor(
    { namespacePrefix: 's-', hasIpv6: true },
    {
      ...{ clock, log, kernel: { watch, readSysctl } },
      isInUse: (name) => name === 's-n-used',
      check: async () => ++state.checks > 0 && state.isRepaired,
    },
  );
  monitor.start();
  t.after(() => monitor.stop());
  const tell = (event: KernelEvent, namespace?: string): void => watches.get(namespace)?.(event);
  return { clock, state, monitor, watches, tell, stopped };
}

test('change monitor: no changes → rare checks', async (t) => {
  const { clock, monitor, state } = bench(t);
  await clock.advanceAsync(idleCheckPeriodMs);
  assert.deepEqual([monitor.periodMs, state.checks], [idleCheckPeriodMs, 0]);
});

test('change monitor: a table is deleted again and again, also after a write → each is prompt', async (t) => {
  const { clock, state, tell, monitor } = bench(t);
  for (let count = 1; count <= 5; count++) {
    monitor.beginWrite()();
    tell(flush);
    await clock.advanceAsync(promptMs);
    assert.equal(state.checks, count);
  }
});

test('change monitor: a route is deleted → prompt, unless we are writing: then once in 30 s', async (t) => {
  const { clock, state, tell, monitor } = bench(t);
  tell(lostRoute);
  await clock.advanceAsync(promptMs);
  assert.equal(state.checks, 1);
  for (let second = 0; second < 60; second++) {
    tell(lostRoute);
    monitor.beginWrite()();
    await clock.advanceAsync(2 * ownChangeMs);
  }
  assert.equal(state.checks, 3);
});

test('change monitor: our own writes fail → one check within 30 s looks for what they left', async (t) => {
  const { clock, state, monitor } = bench(t);
  const kernel = new ModelKernel();
  const executor = new NetworkExecutor({ kernel, onPlanFailed: () => monitor.noteFailedWrite() });
  const plan = [
    { namespace: 'missing', operations: [{ kind: 'delete-link', name: 'a' }] },
  ] as const;
  for (const owner of ['a', 'b']) await assert.rejects(executor.submit(owner, plan));
  await clock.advanceAsync(checkPeriodMs);
  assert.equal(state.checks, 1);
  await clock.advanceAsync(idleCheckPeriodMs);
  assert.equal(state.checks, 1);
});

test('change monitor: a repair fails → tried again, ever more rarely, until it works', async (t) => {
  const { clock, state, tell } = bench(t);
  state.isRepaired = false;
  tell(flush);
  const after = async (seconds: number): Promise<number> => {
    for (let count = 0; count < seconds; count++) await clock.advanceAsync(1_000);
    return state.checks;
  };
  assert.equal(await after(9), 4);
  state.isRepaired = true;
  assert.equal(await after(600), 5);
});

test('change monitor: sandboxes come and go → watched meanwhile; one in use is missed at once', async (t) => {
  const { clock, state, watches, tell } = bench(t);
  for (const name of ['s-n-used', 's-n-old', 's-c-1', 'n-other'])
    tell({ kind: 'namespace', name, exists: true });
  await clock.advanceAsync(checkPeriodMs + promptMs);
  assert.deepEqual([state.checks, ...watches.keys()], [1, undefined, 's-n-used', 's-n-old']);
  tell(table('balancer', true), 's-n-used');
  await clock.advanceAsync(promptMs);
  tell({ kind: 'linkDeleted', device: 'vx4097' }, 's-n-used');
  await clock.advanceAsync(promptMs);
  tell({ kind: 'namespace', name: 's-n-old', exists: false });
  assert.ok(!watches.has('s-n-old'));
  await clock.advanceAsync(promptMs);
  assert.equal(state.checks, 3);
  tell({ kind: 'namespace', name: 's-n-used', exists: false });
  await clock.advanceAsync(promptMs);
  assert.deepEqual([state.checks, ...watches.keys()], [4, undefined]);
});

test('change monitor: forwarding is off → a check only where containers need it', async (t) => {
  const { clock, state, monitor, tell, stopped } = bench(t);
  const checksAfter = async (...namespaces: string[]): Promise<number> => {
    for (const name of namespaces) tell({ kind: 'namespace', name, exists: true });
    for (let ms = 0; ms < 2 * checkPeriodMs; ms += 1_000) await clock.advanceAsync(1_000);
    state.checks = 0;
    for (let ms = 0; ms < sysctlPeriodMs; ms += 1_000) await clock.advanceAsync(1_000);
    return state.checks;
  };
  stopped.add(undefined);
  assert.equal(await checksAfter(), 0, 'the node has no gateway network');
  const bridge = bridgeNamespace('s-', 'b');
  stopped.clear();
  stopped.add(bridge);
  assert.equal(await checksAfter(sandboxName('s-'), bridge), 0, 'a bridge does not route');
  const stamp = monitor.stampOf(undefined);
  stopped.add(undefined);
  assert.equal(await checksAfter(), 1);
  assert.notEqual(monitor.stampOf(undefined), stamp, 'a check skips an unchanged namespace');
});

test('change monitor: the watch fails → one warning and frequent checks, until it works', async (t) => {
  const { clock, state, monitor, watches, tell } = bench(t, false);
  await clock.advanceAsync(10 * retryMs);
  assert.deepEqual([state.warnings, monitor.periodMs], [1, checkPeriodMs]);
  state.canWatch = true;
  await clock.advanceAsync(checkPeriodMs);
  assert.deepEqual([state.checks, monitor.periodMs], [1, idleCheckPeriodMs]);
  tell({ kind: 'failed', error: new Error('no memory') });
  assert.deepEqual([state.warnings, monitor.periodMs], [2, checkPeriodMs]);
  monitor.stop();
  assert.deepEqual([watches.size, clock.pendingCount], [0, 0]);
});

test('changes: events → judged by whose entry is gone', () => {
  const cases: [string | undefined, NamespaceName, ...KernelEvent[]][] = [
    ['broken', 's', { kind: 'linkDeleted', device: 'vx4097' }],
    ['broken', undefined, { kind: 'linkDeleted', device: 'up0' }],
    ['deleted', 's', { kind: 'linkDown', device: 'vx4097' }],
    ['deleted', 's', lostRoute],
    ['deleted', undefined, { kind: 'entryDeleted', device: 'eth0', addresses: ['169.254.0.1'] }],
    ['deleted', 's', { kind: 'overflow' }],
    ['other', undefined, { kind: 'linkDeleted', device: 'veth12' }],
    [undefined, 's', { kind: 'changed' }, table('balancer', true, 'tablePart')],
    ['broken', undefined, flush],
    ['other', undefined, flush, table('shoal', false), table('shoal', false, 'tablePart')],
    ['deleted', undefined, table('shoal', true, 'tablePart')],
    [undefined, undefined, table('filter', true)],
  ];
  for (const [expected, namespace, ...events] of cases) {
    const group = new ChangeGroup();
    for (const event of events) group.add(namespace, event);
    assert.equal(group.worst, expected, JSON.stringify(events));
  }
});

test('change monitor: our own endpoints come and go → no check; the same by others → a check', async (t) => {
  const { clock, state, tell, monitor } = bench(t);
  const [namespace, name, destination] = ['s-n-used', 'v-1', '10.0.0.7'];
  tell({ kind: 'namespace', name: namespace, exists: true });
  await clock.advanceAsync(checkPeriodMs + promptMs);
  const checksAfter = async (operations: Operation[], ...events: KernelEvent[]) => {
    state.checks = 0;
    monitor.expect({ namespace, operations });
    for (const event of events) tell(event, namespace);
    await clock.advanceAsync(checkPeriodMs + promptMs);
    return state.checks;
  };
  const add: Operation = { kind: 'add-link', name, type: { kind: 'veth', peer: { name: 'eth1' } } };
  const down = { kind: 'linkDown', device: name } as const;
  const gone = { kind: 'linkDeleted', device: name } as const;
  const route = { kind: 'entryDeleted', device: 'vx1', addresses: [destination] } as const;
  assert.equal(await checksAfter([add], down, { kind: 'linkUp', link: name }), 0);
  assert.equal(await checksAfter([], down), 1);
  assert.equal(
    await checksAfter([{ kind: 'delete-link', name }], down, { ...route, device: name }, gone),
    0,
  );
  assert.equal(await checksAfter([add], gone), 1);
  const deletion = { kind: 'delete-route', destination } as const;
  assert.equal(await checksAfter([deletion], route), 0);
  assert.equal(await checksAfter([deletion, { kind: 'replace-route', destination }], route), 1);
});

test('change monitor: events in a sandbox → each changes its stamp; none while it is not watched', async (t) => {
  const { clock, tell, monitor } = bench(t);
  tell({ kind: 'namespace', name: 's-gw', exists: true });
  assert.equal(monitor.stampOf('s-gw'), undefined);
  await clock.advanceAsync(groupMs);
  const changesStamp = (event: KernelEvent): boolean => {
    const before = monitor.stampOf('s-gw');
    tell(event, 's-gw');
    return monitor.stampOf('s-gw') !== before;
  };
  assert.ok(changesStamp(table('mesh', true, 'tablePart')));
  assert.ok(changesStamp({ kind: 'neighbour', link: 'vx4096' }));
  assert.ok(changesStamp({ kind: 'overflow' }));
  assert.ok(!changesStamp({ kind: 'neighbour', link: 'upl' }));
  tell({ kind: 'failed', error: new Error('no memory') });
  assert.equal(monitor.stampOf('s-gw'), undefined);
});
