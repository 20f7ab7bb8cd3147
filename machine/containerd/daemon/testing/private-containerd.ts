/** A private containerd whose timers fire immediately. */
import type { Clock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { instantClock } from '../../../runtime/testing/defaults.ts';
import { PrivateContainerd, type PrivateContainerdDeps } from '../daemon.ts';

/** Timers fire immediately and advance the time by their delay. */
export function skippingClock(onDelay = (_nowMs: number): void => {}): Clock {
  let nowMs = 0;
  return {
    now: () => nowMs,
    monotonic: () => nowMs,
    schedule: (delayMs, callback) =>
      instantClock.schedule(delayMs, () => {
        nowMs += delayMs;
        onDelay(nowMs);
        callback();
      }),
  };
}

/** A private containerd that uses such a clock. */
export function privateContainerd(
  folder: string,
  binary: string,
  deps: Partial<PrivateContainerdDeps> = {},
): PrivateContainerd {
  return new PrivateContainerd(
    { dataRoot: folder, execRoot: folder, binary },
    { clock: skippingClock(), random: seededRandom(1), logger: nullLogger, ...deps },
  );
}
