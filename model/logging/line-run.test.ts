import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Merge } from '#lib/merge/merge';
import { FakeClock } from '#lib/testing/fake-clock';
import { type LineRun, runAfter, runBytes, splitRun, timeOfLine } from './line-run.ts';

const timeAt = (ns: number): string => `2026-01-01T00:00:00.000${String(ns).padStart(6, '0')}Z`;

/** The text of each line is its time. */
function runAt(ns: number, moreLines: number): LineRun {
  const lines = Array.from({ length: moreLines + 1 }, (_, index) => `${timeAt(ns + index)}\n`);
  return { time: timeAt(ns), data: Buffer.from(lines.join('')), moreLines };
}

function linesOf(run: LineRun | undefined): readonly string[] {
  if (run === undefined) return [];
  const lines = String(run.data).trimEnd().split('\n');
  const times = Array.from({ length: run.moreLines + 1 }, (_, index) => timeOfLine(run, index));
  assert.deepEqual(times, lines);
  return lines;
}

const anyRun = fc.tuple(fc.nat(15), fc.nat(10)).map(([ns, more]) => runAt(ns, more));

test('line run: resumed after any time → exactly the later lines', async () => {
  const property = fc.property(anyRun, fc.nat(30).map(timeAt), (run, time) => {
    const later = linesOf(run).filter((line) => line > time);
    assert.deepEqual(linesOf(runAfter(run, time)), later);
  });
  await fc.assert(property);
});

test('line run: overlapping runs are merged → each line once, in the order of time', async () => {
  const limits = { pastMs: 1, liveMs: 1, bytesMax: 2_000, batchBytesMax: 1_000 };
  const traits = { timeOf: ({ time }: LineRun) => time, bytesOf: runBytes, split: splitRun };
  const property = fc.property(fc.array(anyRun, { maxLength: 4 }), async (runs) => {
    const merge = new Merge<LineRun>(limits, traits, { clock: new FakeClock() });
    for (const run of runs) {
      merge.add(async function* () {
        yield [run];
      });
    }
    merge.close();
    const merged: LineRun[] = [];
    for await (const batch of merge.batches(new AbortController().signal)) merged.push(...batch);
    assert.deepEqual(merged.flatMap(linesOf), runs.flatMap(linesOf).sort());
  });
  await fc.assert(property, { numRuns: 50 });
});
