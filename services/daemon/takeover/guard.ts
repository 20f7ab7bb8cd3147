/**
 * The last guard against two writers of one volume. A move stops a group in Docker first, but
 * Docker may start it again, for example after a deployment that went to the wrong daemon.
 */
import type { Clock } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { messageOf, ShoalError } from '#lib/errors';
import { readTakeoverFile } from '#services/daemon/node/takeover/takeover-file';
import { type ContainerSummary, isTask, nameOf } from './containers/docker-json.ts';
import { listContainers } from './containers/source.ts';
import { answerOf } from './engine.ts';
import { findEngine } from './find-engine.ts';
import { mayRun } from './running.ts';

export interface GuardDeps {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly dataRoot: string;
}

/** A stopped Engine must not keep down what has moved. One that hangs may still run containers. */
async function containersOfDocker({
  clock,
  disk,
  dataRoot,
}: GuardDeps): Promise<ContainerSummary[]> {
  const file = await readTakeoverFile(disk, dataRoot);
  const engine = file && (await findEngine(file.dockerHost, clock));
  if (engine === undefined) return [];
  return answerOf(engine, listContainers(engine), clock).finally(() => engine.close());
}

/**
 * Throws `unavailable` if Docker runs a task with one of the volumes, or a container whose name is
 * among Shoal's `ownNames`. Others, such as that of a backup, may share a volume as they did before.
 */
export async function refuseDockerUsers(
  volumes: readonly string[],
  ownNames: readonly string[],
  deps: GuardDeps,
): Promise<void> {
  const containers = await containersOfDocker(deps).catch((cause: unknown) => {
    const message = `cannot tell whether Docker uses volume ${volumes.join(', ')}: ${messageOf(cause)}`;
    throw new ShoalError('unavailable', message, { cause });
  });
  for (const container of containers.filter((each) => mayRun(each, deps.clock.now()))) {
    const name = nameOf(container);
    const mount = container.Mounts?.find(({ Name = '' }) => volumes.includes(Name));
    if (mount === undefined || !(isTask(container) || ownNames.includes(name))) continue;
    throw new ShoalError(
      'unavailable',
      `volume ${mount.Name} is in use by Docker's container ${name}: stop it there, or move its ` +
        'group with "shoal takeover move"',
    );
  }
}
