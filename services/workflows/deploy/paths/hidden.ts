/** Finds the parts of a mounted folder that no service sees, because other mounts lie on top. Pure. */
import { join, posix } from 'node:path';
import type { ProjectService } from '#services/shared/compose/load';
import { tmpfsMount } from '#services/shared/compose/model/tmpfs';
import { cleanPath } from '#services/shared/compose/model/volumes';
import type { BindMount } from '#services/shared/compose/specs/bind-mounts';
import { liesAt, pathFrom } from './names.ts';

function targetsOf({ volumes = [], tmpfs = [] }: ProjectService): string[] {
  const all = [
    ...volumes.map(({ target = '' }) => target),
    ...tmpfs.map((one) => tmpfsMount(one).Target),
  ];
  return all.map(cleanPath);
}

/** As `/app/node_modules` hides that folder of `.:/app`. The paths are those of the project. */
export function hiddenPaths(
  services: Readonly<Record<string, ProjectService>>,
  mounts: readonly BindMount[],
): string[] {
  const hiddenIn = ({ service, source, target }: BindMount): string[] =>
    (services[service] ? targetsOf(services[service]) : [])
      .filter((other) => other.startsWith(posix.join(target, '/')))
      .map((other) => join(source, pathFrom(target, other)));
  const views = mounts.map((mount) => ({ source: mount.source, hidden: hiddenIn(mount) }));
  const isSeen = (path: string): boolean =>
    views.some(
      ({ source, hidden }) =>
        liesAt(source, path) || (liesAt(path, source) && !hidden.some((one) => liesAt(path, one))),
    );
  return [...new Set(views.flatMap(({ hidden }) => hidden))].filter((path) => !isSeen(path));
}
