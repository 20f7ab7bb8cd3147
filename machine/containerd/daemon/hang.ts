/** Tells a containerd that hangs from one that is busy, by its unanswered pings. Pure. */
import type { ProcessActivity } from '#lib/process-identity';
import { nodeCondition } from '#model/node/conditions';
import type { NodeCondition } from '#proto/gen/swarm';

export const pingDeadlineMs = 10_000;
/** A ping that ends this late proves nothing: the daemon was paused, and may have missed the answer. */
const lateMs = 2_000;
/** For a process that neither uses nor awaits a processor or a disk. */
const idleMsMax = 10_000;
/** For one that does. A restart would only add to the load of a busy machine. */
const silentMsMax = 120_000;

/** The condition outlasts the restart, so that the leader lists it and sends an alert. */
export const hangShownMs = 90_000;

export const hangCondition: NodeCondition = nodeCondition({
  type: 'containerd-hung',
  summary: 'containerd hung',
  message:
    'containerd stopped answering, so shoald has restarted it. Containers kept running, but none ' +
    "could start or stop. If this happens again, check the node's disk and memory",
});

/** Unanswered pings in a row. Times are on the monotonic clock. */
export interface Silence {
  readonly sinceMs: number;
  /** The last sign of work, or the first look. */
  readonly workedMs: number;
  readonly cpuTicks: number;
  readonly isHang: boolean;
}

export interface FailedPing extends ProcessActivity {
  readonly sentMs: number;
  readonly endedMs: number;
}

export function prolonged(before: Silence | undefined, ping: FailedPing): Silence | undefined {
  const { sentMs, endedMs, cpuTicks, isBusy } = ping;
  if (endedMs - sentMs > pingDeadlineMs + lateMs) return undefined;
  const sinceMs = before?.sinceMs ?? sentMs;
  const workedMs = isBusy || cpuTicks !== before?.cpuTicks ? endedMs : before.workedMs;
  const isHang = endedMs - workedMs >= idleMsMax || endedMs - sinceMs >= silentMsMax;
  return { sinceMs, workedMs, cpuTicks, isHang };
}
