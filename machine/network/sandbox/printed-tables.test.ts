import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isShoalError } from '#lib/errors';
import { NetworkExecutor } from '../executor.ts';
import type { Operation } from '../kernel/operations.ts';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import { type NftTable, renderTable } from './nft-table.ts';
import { describeVerification, Reconciler } from './reconciler.ts';

function tableOf(rule: string, ...ports: readonly string[]): NftTable {
  const elements = new Map(ports.map((port) => [port, '']));
  const maps = new Map([['ports', { kind: 'set', type: 'inet_service', elements } as const]]);
  return { family: 'ip', name: 't', maps, targets: new Map(), hooks: new Map([['in', [rule]]]) };
}

/** An `nft` that prints rules in capitals, and so never as they were written. */
class Bench {
  desired = tableOf('drop', '80');
  onCommand = (): void => undefined;
  readonly kernel = Object.assign(new ModelKernel(), { onApplied: () => this.onCommand() });

  constructor() {
    const list = this.kernel.listTable.bind(this.kernel);
    this.kernel.listTable = async (...request) => {
      this.onCommand();
      return (await list(...request)).replace(/drop|accept/, (rule) => rule.toUpperCase());
    };
  }

  readonly reconciler = new Reconciler(
    {
      name: 'tables',
      ownership: { ownsDevice: () => false, ownsLoopback: false, rules: 'none' },
      desired: () => [{ namespace: undefined, tables: [this.desired], isReformatted: true }],
    },
    { kernel: this.kernel, executor: new NetworkExecutor(this) },
  );

  async verify(): Promise<string> {
    return describeVerification(await this.reconciler.verify());
  }

  get actual(): NftTable | undefined {
    return this.kernel.namespace(undefined).table(this.desired);
  }

  change(operation: Operation): void {
    this.kernel.namespace(undefined).apply(operation);
  }
}

const deletion: Operation = {
  kind: 'change-tables',
  changes: [{ kind: 'delete-table', table: tableOf('') }],
};

function replacement(rule: string, ...ports: readonly string[]): Operation {
  return { kind: 'write-tables', text: renderTable(tableOf(rule, ...ports)) };
}

test('printed tables: one more element → only that is written, once', async () => {
  const bench = new Bench();
  assert.equal(await bench.verify(), '');
  bench.desired = tableOf('drop', '80', '81');
  await Promise.all([bench.reconciler.change(), bench.reconciler.change()]);
  assert.equal(await bench.verify(), '');
  assert.deepEqual(bench.kernel.applied.slice(1), ['add element ip t ports { 81 }']);
});

test('printed tables: changed by another program → reported once and repaired', async () => {
  const bench = new Bench();
  await bench.reconciler.change();
  for (const [damage, fault] of [
    [deletion, 'missing nft table ip t'],
    [replacement('accept', '80'), 'wrong nft table ip t'],
    [replacement('drop', '80', '22'), 'extra nft element ip t ports 22'],
    [replacement('drop'), 'missing nft element ip t ports 80'],
  ] as const) {
    bench.change(damage);
    assert.deepEqual([await bench.verify(), await bench.verify()], [`repaired: ${fault}`, '']);
    assert.deepEqual(bench.actual, bench.desired);
  }
});

test('printed tables: a change refers to something that is gone → whole table written', async () => {
  const bench = new Bench();
  await bench.reconciler.change();
  bench.change(deletion);
  bench.desired = tableOf('drop', '81');
  await bench.reconciler.change();
  assert.deepEqual(bench.actual, bench.desired);
});

test('printed tables: desired state changes during each command → no fault, newest state', async () => {
  const bench = new Bench();
  const later = [tableOf('accept', '80'), tableOf('accept', '81'), tableOf('drop', '82')];
  bench.onCommand = () => {
    bench.desired = later.shift() ?? bench.desired;
  };
  const { reconciler } = bench;
  const results = await Promise.all([
    reconciler.change(),
    bench.verify(),
    reconciler.change(),
    bench.verify(),
  ]);
  assert.deepEqual(results.filter(Boolean), []);
  assert.deepEqual(bench.actual, tableOf('drop', '82'));
});

test('printed tables: flushed right after the write → unavailable, then written again', async () => {
  const bench = new Bench();
  bench.onCommand = () => bench.change(deletion);
  await assert.rejects(bench.reconciler.change(), (error) => isShoalError(error, 'unavailable'));
  bench.onCommand = () => {};
  assert.equal(await bench.verify(), '');
  assert.deepEqual(bench.actual, bench.desired);
});
