import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { NodeConditions } from '../../conditions/node-conditions.ts';
import type { ConfiguredRuntime } from '../../runtime/oci-runtimes.ts';
import { NodeRuntimes } from './node-runtimes.ts';

async function node(t: TestContext, defaultName: string, ...configured: ConfiguredRuntime[]) {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-runtimes-'));
  t.after(() => rm(folder, { recursive: true }));
  const [clock, conditions] = [new FakeClock(), new NodeConditions({ log: nullLogger })];
  const kernel = { refusal: '', trials: 0 };
  const runtimes = new NodeRuntimes(
    { configured, defaultName },
    {
      ...{ clock, conditions, searchPath: folder },
      binaryOf: async (path, args) => [path, ...args].join(' '),
      tryRuntime: async () => {
        kernel.trials++;
        if (kernel.refusal !== '') throw new Error(kernel.refusal);
        return { problem: '', runsWasm: false, hasFailed: false };
      },
    },
  );
  const install = (name: string) => writeFile(join(folder, name), '', { mode: 0o755 });
  return { folder, clock, conditions, kernel, runtimes, install };
}

test('runtimes: crun is installed while the daemon runs → found, and tried once', async (t) => {
  const { folder, kernel, runtimes, install } = await node(t, 'runc');
  await assert.rejects(runtimes.choose('c', 'crun', false), /apt-get install crun/);
  await install('crun');
  assert.equal((await runtimes.choose('c', 'crun', false)).binary, join(folder, 'crun'));
  const { known } = runtimes;
  await runtimes.look();
  assert.equal(runtimes.known, known);
  assert.equal(kernel.trials, 1);
  assert.equal((await runtimes.choose('c', '', false)).name, 'runc');
});

test('runtimes: the default fails its trial → no other steps in, and it is tried again later', async (t) => {
  const box = { name: 'box', path: 'runbox', args: ['--strict'] };
  const { clock, conditions, kernel, runtimes, install } = await node(t, 'box', box);
  await assert.rejects(runtimes.choose('c', '', false), /runbox is not installed/);
  await install('runbox');
  kernel.refusal = 'no such cgroups';
  await assert.rejects(runtimes.choose('c', '', false), /box does not work \(no such cgroups\)/);
  assert.equal(conditions.all[0]?.refusesTasks, true);
  kernel.refusal = '';
  await runtimes.look();
  assert.equal(kernel.trials, 1);
  await clock.advance(60_000);
  assert.match((await runtimes.choose('c', '', false)).binary, /runbox --strict$/);
  assert.deepEqual(conditions.all, []);
});
