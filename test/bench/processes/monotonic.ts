/**
 * The monotonic clock of the machine. Unlike `performance.now`, it is the same in all processes.
 */
import { nsPerMs } from '#lib/time-units';

export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / nsPerMs;
}
