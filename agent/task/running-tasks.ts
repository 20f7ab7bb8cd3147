/** Tells a leader which tasks have survived the time in which it could not reach this node. */
import { type Clock, within } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Runtime } from '#machine/runtime/types';
import { taskIdLabel } from '#model/base/task-name';

/** The registration waits for the answer, and must not fail because the runtime hangs. */
const answerMsMax = 1_000;

export interface RunningTasksDeps {
  readonly runtime: { readonly containers: Pick<Runtime['containers'], 'list'> };
  readonly clock: Clock;
  readonly log: Logger;
}

/** The ids of the tasks whose containers run; undefined if the runtime does not say. */
export async function runningTasks(deps: RunningTasksDeps): Promise<string[] | undefined> {
  const listed = deps.runtime.containers.list().catch((error: unknown) => {
    deps.log.debug('the running tasks are not known', { err: explain(error) });
    return undefined;
  });
  const containers = await within(deps.clock, answerMsMax, listed);
  return containers
    ?.filter(({ state }) => state === 'running' || state === 'paused')
    .flatMap(({ labels }) => labels[taskIdLabel] ?? []);
}
