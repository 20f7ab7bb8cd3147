/** Finds the containers that keep volumes from being moved or replaced. */
import { posix } from 'node:path';
import { ShoalError } from '#lib/errors';
import { taskIdLabel } from '#model/base/task-name';
import type { ContainerInfo } from '../../runtime/types.ts';
import type { WorkDeps } from './types.ts';

type Deps = Pick<WorkDeps, 'disk' | 'runtime' | 'volumes'>;

function mounted({ request }: ContainerInfo, names: readonly string[]): string | undefined {
  return names.find((name) => request.mounts.some(({ volume }) => volume === name));
}

/** In any state. */
export async function containersUsing(
  { runtime }: Pick<Deps, 'runtime'>,
  names: readonly string[],
): Promise<readonly ContainerInfo[]> {
  return (await runtime.containers.list()).filter((each) => mounted(each, names) !== undefined);
}

export function isAlive({ state }: ContainerInfo): boolean {
  return state === 'running' || state === 'paused';
}

/** Throws `unavailable` while anything can write to the volumes. They must be fenced. */
export async function requireIdle(deps: Deps, names: readonly string[]): Promise<void> {
  // A container that starts holds its volumes until it runs, so the order of the checks matters.
  const held = names.find((name) => deps.volumes.gate.isHeld(name, 'write'));
  if (held !== undefined) {
    const user = 'a container that starts, "docker cp" or "shoal volume restore"';
    throw new ShoalError('unavailable', `volume ${held} is still in use by ${user}`);
  }
  const alive = (await containersUsing(deps, names)).find(isAlive);
  if (alive === undefined) return;
  const message = `container ${alive.name} still runs with volume ${mounted(alive, names)}`;
  throw new ShoalError('unavailable', message);
}

/**
 * Names the files that the volume's tasks have in anonymous volumes, which go with a task. One below
 * the volume's own path, as from a `VOLUME` of the image, usually has the very data that the user
 * means. Throws `failed_precondition` for such a one if the operation `stopsTasks`.
 */
export async function anonymousData(
  deps: Deps,
  name: string,
  stopsTasks: boolean,
): Promise<string[]> {
  const notes: string[] = [];
  for (const { name: task, request } of (await containersUsing(deps, [name])).filter(isAlive)) {
    const roots = request.mounts
      .filter(({ volume }) => volume === name)
      .map(({ target }) => posix.join(target, '/'));
    for (const { volume = '', target } of request.mounts) {
      const found = await deps.volumes.find(volume);
      if (!found?.ownerTaskId || !(await deps.disk.hasEntries(found.mountpoint))) continue;
      const note = `the files in ${target} are not in volume ${name}: they are in an anonymous volume, which goes with task ${task}`;
      if (stopsTasks && roots.some((root) => posix.normalize(target).startsWith(root))) {
        throw new ShoalError(
          'failed_precondition',
          `${note}. Copy them to a named volume and mount that at ${target}, or scale the service to 0 to give them up`,
        );
      }
      notes.push(note);
    }
  }
  return notes;
}

/** The leader can neither stop the containers of `docker run` nor take them along. */
export async function refuseStandalone(deps: Deps, names: readonly string[]): Promise<void> {
  const own = (await containersUsing(deps, names)).find(({ labels }) => !(taskIdLabel in labels));
  if (own === undefined) return;
  throw new ShoalError(
    'failed_precondition',
    `volume ${mounted(own, names)} is mounted by container ${own.name}, which belongs to no ` +
      `service: remove it first with "docker rm ${own.name}" on its node`,
  );
}
