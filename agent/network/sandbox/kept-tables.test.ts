import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RunCommand } from '../command.ts';
import { NetworkExecutor } from '../executor.ts';
import { KeptTables } from './kept-tables.ts';
import type { NftTable } from './nft-table.ts';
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

  readonly #run: RunCommand = async (_program, [verb], text) => {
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

  readonly tables = new KeptTables(
    { namespace: undefined, netnsDirectory: '/ns' },
    {
      run: this.#run,
      executor: new NetworkExecutor({ netnsDirectory: '/ns' }, { run: this.#run }),
      desired: () => [this.desired],
    },
  );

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

test('kept tables: one more element → only that is written, once', async () => {
  const bench = new Bench();
  assert.equal(await bench.tables.repair(), undefined);
  bench.desired = tableOf('drop', '80', '81');
  await Promise.all([bench.tables.write(), bench.tables.write()]);
  assert.equal(await bench.tables.repair(), undefined);
  assert.deepEqual(bench.writes.slice(1), ['add element ip t ports { 81 }\n']);
});

test('kept tables: changed by another program → reported once and repaired', async () => {
  const bench = new Bench();
  await bench.tables.write();
  for (const [damage, fault] of [
    ['delete table ip t', 'rules'],
    ['add rule ip t in accept', 'rules'],
    ['add element ip t ports { 22 }', 'elements'],
    ['delete element ip t ports { 80 }', 'elements'],
  ] as const) {
    bench.change(damage);
    assert.deepEqual(
      [await bench.tables.repair(), await bench.tables.repair()],
      [fault, undefined],
    );
    assert.deepEqual(bench.actual, bench.desired);
  }
});

test('kept tables: a change refers to something that is gone → whole table written', async () => {
  const bench = new Bench();
  await bench.tables.write();
  bench.change('delete table ip t');
  bench.desired = tableOf('drop', '81');
  await bench.tables.write();
  assert.deepEqual(bench.actual, bench.desired);
});

test('kept tables: desired state changes during each command → no fault, newest state', async () => {
  const bench = new Bench();
  const later = [tableOf('accept', '80'), tableOf('accept', '81'), tableOf('drop', '82')];
  bench.onCommand = () => {
    bench.desired = later.shift() ?? bench.desired;
  };
  const { tables } = bench;
  const results = await Promise.all([
    tables.write(),
    tables.repair(),
    tables.write(),
    tables.repair(),
  ]);
  assert.deepEqual(results.filter(Boolean), []);
  assert.deepEqual(bench.actual, tableOf('drop', '82'));
});
