import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isShoalError } from '#lib/errors';
import type { RunCommand } from '../command.ts';
import { NetworkExecutor } from '../executor.ts';
import type { NftTable } from './nft-table.ts';
import { describeVerification, Reconciler } from './reconciler.ts';
import { ModelKernel } from './testing/model-kernel.ts';

function tableOf(rule: string, ...ports: readonly string[]): NftTable {
  const elements = new Map(ports.map((port) => [port, '']));
  const maps = new Map([['ports', { kind: 'set', type: 'inet_service', elements } as const]]);
  return { family: 'ip', name: 't', maps, targets: new Map(), hooks: new Map([['in', [rule]]]) };
}

/** An `nft` that prints rules in capitals, and so never as they were written. */
class Bench {
  desired = tableOf('drop', '80');
  readonly writes: string[] = [];
  onCommand = (): void => undefined;
  readonly #kernel = new ModelKernel();

  readonly #run: RunCommand = async (program, [verb], text) => {
    if (program === 'ip') return { code: 0, stdout: '', stderr: '' };
    this.onCommand();
    if (verb === 'list') return { code: 0, stdout: this.#list(), stderr: '' };
    this.writes.push(text);
    try {
      this.change(text);
      return { code: 0, stdout: '', stderr: '' };
    } catch (error) {
      return { code: 1, stdout: '', stderr: String(error) };
    }
  };

  readonly reconciler = new Reconciler(
    {
      name: 'tables',
      netnsDirectory: '/ns',
      ownership: { ownsDevice: () => false, ownsLoopback: false, rules: 'none' },
      desired: () => [{ namespace: undefined, tables: [this.desired], isReformatted: true }],
    },
    {
      run: this.#run,
      executor: new NetworkExecutor({ netnsDirectory: '/ns' }, { run: this.#run }),
    },
  );

  async verify(): Promise<string> {
    return describeVerification(await this.reconciler.verify());
  }

  get actual(): NftTable | undefined {
    return this.#kernel.observed([this.desired]).tables[0];
  }

  change(text: string): void {
    this.#kernel.run([{ kind: 'nft', namespace: undefined, text }]);
  }

  #list(): string {
    if (this.actual === undefined) return '';
    const ports = [...(this.actual.maps.get('ports')?.elements.keys() ?? [])];
    const set = `\tset ports {\n\t\ttype inet_service\n\t\telements = { ${ports.join(', ')} }\n\t}`;
    const rules = this.actual.hooks.get('in')?.join('\n').toUpperCase();
    return `table ip t {\n${set}\n\tchain in {\n${rules}\n\t}\n}\n`;
  }
}

test('printed tables: one more element → only that is written, once', async () => {
  const bench = new Bench();
  assert.equal(await bench.verify(), '');
  bench.desired = tableOf('drop', '80', '81');
  await Promise.all([bench.reconciler.change(), bench.reconciler.change()]);
  assert.equal(await bench.verify(), '');
  assert.deepEqual(bench.writes.slice(1), ['add element ip t ports { 81 }\n']);
});

test('printed tables: changed by another program → reported once and repaired', async () => {
  const bench = new Bench();
  await bench.reconciler.change();
  for (const [damage, fault] of [
    ['delete table ip t', 'missing nft table ip t'],
    ['add rule ip t in accept', 'wrong nft table ip t'],
    ['add element ip t ports { 22 }', 'extra nft element ip t ports 22'],
    ['delete element ip t ports { 80 }', 'missing nft element ip t ports 80'],
  ] as const) {
    bench.change(damage);
    assert.deepEqual([await bench.verify(), await bench.verify()], [`repaired: ${fault}`, '']);
    assert.deepEqual(bench.actual, bench.desired);
  }
});

test('printed tables: a change refers to something that is gone → whole table written', async () => {
  const bench = new Bench();
  await bench.reconciler.change();
  bench.change('delete table ip t');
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
  bench.onCommand = () => bench.change('delete table ip t');
  await assert.rejects(bench.reconciler.change(), (error) => isShoalError(error, 'unavailable'));
  bench.onCommand = () => {};
  assert.equal(await bench.verify(), '');
  assert.deepEqual(bench.actual, bench.desired);
});
