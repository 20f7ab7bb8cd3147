/** Connects the trimming of memory to this process. */

import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import { tryCall } from '#lib/linux/native';
import type { Logger } from '#lib/log';
import { trimAfterWork } from '#lib/memory/trim';
import { usPerMs } from '#lib/time-units';

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / usPerMs;
}

/** Runs until the process exits. */
export function returnFreeMemory(clock: Clock, log: Logger): void {
  const trim = (): void => {
    try {
      tryCall('malloc_trim', 0);
    } catch (error) {
      log.debug('free memory was not returned to the kernel', { reason: explain(error) });
    }
  };
  trimAfterWork({ clock, cpuMs, trim });
}
