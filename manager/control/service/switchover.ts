/**
 * Makes a database elect another primary, by a planned stop of the present one. The orchestrator replaces
 * the task, and routes are held as for an update.
 */
import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { hasReadyStandby } from '#manager/tasks/orchestrator/serving';
import { isUnderWay } from '#manager/tasks/orchestrator/update/status';
import { hasPrimaryCheck, primaryIdOf } from '#model/probes/primary';
import type { Service } from '#proto/gen/swarm';
import { requireStored, write } from '../request.ts';
import { refuseInDocker } from '../takeover/refusals.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';

const mark = 'switchover';

function objectionOf(view: ReadTx, service: Service, taskId: string): string | undefined {
  const look = `"shoal service ps ${service.spec?.annotations?.name}" shows its tasks`;
  if (!hasPrimaryCheck(service.spec?.task)) {
    return 'it has no primary check. Add one with --primary-http or --primary-cmd';
  }
  if (primaryIdOf(service) === undefined) return `it has no primary now. ${look}`;
  if (primaryIdOf(service) !== taskId) return `its primary has just changed. ${look}`;
  if (isUnderWay(service)) return 'it is being updated. Wait until that has ended';
  return hasReadyStandby(view, service)
    ? undefined
    : `no other task is ready to take over. ${look}`;
}

export function switchoverHandlers({ store }: ControlDeps): Pick<ControlHandlers, 'switchOver'> {
  return {
    switchOver: ({ serviceId, taskId }) =>
      write(store, (tx) => {
        const service = requireStored(tx, 'service', serviceId);
        refuseInDocker(service, 'change');
        const named = tx.task.get(taskId);
        if (named?.serviceId === service.id && named.stoppedFor === mark) return;
        const objection = objectionOf(tx, service, taskId);
        if (objection !== undefined) {
          const message = `service ${service.spec?.annotations?.name} cannot switch over: ${objection}`;
          throw new ShoalError('failed_precondition', message);
        }
        tx.update('task', { ...requireStored(tx, 'task', taskId), stoppedFor: mark });
      }),
  };
}
