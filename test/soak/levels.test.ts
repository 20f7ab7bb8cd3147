import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Level, leftoversOf, levelsOf, type Sample } from './levels.ts';

function run(sampleAt: (step: number) => Sample): Sample[] {
  return Array.from({ length: 90 }, (_, step) => sampleAt(step));
}

function refused(levels: readonly Level[], name: string): string[] {
  return levels
    .filter((level) => level.name.startsWith(name) && !level.isGood)
    .map(({ host }) => host);
}

test('levels: memory that grows with each step → refused on that host only', () => {
  const samples = run((step) => ({
    m1: { 'shoald-memory': 80 + step / 2 },
    w1: { 'shoald-memory': 80 + Math.min(step, 30) },
  }));
  assert.deepEqual(refused(levelsOf(samples), 'shoald-memory'), ['m1']);
});

test('levels: memory of a restarted daemon → refused only if it ends above that of its peer', () => {
  const samples = run((step) => ({
    m1: { 'shoald-memory': 100 },
    m2: { 'shoald-memory': step < 60 ? 60 : 90 },
    m3: { 'shoald-memory': 120 },
  }));
  assert.deepEqual(refused(levelsOf(samples, { m2: 'm1', m3: 'm1' }), 'shoald-memory'), ['m3']);
});

test('levels: memory rises in the last third → accepted only of a new leader, and within bounds', () => {
  const judge = (leadsFrom: number, rise: number): string[] => {
    const samples = run((step) => ({
      m1: { 'shoald-memory': step < 60 ? 80 : 80 + rise, leads: Number(step >= leadsFrom) },
    }));
    return refused(levelsOf(samples), 'shoald-memory');
  };
  assert.deepEqual(judge(60, 30), []);
  assert.deepEqual([judge(60, 40), judge(0, 15), judge(90, 15)], [['m1'], ['m1'], ['m1']]);
});

test('levels: a daemon leads again → compared with its earlier time as the leader', () => {
  const judge = (returnsAt: number, leakPerStep: number): string[] => {
    const samples = run((step) => {
      const leads = step < 30 || step >= returnsAt;
      const ofRole = step < 30 ? 20 : Math.min(20, Math.max(0, 4 * (step - returnsAt)));
      return { m1: { 'shoald-memory': 100 + ofRole + step * leakPerStep, leads: Number(leads) } };
    });
    return refused(levelsOf(samples), 'shoald-memory');
  };
  for (let returnsAt = 30; returnsAt <= 65; returnsAt++) {
    assert.deepEqual([judge(returnsAt, 0), judge(returnsAt, 0.4)], [[], ['m1']], `${returnsAt}`);
  }
});

test('levels: a peak at the end → accepted', () => {
  const samples = run((step) => ({ m1: { 'shoald-memory': step > 85 ? 500 : 80 } }));
  assert.deepEqual(levelsOf(samples)[0], {
    name: 'shoald-memory (MiB)',
    host: 'm1',
    values: [80, 80, 80],
    isGood: true,
  });
});

test('levels: mounts that move to another host → accepted, but not if they also stay', () => {
  const moved = (step: number): number => (step > 60 ? 30 : 0);
  const clean = run((step) => ({ w1: { mounts: 30 - moved(step) }, w2: { mounts: moved(step) } }));
  const leaky = run((step) => ({ w1: { mounts: 30 }, w2: { mounts: moved(step) } }));
  assert.deepEqual(refused(levelsOf(clean), 'mounts'), []);
  assert.deepEqual(refused(levelsOf(leaky), 'mounts'), ['all']);
});

test('levels: too few samples for three thirds → refused', () => {
  assert.deepEqual(refused(levelsOf([{ w1: { mounts: 3 } }]), 'mounts'), ['all']);
});

test('leftovers: one more mount, or no answer of a host → refused', () => {
  const before = { m1: { mounts: 3 }, w1: { mounts: 3 }, w2: { mounts: 3 } };
  const after = { m1: { mounts: 3 }, w1: { mounts: 4 } };
  assert.deepEqual(refused(leftoversOf(before, after), 'mounts'), ['w1', 'w2']);
});
