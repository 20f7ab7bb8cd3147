/** `model/` has what several parts share. A file that only the manager needs belongs to the manager. */
import { importedPaths } from './imports.ts';
import type { Finding, Source } from './source.ts';

/** Their users change with each release. */
const levelChecks = 'model/checks/levels/';

export function checkModelUsers(sources: readonly Source[]): Finding[] {
  const product = sources.filter(({ isTest }) => !isTest);
  const model = new Map(
    product.filter(({ path }) => path.startsWith('model/')).map((source) => [source.path, source]),
  );
  /** The files of the model that these sources need, also through other files of the model. */
  const neededBy = (users: readonly Source[]): ReadonlySet<string> => {
    const needed = new Set(users.flatMap(importedPaths).filter((path) => model.has(path)));
    for (const path of needed) {
      const source = model.get(path);
      for (const next of source === undefined ? [] : importedPaths(source)) needed.add(next);
    }
    return needed;
  };
  const users = product.filter(({ path }) => !model.has(path));
  const byManager = neededBy(users.filter(({ path }) => path.startsWith('manager/')));
  const byOthers = neededBy(users.filter(({ path }) => !path.startsWith('manager/')));
  return [...model.keys()]
    .filter((path) => byManager.has(path) && !byOthers.has(path) && !path.startsWith(levelChecks))
    .map((path) => ({ path, line: 1, message: 'only the manager uses this: move it to manager/' }));
}
