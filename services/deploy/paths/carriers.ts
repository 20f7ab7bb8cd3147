import { fullName } from '#services/compose/specs/scope';
import { named } from '../plan/types.ts';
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
