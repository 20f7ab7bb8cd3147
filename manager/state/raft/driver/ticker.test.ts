import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { Ticker } from './ticker.ts';

interface Watched {
  readonly clock: FakeClock;
  readonly ticker: Ticker;
  readonly wakes: number[];
  readonly late: number[];
}

function watched(seed: number): Watched {
  const clock = new FakeClock();
  const wakes: number[] = [];
  const late: number[] = [];
  const owner = {
    wake: () => wakes.push(clock.monotonic()),
    onLate: (lateMs: number) => late.push(lateMs),
  };
  const ticker = new Ticker(100, { clock, random: seededRandom(seed) }, owner);
  return { clock, ticker, wakes, late };
}

describe('ticker', () => {
  it('any plans and turns → one tick per period, and a wake only for a due tick', async () => {
    const turns = fc.array(fc.tuple(fc.integer({ min: 1, max: 10 }), fc.nat(1_000)));
    const property = fc.property(fc.nat(), turns, (seed, steps) => {
      const { clock, ticker, wakes, late } = watched(seed);
      let ticks = 0;
      for (const [planned, turnAfterMs] of steps) {
        ticker.plan(planned);
        clock.advance(Math.min(turnAfterMs, clock.nextDelayMs ?? 0));
        const { quiet, due } = ticker.take();
        assert.ok(quiet < planned);
        if (wakes.splice(0).length > 0) assert.deepEqual([quiet, due], [planned - 1, 1]);
        ticks += quiet + due;
      }
      assert.ok(Math.abs(ticks - clock.monotonic() / 100) <= 1);
      assert.deepEqual(late, []);
    });
    await fc.assert(property, { numRuns: 50, seed: 1 });
  });

  it('long stall → one tick beyond the planned one counts, and the stall is reported', () => {
    const { clock, ticker, late } = watched(4);
    ticker.plan(4);
    clock.advance(5_000);
    assert.deepEqual(ticker.take(), { quiet: 3, due: 2 });
    assert.equal(late.length, 1);
    ticker.plan(1);
    clock.advance(100);
    assert.deepEqual(ticker.take(), { quiet: 0, due: 1 });
  });

  it('started together → tick at different points of the period', () => {
    const starts = new Set<number>();
    for (let seed = 1; seed <= 20; seed++) {
      const { clock, ticker } = watched(seed);
      ticker.plan(1);
      starts.add(clock.nextDelayMs ?? -1);
    }
    assert.ok(starts.size > 10);
    assert.ok([...starts].every((each) => each > 0 && each <= 100));
  });
});
