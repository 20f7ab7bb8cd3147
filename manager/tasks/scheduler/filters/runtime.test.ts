import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { sentenceOf } from '#model/reasons/sentences';
import { chooseRuntime } from '#model/service/runtimes';
import { ContainerSpec, NodeDescription, NodeRuntime, Placement, TaskSpec } from '#proto/gen/swarm';
import { NodeInfo } from '../node-info.ts';
import { Pipeline } from '../pipeline.ts';
import { makeNode, makeTask } from '../testing/objects.ts';

const runc = NodeRuntime.create({ name: 'runc', isDefault: true });
const crun = NodeRuntime.create({ name: 'crun' });
const edge = { ...crun, runsWasm: true };
const sandbox = [{ ...runc, isDefault: false }, edge, { ...runc, name: 'runsc' }];

/** Empty if an amd64 node takes the task. */
function refusal(name: string, image: string, runtimes: readonly NodeRuntime[]): string {
  const platforms = (image.match(/\S+/g) ?? []).map((text) => {
    const [os = '', architecture = ''] = text.split('/');
    return { os, architecture };
  });
  const container = ContainerSpec.create({ labels: { 'shoal.runtime': name } });
  const spec = TaskSpec.create({ container, placement: Placement.create({ platforms }) });
  const platform = { os: 'linux', architecture: 'x86_64' };
  const description = NodeDescription.create({ platform, runtimes, packageManager: 'apt-get' });
  const pipeline = new Pipeline({ ...makeTask('t'), spec });
  return pipeline.passes(new NodeInfo({ ...makeNode('a'), description }))
    ? ''
    : sentenceOf(pipeline.explain());
}

test('runtime filter: a name, the platforms of an image → fits, or says what to do', () => {
  const cases: readonly [string, string, readonly NodeRuntime[], RegExp][] = [
    ['', '', [], /^$/],
    ['crun', '', [runc, crun], /^$/],
    ['crun', '', [], /runtime crun not available on 1 node: only shoald/],
    ['crun', '', [runc], /apt-get install crun"/],
    ['crun', '', [runc, { ...crun, problem: 'hybrid' }], /does not work \(hybrid\)/],
    ['runsc', '', [runc], /add runsc to "runtimes"/],
    ['', 'wasi/wasm', [runc, edge], /^$/],
    ['', 'wasip1/wasm', [runc, crun], /WebAssembly not available.*libwasmedge0/],
    ['', 'wasip2/wasm', [runc, edge], /unsupported platform/],
    ['runc', 'wasi/wasm', [runc, edge], /use --runtime crun/],
    ['', 'linux/amd64 wasi/wasm', [], /^$/],
    ['', 'linux/arm64 wasi/wasm', [runc], /libwasmedge0/],
    ['', 'wasi/wasm', sandbox, /runsc does not run WebAssembly/],
    ['crun', 'wasi/wasm', sandbox, /^$/],
  ];
  for (const [name, image, runtimes, expected] of cases) {
    assert.match(refusal(name, image, runtimes), expected, `${name} ${image}`);
  }
});

test('runtime choice: any node → one that works, and never away from a default that may be a sandbox', async () => {
  const state = fc.record({ problem: fc.constantFrom('', 'broken'), runsWasm: fc.boolean() });
  const names = ['runc', 'crun', 'runsc'];
  const node = fc.tuple(fc.tuple(state, state, state), fc.constantFrom(...names));
  const property = fc.property(
    node,
    fc.constantFrom('', ...names),
    fc.boolean(),
    ([states, defaultName], wanted, isModule) => {
      const offered = states.map(({ problem, runsWasm }, at) => {
        const name = names[at] ?? '';
        return {
          name,
          isDefault: name === defaultName,
          problem,
          runsWasm: runsWasm && !problem,
          usernsProblem: '',
        };
      });
      const chosen = chooseRuntime(offered, wanted, isModule);
      if (typeof chosen === 'string') return;
      assert.ok(chosen.problem === '' && (chosen.runsWasm || !isModule));
      const mayDiffer = isModule && wanted === '' && defaultName !== 'runsc';
      assert.ok(mayDiffer || chosen.name === (wanted || defaultName));
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 50 });
});
