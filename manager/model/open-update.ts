/** Autoscaling and rebalancing hold back while a service has tasks of several revisions. */
import { type Service, UpdateStatusUpdateState } from '#proto/gen/swarm';

const { UPDATING, PAUSED, ROLLBACK_STARTED, ROLLBACK_PAUSED } = UpdateStatusUpdateState;

/** Whether an update or a rollback is under way or paused. */
export function isUpdateOpen({ updateStatus }: Service): boolean {
  return [UPDATING, PAUSED, ROLLBACK_STARTED, ROLLBACK_PAUSED].some(
    (state) => state === updateStatus?.state,
  );
}
