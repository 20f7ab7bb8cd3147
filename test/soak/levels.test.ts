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

test('levels: a heap that grows with each step → refused on that host only', () => {
  const samples = run((step) => ({
    m1: { 'shoald-heap': 80 + step / 2 },
    w1: { 'shoald-heap': 80 + Math.min(step, 30) },
  }));
  assert.deepEqual(refused(levelsOf(samples), 'shoald-heap'), ['m1']);
});

test('levels: the memory of a process swings → accepted, but not a leak outside the heap', () => {
  const samples = run((step) => ({
    m1: { 'shoald-memory': step < 60 ? 130 : 157 },
    m2: { 'shoald-memory': 130 + 2 * step },
  }));
  assert.deepEqual(refused(levelsOf(samples), 'shoald-memory'), ['m2']);
});

test('levels: the heap of a restarted daemon → refused only if it ends far above that of its peer', () => {
  const samples = run((step) => ({
    m1: { 'shoald-heap': 100 },
    m2: { 'shoald-heap': step < 60 ? 60 : 107 },
    m3: { 'shoald-heap': 120 },
  }));
  assert.deepEqual(refused(levelsOf(samples, { m2: 'm1', m3: 'm1' }), 'shoald-heap'), ['m3']);
});

test('levels: the heap rises in the last third → accepted only of a new leader, and within bounds', () => {
  const judge = (leadsFrom: number, rise: number): string[] => {
    const samples = run((step) => ({
      m1: { 'shoald-heap': step < 60 ? 80 : 80 + rise, leads: Number(step >= leadsFrom) },
    }));
    return refused(levelsOf(samples), 'shoald-heap');
  };
  assert.deepEqual(judge(60, 12), []);
  assert.deepEqual([judge(60, 20), judge(0, 7), judge(90, 7)], [['m1'], ['m1'], ['m1']]);
});

test('levels: a daemon leads again → compared with its earlier time as the leader', () => {
  const judge = (returnsAt: number, leakPerStep: number): string[] => {
    const samples = run((step) => {
      const leads = step < 30 || step >= returnsAt;
      const ofRole = step < 30 ? 8 : Math.min(8, Math.max(0, 2 * (step - returnsAt)));
      return { m1: { 'shoald-heap': 100 + ofRole + step * leakPerStep, leads: Number(leads) } };
    });
    return refused(levelsOf(samples), 'shoald-heap');
  };
  for (let returnsAt = 30; returnsAt <= 65; returnsAt++) {
    assert.deepEqual([judge(returnsAt, 0), judge(returnsAt, 0.3)], [[], ['m1']], `${returnsAt}`);
  }
});

test('levels: a peak at the end → accepted', () => {
  const samples = run((step) => ({ m1: { 'shoald-heap': step > 85 ? 500 : 80 } }));
  assert.deepEqual(levelsOf(samples)[0], {
    name: 'shoald-heap (MiB)',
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
