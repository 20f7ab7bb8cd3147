import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Batch, runBatch } from './batch.ts';
import type { Answer, Request } from './simulator.ts';

const plan = Array.from({ length: 16 }, (_, at) => at + 1);

/** Runs a batch on two simulators. Each seed takes a second, and `judge` says how it ends. */
async function run(
  changes: Partial<Batch>,
  judge: (seed: number, steps: readonly number[], focus?: string) => Partial<Answer>,
): Promise<{ failures: number; output: string; seeds: number[] }> {
  const lines: string[] = [];
  const seeds: number[] = [];
  const simulator = {
    run: async ({ seed, options: { steps = plan, focus } }: Request): Promise<Answer> => ({
      ...{ seed, steps, violation: undefined, hash: String(seeds.push(seed)), trace: [] },
      ...{ simulatedMs: 1_000, processorMs: 10, eventCount: 3, seen: new Map(), mustBeSeen: [] },
      ...judge(seed, steps, focus),
    }),
  };
  const batch: Batch = {
    ...{ profile: 'cluster', firstSeed: 1, seeds: 100, options: {} },
    ...{ covers: true, stopsAtFailure: false, isTraced: false, shrinks: false, ...changes },
  };
  const failures = await runBatch(batch, {
    simulators: [simulator, simulator],
    print: (line) => lines.push(line),
    now: () => seeds.length * 1_000,
  });
  return { failures, output: lines.join('\n'), seeds };
}

describe('batch of seeds', () => {
  it('two jobs → each seed once, progress, and one report', async () => {
    const { failures, output, seeds } = await run({}, (seed) => ({
      seen: new Map([['kills', 2]]),
      violation: seed % 40 === 0 ? 'rule: facts' : undefined,
    }));
    assert.deepEqual([seeds.length, new Set(seeds).size, failures], [100, 100, 2]);
    assert.match(output, /^cluster: \d\d of 100 seeds, 1 failed/m);
    assert.match(output, /100 seeds, 100 s simulated \(100 per second.*\n {2}kills: 200\n/);
    assert.match(output, /failed seeds: 40, 80$/);
  });

  it('a situation that must occur and did not → the batch fails if it is to cover all', async () => {
    const judge = (): Partial<Answer> => ({ mustBeSeen: ['kills'] });
    assert.match((await run({}, judge)).output, /FAIL never seen: kills/);
    assert.equal((await run({}, judge)).failures, 1);
    assert.equal((await run({ covers: false }, judge)).failures, 0);
  });

  it('a situation of a feature has not occurred → more seeds with that focus, up to a limit', async () => {
    const focusFor = new Map(Object.entries({ rare: 'disks', common: 'jobs', never: 'links' }));
    const { failures, output } = await run({ seeds: 10 }, (seed, _, focus) => ({
      ...{ mustBeSeen: [...focusFor.keys()], focusFor },
      seen: new Map([[focus === 'disks' && seed === 13 ? 'rare' : 'common', 1]]),
      violation: focus === 'disks' && seed === 12 ? 'rule: facts' : undefined,
    }));
    assert.match(output, /--seed 12 --seeds 1 --focus disks --trace/);
    assert.match(output, /3 more with the focus on disks\n.*60 more with the focus on links/);
    assert.match(output, /FAIL never seen: never$/);
    assert.equal(failures, 2);
  });

  it('a failure → it shrinks to the steps that break the same rule', async () => {
    const { output } = await run({ seeds: 1, shrinks: true }, (_, steps) => {
      if (!steps.includes(3)) return { violation: 'another rule: facts' };
      return steps.includes(11) ? { violation: `rule: after ${steps.length} steps` } : {};
    });
    assert.match(output, /FAIL seed 1: rule: after 2 steps\n.* --seeds 1 --steps 3,11 --trace/);
  });
});
