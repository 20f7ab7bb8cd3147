import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { NodeConditions } from '../../conditions/node-conditions.ts';
import type { ConfiguredRuntime } from '../../runtime/oci-runtimes.ts';
import { requestOf } from '../../runtime/testing/runtime-suite.ts';
import type { ContainerRequest } from '../../runtime/types.ts';
import { NodeRuntimes } from './node-runtimes.ts';

async function node(
  t: TestContext,
  defaultName: string,
  configured: ConfiguredRuntime[] = [],
  cgroupVersion: 1 | 2 = 2,
) {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-runtimes-'));
  t.after(() => rm(folder, { recursive: true }));
  const [clock, conditions] = [new FakeClock(), new NodeConditions({ log: nullLogger })];
  const kernel = { refusal: '', trials: 0, version: '1.21', userns: '' };
  const appArmor = { denied: new Set<string>(), isReplaceable: false };
  const runtimes = new NodeRuntimes(
    { configured, defaultName },
    {
      ...{ clock, conditions, cgroupVersion, hasAppArmor: true, searchPath: folder },
      binaryOf: async (path, args) => [path, ...args].join(' '),
      probeUserns: async () => kernel.userns,
      reloadProfile: async () => appArmor.isReplaceable && appArmor.denied.clear(),
      tryRuntime: async (name) => {
        kernel.trials++;
        if (kernel.refusal !== '') throw new Error(kernel.refusal);
        const { version } = kernel;
        const deniesSignals = appArmor.denied.has(name);
        return { problem: '', runsWasm: false, version, deniesSignals, hasFailed: deniesSignals };
      },
    },
  );
  const install = (name: string) => writeFile(join(folder, name), '', { mode: 0o755 });
  const choose = (changes: Partial<ContainerRequest> = {}) =>
    runtimes.choose(requestOf('c', 'web', [], changes), false);
  return { folder, clock, conditions, kernel, appArmor, runtimes, install, choose };
}

test('runtimes: crun is installed while the daemon runs → found, and tried once', async (t) => {
  const { folder, kernel, runtimes, install, choose } = await node(t, 'runc');
  await assert.rejects(choose({ runtime: 'crun' }), /apt-get install crun/);
  await install('crun');
  assert.equal((await choose({ runtime: 'crun' })).binary, join(folder, 'crun'));
  const { known } = runtimes;
  await runtimes.look();
  assert.equal(runtimes.known, known);
  assert.equal(kernel.trials, 1);
  assert.equal((await choose()).name, 'runc');
  assert.equal(runtimes.fallbackReason, '');
});

test('runtimes: the default fails its trial → no other steps in, and it is tried again later', async (t) => {
  const box = { name: 'box', path: 'runbox', args: ['--strict'] };
  const { clock, conditions, kernel, runtimes, install, choose } = await node(t, 'box', [box]);
  await assert.rejects(choose(), /runbox is not installed/);
  await install('runbox');
  kernel.refusal = 'no such cgroups';
  await assert.rejects(choose(), /box does not work \(no such cgroups\)/);
  assert.equal(conditions.all[0]?.refusesTasks, true);
  kernel.refusal = '';
  await runtimes.look();
  assert.equal(kernel.trials, 1);
  await clock.advance(60_000);
  assert.match((await choose()).binary, /runbox --strict$/);
  assert.deepEqual(conditions.all, []);
});

test('runtimes: no default is set → crun from the first container on, and runc once it is gone', async (t) => {
  const { folder, conditions, runtimes, install, choose } = await node(t, '');
  await install('crun');
  assert.equal((await choose()).name, 'crun');
  assert.deepEqual([runtimes.defaultName, runtimes.fallbackReason], ['crun', '']);
  assert.ok(!runtimes.isMissing('crun'));
  await rm(join(folder, 'crun'));
  assert.equal((await choose()).name, 'runc');
  assert.ok(runtimes.isMissing('crun'));
  assert.equal(runtimes.defaultName, 'runc');
  assert.equal(runtimes.fallbackReason, 'crun is not installed');
  assert.deepEqual(conditions.all, []);
});

test('runtimes: no default is set, and crun fails its trial → runc until it passes', async (t) => {
  const { clock, conditions, kernel, runtimes, install, choose } = await node(t, '');
  await install('crun');
  kernel.refusal = 'no locked memory';
  assert.equal((await choose()).name, 'runc');
  assert.equal(runtimes.fallbackReason, 'crun does not work (no locked memory)');
  assert.deepEqual(conditions.all, []);
  kernel.refusal = '';
  await clock.advance(60_000);
  await runtimes.look();
  assert.equal((await choose()).name, 'crun');
});

test('runtimes: AppArmor denies signals only under crun → runc is the default', async (t) => {
  const { conditions, appArmor, runtimes, install, choose } = await node(t, '');
  for (const name of ['crun', 'runc']) await install(name);
  appArmor.denied.add('crun');
  assert.equal((await choose()).name, 'runc');
  assert.match(runtimes.fallbackReason, /AppArmor denies signals/);
  assert.deepEqual(conditions.all, []);
});

