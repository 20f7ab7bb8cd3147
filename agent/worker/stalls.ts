/** Reports that a task's preparation waits for a stalled disk, so that the leader can move the task. */
import { type Clock, within } from '#lib/clock';
import type { NodeDisk } from '#machine/conditions/disk-watch';
import type { Reason } from '#model/reasons/sentences';

const lookMs = 2_000;

interface StallDeps {
  readonly clock: Clock;
  readonly diskWatch?: NodeDisk | undefined;
}

/**
 * Settles as `preparing` does. `onChange` gets undefined when the stall is over. Do not pass a start:
 * its container may run, so its task must not move.
 */
export async function reportingStalls(
  preparing: Promise<unknown>,
  { clock, diskWatch }: StallDeps,
  onChange: (reason: Reason | undefined) => void,
): Promise<void> {
  const done = preparing.then(() => true);
  let wasStalled = false;
  while (!(await within(clock, lookMs, done))) {
    const problem = diskWatch?.problem;
    const isStalled = problem?.type === 'disk-stalled';
    if (isStalled) onChange({ code: 'node-unfit', detail: problem.summary });
    else if (wasStalled) onChange(undefined);
    wasStalled = isStalled;
  }
}
