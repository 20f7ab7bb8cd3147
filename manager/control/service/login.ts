/**
 * Renews the registry login of a service. The version of its spec stays, so no task is replaced, no
 * job runs again, and an update or a release stays as it is.
 */
import { ShoalError } from '#lib/errors';
import type { WriteTx } from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import { isSameRepository, loginOf, withCurrentLogin, withLogin } from '#model/images/login';
import { type Service, Task, TaskState } from '#proto/gen/swarm';
import { requireId, requireStored } from '../request.ts';
import { refuseInDocker } from '../takeover/refusals.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';

/** Half of a log entry. */
const taskBytesMax = 750_000;

/**
 * The dispatcher adds the current login to each task that it sends. This makes it send those again
 * that have not got their image yet. Tasks beyond the limit get the login when they are replaced.
 */
function renewTasks(tx: WriteTx, service: Service): void {
  let bytes = 0;
  for (const task of tx.task.where('service', service.id)) {
    const state = observedState(task);
    if (state < TaskState.ASSIGNED || state >= TaskState.READY) continue;
    const renewed = withCurrentLogin(task, service);
    if (renewed === task) continue;
    bytes += Task.encode(renewed).length;
    if (bytes > taskBytesMax) return;
    tx.update('task', renewed);
  }
}

export function loginHandlers({ store }: ControlDeps): Pick<ControlHandlers, 'renewServiceLogin'> {
  return {
    renewServiceLogin: async ({ serviceId, ...login }) =>
      store.update((tx) => {
        const service = requireStored(tx, 'service', requireId('service', serviceId));
        refuseInDocker(service, 'change');
        const { image } = loginOf(service.spec?.task);
        if (!isSameRepository(image, login.image)) {
          const what = `service ${service.spec?.annotations?.name} has the image ${image}`;
          const message = `${what}, but the login is for ${login.image}: send it again`;
          throw new ShoalError('aborted', message);
        }
        const renewed = withLogin(service, login);
        if (renewed !== service) renewTasks(tx, tx.update('service', renewed));
        return { isChanged: renewed !== service };
      }),
  };
}
