/** Finds the mounts that would get nothing: those of missing paths, and of links that lead away. Pure. */
import { own } from '#lib/objects';
import type { Finding } from '../plan/types.ts';
import { pathText } from './names.ts';
import { copiesOf, hasData, isKnown, type Outcome, unfitMount } from './outcome.ts';
import type { CarriedPath } from './types.ts';

/** A share, or a volume with another name, may have files from elsewhere. */
function isFilledElsewhere({ project }: Outcome, { home }: CarriedPath): boolean {
  const { name, driver, driver_opts } = own(project.volumes, home.key) ?? {};
  return (name ?? driver ?? driver_opts) !== undefined;
}

/** As in Compose, `create_host_path: false` refuses a missing path. A volume that exists stands for it. */
function forbiddenPath(outcome: Outcome, path: CarriedPath): Finding[] {
  const { home, mounts } = path;
  const mount = mounts.find(({ mustExist }) => mustExist);
  const isWhole = home.kind === 'volume' && (home.subpath === '' || home.key.startsWith('file.'));
  const exists = isWhole ? copiesOf(outcome, path).length > 0 : hasData(outcome, path);
  if (mount === undefined || exists) return [];
  const problem = 'is missing, and create_host_path is false';
  const Remedy = 'Create the file or folder, and commit it if the stack follows Git';
  return [{ ...unfitMount(outcome, mount, problem, Remedy), Refuses: true }];
}

function emptyPath(outcome: Outcome, path: CarriedPath): Finding[] {
  const [mount] = path.mounts;
  if (mount === undefined || path.hasWriter || path.home.kind === 'archive') return [];
  if (isKnown(outcome, path) || hasData(outcome, path)) return [];
  const problem = 'is missing and read-only, so it stays an empty folder';
  const Remedy =
    'Check its spelling, and that Git does not ignore it. If you mean an empty folder, create one with a file .gitkeep';
  return [unfitMount(outcome, mount, problem, Remedy)];
}

/** The volume may have other links than the project once it has data. */
function strayLink(outcome: Outcome, path: CarriedPath): Finding[] {
  const [mount] = path.mounts;
  const folder = outcome.layout.strayLinks.get(path.source);
  if (mount === undefined || folder === undefined) return [];
  if (isKnown(outcome, path) && hasData(outcome, path)) return [];
  const name = pathText(outcome.directory, folder);
  const problem = `has a symbolic link that is absolute, or leads out of the volume for ${name}`;
  const Remedy =
    'Mount the target of the link instead, or make it a relative link that stays in that volume';
  return [{ ...unfitMount(outcome, mount, problem, Remedy), Refuses: true }];
}

export function mountsWithoutContent(outcome: Outcome): Finding[] {
  const { paths, unfit, strayLinks } = outcome.layout;
  return paths.flatMap((path) => {
    if (strayLinks.has(path.source)) return strayLink(outcome, path);
    if (path.kind !== 'missing' || unfit.has(path.source)) return [];
    if (isFilledElsewhere(outcome, path)) return [];
    return [...forbiddenPath(outcome, path), ...emptyPath(outcome, path)].slice(0, 1);
  });
}
