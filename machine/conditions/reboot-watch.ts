/** Keeps a condition while the distribution's updates ask for a reboot. It keeps no task away. */
import type { Clock } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { nodeCondition } from '#model/node/conditions';
import { rebootRequiredFile } from '#model/node/reboot';
import type { NodeConditions } from './node-conditions.ts';

/** Updates come at most daily. */
export const rebootPeriodMs = 60_000;

const condition = nodeCondition({
  type: 'reboot-required',
  summary: 'reboot required',
  message: 'An update of this machine needs a reboot: run "shoal node reboot --all --if-required"',
});

export interface RebootWatchDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly disk: Pick<Disk, 'stat'>;
  readonly conditions: Pick<NodeConditions, 'set'>;
}

export function rebootWatch({ clock, log, disk, conditions }: RebootWatchDeps): ReconcileLoop {
  const round = async (): Promise<number> => {
    await disk.stat(rebootRequiredFile).then(
      (status) => conditions.set(condition.type, status && condition),
      (error: unknown) => log.warn(`cannot read ${rebootRequiredFile}`, { reason: explain(error) }),
    );
    return clock.now() + rebootPeriodMs;
  };
  return new ReconcileLoop({ clock, log, timing: 'rough', round });
}
