import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { systemClock } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import { lineFinder } from '#lib/text/find-lines';
import { createLogSearch } from '#proto/gen/shoal';
import { type LineRun, timeOfLine } from './line-run.ts';
import { LineSearch, selectInRun } from './line-search.ts';
import { Search, searchMsMax } from './search.ts';

test('any lines in any runs → the matches and their context, each once and with its time', async () => {
  const runs = fc.array(fc.array(fc.constantFrom('', 'a', 'b', 'b', 'xax'), { minLength: 1 }));
  const find = lineFinder({ text: 'a', isRegexp: false, ignoresCase: false }, systemClock);
  const property = fc.asyncProperty(runs, fc.nat(4), async (lists, context) => {
    const search = new LineSearch<LineRun>(find, context);
    const timeOf = (index: number): string =>
      `2027-01-01T00:00:00.${String(index).padStart(9, '0')}Z`;
    const found: string[] = [];
    let count = 0;
    for (const lines of lists) {
      const data = Buffer.from(`${lines.join('\n')}\n`);
      for (const run of await selectInRun(search, {
        time: timeOf(count),
        data,
        moreLines: lines.length - 1,
      })) {
        const texts = Buffer.from(run.data).toString().split('\n').slice(0, -1);
        assert.equal(run.moreLines, texts.length - 1);
        found.push(...texts.map((text, index) => `${timeOfLine(run, index)} ${text}`));
      }
      count += lines.length;
    }
    const all = lists.flat();
    const isNear = (index: number): boolean =>
      all
        .slice(Math.max(0, index - context), index + context + 1)
        .some((line) => line.includes('a'));
    assert.deepEqual(
      found,
      all.flatMap((text, index) => (isNear(index) ? `${timeOf(index)} ${text}` : [])),
    );
  });
  await fc.assert(property, { seed: 114, numRuns: 500 });
});

test('a search → ends after its budget, but not for waiting, nor for little work over hours', async () => {
  const clock = new FakeClock();
  const work = (search: Search, ms: number) => search.step(async () => clock.advance(ms));
  const following = new Search(undefined, clock);
  for (let minute = 0; minute < 600; minute++) {
    await work(following, 1_000);
    clock.advance(59_000);
  }
  const busy = new Search(undefined, clock);
  await work(busy, searchMsMax);
  await work(busy, 1);
  await assert.rejects(work(busy, 1), (error) => isShoalError(error, 'resource_exhausted'));
  assert.throws(
    () => new Search(createLogSearch({ text: 'a', contextLines: 101 }), clock),
    /at most 100/,
  );
});
