/** What each service gets of the carried paths. Pure. */
import { posix } from 'node:path';
import { fullName } from '#services/shared/compose/specs/scope';
import { type CarriedFile, named } from '../plan/types.ts';
import { pathText } from './names.ts';
import { hasData, mountsHome, type Outcome } from './outcome.ts';
import type { Carrier } from './owners.ts';
import { homeMountsOf } from './rewrite.ts';

export function carriersOf(stack: string, outcome: Outcome): Carrier[] {
  const { project, layout, running, volumeName } = outcome;
  return Object.entries(project.services).flatMap(([key, service]): Carrier[] => {
    const mounts = homeMountsOf(key, service, layout);
    if (mounts.length === 0) return [];
    const before = named(running, fullName(stack, 'services', key));
    const paths = layout.paths.filter((path) => mounts.some(({ home }) => home === path.home));
    return [
      {
        ...{ key, service, before },
        volumes: mounts.flatMap(({ home }) => (home.kind === 'volume' ? volumeName(home.key) : [])),
        gainsPath: !mounts.every(({ home }) => before && mountsHome(outcome, before, home)),
        hasPresentPath: paths.some(({ kind }) => kind !== 'missing'),
        hasOnlyData: mounts.every((mount) => hasData(outcome, mount)),
      },
    ];
  });
}

/** The files of the project that the service with this full name sees. */
export function filesOf(stack: string, outcome: Outcome, name: string): CarriedFile[] {
  const { project, layout, directory } = outcome;
  const homes = Object.entries(project.services)
    .filter(([key]) => fullName(stack, 'services', key) === name)
    .flatMap(([key, service]) => homeMountsOf(key, service, layout).map(({ home }) => home));
  return layout.paths
    .filter(({ home }) => homes.includes(home))
    .flatMap(({ source, home }) => {
      const top = home.kind === 'volume' && home.subpath !== '' ? `${home.subpath}/` : '';
      return (layout.archives.get(home.key)?.entries ?? [])
        .filter(({ path, kind }) => kind === 'file' && `${path}/`.startsWith(top))
        .map(({ path, data }) => ({
          path: pathText(directory, posix.join(source, path.slice(top.length))),
          data,
        }));
    });
}
