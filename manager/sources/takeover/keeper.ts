/**
 * Sets `runsInDocker` of services as the records of their groups say. A record is written first and its
 * services follow in several transactions, so a new leader completes what the old one began.
 */
import { ReconcileLoop } from '#lib/reconcile-loop';
import { type LeaderLoopDeps, wakeOn } from '#manager/state/loop/leader-loop';
import type { ReadTx } from '#manager/state/store/types';
import { hasSchedule } from '#model/schedule/schedule';
import { withRewoundSchedule } from '#model/schedule/status';
import { isReleasedIn, takeoverGroups } from '#model/takeover/records';
import type { Service } from '#proto/gen/swarm';
import { writeInBatches } from './batches.ts';
import { groupsByService } from './groups.ts';

/** A service without tasks has no update and no moves to continue. */
export function asInDocker(service: Service): Service {
  return { ...service, runsInDocker: true, updateStatus: undefined, rebalance: undefined };
}

/** The times of a schedule that passed while Docker ran it do not count as missed runs. */
function asReleased(service: Service, nowMs: number): Service {
  const released = { ...service, runsInDocker: false };
  return hasSchedule(service.spec) ? withRewoundSchedule(released, nowMs) : released;
}

/** The services that count as in Docker although their group's record releases them, or the reverse. */
function laggingServices(view: ReadTx): Service[] {
  return [...groupsByService(view)].flatMap(([id, { phase }]) => {
    const service = view.service.get(id);
    return service?.runsInDocker === isReleasedIn(phase) ? [service] : [];
  });
}

/** Each transaction reads the records again, so a slow caller cannot undo a newer record. */
export async function applyGroups({ store, clock }: Omit<LeaderLoopDeps, 'log'>): Promise<void> {
  const ids = laggingServices(store.view).map(({ id }) => id);
  await writeInBatches(store, ids, (tx, batch) => {
    for (const service of laggingServices(tx).filter(({ id }) => batch.includes(id))) {
      tx.update(
        'service',
        service.runsInDocker ? asReleased(service, clock.now()) : asInDocker(service),
      );
    }
  });
}

/** The leader's loop. It runs once at the start, and then only when a record changes. */
export function createGroupKeeper(deps: LeaderLoopDeps): ReconcileLoop {
  return new ReconcileLoop({
    ...deps,
    round: async () => {
      await applyGroups(deps);
      return Number.POSITIVE_INFINITY;
    },
    subscribe: wakeOn(
      deps.store,
      (one) => one.table === 'resource' && one.object.kind === takeoverGroups.kind,
    ),
  });
}
