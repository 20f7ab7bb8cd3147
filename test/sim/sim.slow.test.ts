import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { raftProfile } from './profiles/raft.ts';
import { profiles, type SimulationProfile } from './profiles.ts';
import { type RunResult, runSeed } from './run.ts';
import { lyingDisk } from './world/lying-disk.ts';

/** A test stops at the first seed after which it has seen all of `mustBeSeen`. */
const seedsMax = 60;
/** Starting here takes the fewest seeds. */
const firstSeed = 9;
/** Shorter than the default; `npm run sim` covers long absences. */
const brief = { faultsMsMax: 5_000 };

/** Events that short runs must have seen; `npm run sim` requires more. */
const mustBeSeen = [
  'leaders',
  'members added',
  'members removed',
  'nodes failed',
  'operations',
  'partition',
  'power cuts',
  'processes killed',
  'reads',
  'snapshots made',
  'snapshots received',
  'transfers done',
  'writes done',
  'writes refused',
  'writes unknown',
];

/** Runs of cores alone are always short, so they must see everything. */
function mustSee(name: string, profile: SimulationProfile): readonly string[] {
  return name === 'consensus' ? profile.mustBeSeen : mustBeSeen;
}

describe('simulation', () => {
  for (const [name, profile] of Object.entries(profiles)) {
    it(`${name}: seeds until every fault has occurred → nothing lost, all agree`, async () => {
      let missing = mustSee(name, profile);
      for (let seed = firstSeed; seed < firstSeed + seedsMax && missing.length > 0; seed++) {
        const { violation, seen } = await profile.run(seed, brief);
        assert.equal(violation, undefined, `seed ${seed} of profile ${name}`);
        missing = missing.filter((what) => (seen.get(what) ?? 0) === 0);
      }
      assert.deepEqual(missing, []);
    });

    it(`${name}: same seed twice → same trace; another seed → another trace`, async () => {
      const first = await profile.run(77, brief);
      const second = await profile.run(77, brief);
      const other = await profile.run(78, brief);
      assert.equal(first.hash, second.hash);
      assert.equal(first.eventCount, second.eventCount);
      assert.notEqual(first.hash, other.hash);
    });
  }

  /** The first violation within `seedsMax` seeds. */
  async function firstViolation(run: (seed: number) => Promise<RunResult>): Promise<string> {
    for (let seed = 1; seed <= seedsMax; seed++) {
      const { violation } = await run(seed);
      if (violation !== undefined) return violation;
    }
    return 'none';
  }

  it('simulator: disks that lie about durability → violation found', async () => {
    const options = { ...brief, mount: lyingDisk };
    const violation = await firstViolation((seed) => runSeed(seed, raftProfile(), options));
    assert.notEqual(violation, 'none');
  });

  it('simulator: reads that skip the quorum → not linearizable', async () => {
    const profile = () => raftProfile({ areReadsLocal: true });
    const violation = await firstViolation((seed) => runSeed(seed, profile(), brief));
    assert.match(violation, /^not linearizable/);
  });
});