test('runtimes: AppArmor denies signals under runc → a condition, until the profile can be replaced', async (t) => {
  const { clock, conditions, appArmor, runtimes, install, choose } = await node(t, '');
  await install('runc');
  appArmor.denied.add('runc');
  assert.equal((await choose()).name, 'runc');
  await clock.advance(60_000);
  await runtimes.look();
  assert.match(conditions.all[0]?.message ?? '', /of runc from signalling .*\/\/&unconfined/);
  assert.equal(conditions.all[0]?.refusesTasks, false);
  appArmor.isReplaceable = true;
  await clock.advance(60_000);
  await runtimes.look();
  assert.deepEqual(conditions.all, []);
});

test('runtimes: no default is set, on cgroup v1 → runc, and crun only on request', async (t) => {
  const { runtimes, install, choose } = await node(t, '', [], 1);
  await install('crun');
  assert.equal((await choose()).name, 'runc');
  assert.equal(runtimes.fallbackReason, 'this node has cgroup v1');
  assert.equal((await choose({ runtime: 'crun' })).name, 'crun');
});

test('runtimes: no default is set, and crun is old → runc, and crun only on request', async (t) => {
  const { kernel, runtimes, install, choose } = await node(t, '');
  kernel.version = '1.8.1';
  await install('crun');
  assert.equal((await choose()).name, 'runc');
  assert.equal(runtimes.fallbackReason, 'crun is older than 1.21');
  assert.equal((await choose({ runtime: 'crun' })).name, 'crun');
});

test('runtimes: a container that could differ under crun → runc, unless crun is named', async (t) => {
  const [automatic, named] = [await node(t, ''), await node(t, 'crun')];
  await Promise.all([automatic.install('crun'), named.install('crun')]);
  const cases: Partial<ContainerRequest>[] = [
    { seccompProfile: '{}' },
    { noNewPrivileges: true },
    { cdiDevices: ['example.com/gpu=0'] },
    { annotations: { 'run.oci.handler': 'wasm' } },
  ];
  for (const changes of cases) {
    assert.equal((await automatic.choose(changes)).name, 'runc');
    assert.equal((await automatic.choose({ ...changes, runtime: 'crun' })).name, 'crun');
    assert.equal((await named.choose(changes)).name, 'crun');
  }
  assert.equal((await automatic.choose({ seccompProfile: 'unconfined' })).name, 'crun');
});

test('runtimes: a script in place of a program, or none → a script', async (t) => {
  const { folder, runtimes, install } = await node(t, '');
  assert.deepEqual(
    [await runtimes.isScript('runc'), await runtimes.isScript('crun')],
    [true, true],
  );
  await install('runc');
  await writeFile(join(folder, 'crun'), '#!/bin/sh\n', { mode: 0o755 });
  await runtimes.look();
  assert.deepEqual(
    [await runtimes.isScript('runc'), await runtimes.isScript('crun')],
    [false, true],
  );
});

const firstId = 0x7000_0000;

test('runtimes: a user namespace, on any node → only runc, or crun from 1.28 on', async (t) => {
  const box = { name: 'box', path: 'runbox', args: [] };
  const name = fc.constantFrom('', 'runc', 'crun', 'box');
  const versions = fc.constantFrom('1.8.1', '1.21', '1.27.1', '1.28', '1.100');
  const always = fc.asyncProperty(name, name, versions, async (defaultName, runtime, version) => {
    const { kernel, install, choose } = await node(t, defaultName, [box]);
    kernel.version = version;
    await Promise.all([install('crun'), install('runbox')]);
    const usual = (await choose({ runtime })).name;
    const isOldCrun = usual === 'crun' && !['1.28', '1.100'].includes(version);
    const choosing = choose({ runtime, firstId });
    if (usual === 'box' || (isOldCrun && runtime === 'crun'))
      await assert.rejects(choosing, /use runc; or .*shoal\.userns=host/);
    else assert.equal((await choosing).name, isOldCrun ? 'runc' : usual);
  });
  await fc.assert(always, { seed: 1, numRuns: 40 });
});

test('runtimes: an older crun replaces 1.28 → the next user namespace gets runc', async (t) => {
  const { folder, kernel, install, choose } = await node(t, '');
  kernel.version = '1.28';
  await install('crun');
  assert.equal((await choose({ firstId })).name, 'crun');
  kernel.version = '1.21';
  await rm(join(folder, 'crun'));
  await writeFile(join(folder, 'crun'), 'older', { mode: 0o755 });
  assert.equal((await choose({ firstId })).name, 'runc');
});

test('runtimes: the probe of user namespaces fails → only those are refused, until a later probe', async (t) => {
  const { clock, kernel, runtimes, choose } = await node(t, '');
  kernel.userns = 'none can be made';
  await assert.rejects(choose({ firstId }), /on this node none can be made/);
  assert.equal(runtimes.known[0]?.usernsProblem, 'none can be made');
  assert.equal((await choose()).name, 'runc');
  kernel.userns = '';
  await assert.rejects(choose({ firstId }), /none can be made/);
  await clock.advance(60_000);
  assert.equal((await choose({ firstId })).name, 'runc');
});
