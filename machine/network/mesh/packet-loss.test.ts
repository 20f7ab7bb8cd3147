import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { probePeriodMs, TunnelProber } from './prober.ts';

type Fate = 'answered' | 'late' | 'lost';

/** The seconds in which the path begins or ceases to count as lossy. */
function changesWith(fateAt: (second: number) => Fate): number[] {
  const clock = new FakeClock();
  let fate: Fate = 'answered';
  const prober = new TunnelProber({
    clock,
    open: (_address, onAnswer) => ({
      ask: () => fate !== 'lost' && onAnswer(fate === 'late'),
      close: () => {},
    }),
    onChange: () => {},
  });
  prober.setTargets(new Map([['peer', '10.240.0.1']]));
  prober.start();
  const changes: number[] = [];
  for (let second = 1; second <= 400; second++) {
    fate = fateAt(second);
    clock.advance(probePeriodMs);
    if (prober.loss.isLossy('peer') !== (changes.length % 2 === 1)) changes.push(second);
  }
  prober.stop();
  return changes;
}

test('packet loss: 20%, then 5%, then none → lossy from the fifth gap until a minute after the last', () => {
  const isLost = (second: number): boolean =>
    second <= 200 && second % (second < 100 ? 5 : 20) === 0;
  assert.deepEqual(
    changesWith((second) => (isLost(second) ? 'lost' : 'answered')),
    [26, 261],
  );
});

for (const [what, fateAt] of Object.entries<(second: number) => Fate>({
  'a loss of 2%': (second) => (second % 50 === 0 ? 'lost' : 'answered'),
  'outages of 40 s': (second) => (second % 100 < 40 ? 'lost' : 'answered'),
  'a daemon that reads each answer too late': (second) => (second % 2 === 1 ? 'lost' : 'late'),
})) {
  test(`packet loss: ${what} → never lossy`, () => assert.deepEqual(changesWith(fateAt), []));
}
