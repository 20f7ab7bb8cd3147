/** Reads the paths of a project into archives. */
import { sha256Hex } from '#lib/sha256';
import { packArchive } from '#model/files/archive';
import type { Loaded } from '#services/shared/compose/load';
import { hiddenPaths } from './hidden.ts';
import { archiveKeysOf, volumeEntriesOf } from './labels.ts';
import { type LayoutInput, layOut } from './layout.ts';
import { pathText } from './names.ts';
import type { Outcome } from './outcome.ts';
import { oversized } from './report.ts';
import { volumeName } from './rewrite.ts';
import type { Layout, ProjectFiles } from './types.ts';

export interface PackInput
  extends Pick<LayoutInput, 'mounts' | 'volumeKeys'>,
    Pick<Outcome, 'running' | 'copies'> {
  readonly stack: string;
  readonly loaded: Loaded;
  readonly files: ProjectFiles;
}

/** Viewers see the label, so it is too short to confirm a guess of a password among the files. */
const fingerprintChars = 4;

/** By key, for the volumes that a user has filled. A checkout that lacks such a path has not edited it. */
function fingerprintsOf(
  { paths, unfit }: Layout,
  files: ProjectFiles,
  formerPrint: (key: string) => string | undefined,
): Map<string, string> {
  const all = new Map<string, string>();
  for (const key of new Set(paths.map(({ home }) => home.key))) {
    const own = paths.filter(({ source, home }) => home.key === key && unfit.has(source));
    const prints = own.flatMap(({ source }) => files.fingerprint(source) ?? []).join();
    const print = prints ? sha256Hex(prints).slice(0, fingerprintChars) : formerPrint(key);
    if (print !== undefined) all.set(key, print);
  }
  return all;
}

function formerPrintOf({ stack, loaded, running }: PackInput, key: string): string | undefined {
  const name = volumeName(stack, loaded.project, key);
  return running.flatMap(volumeEntriesOf).find(({ volume }) => volume === name)?.fingerprint;
}

function outcomeOf(input: PackInput, hiddenIn: (folder: string) => readonly string[]): Outcome {
  const { stack, loaded, files, running, copies } = input;
  const { project } = loaded;
  const directory = loaded.document.source.resolvePath('.');
  const archiveKeys = running.flatMap(archiveKeysOf);
  const layout = layOut({ ...input, directory, archiveKeys, hiddenIn });
  const archives = new Map(
    [...layout.archives].map(([key, { source, entries }]) => [
      key,
      { path: pathText(directory, source), bytes: packArchive(entries) },
    ]),
  );
  const fingerprints = fingerprintsOf(layout, files, (key) => formerPrintOf(input, key));
  const editedKeys = [...fingerprints]
    .filter(([key, print]) => print !== (formerPrintOf(input, key) ?? print))
    .map(([key]) => key);
  return {
    ...{ directory, project, layout, archives, running, archiveKeys },
    ...{ fingerprints, editedKeys, copies },
    volumeName: (key) => volumeName(stack, project, key),
  };
}

/**
 * A folder that cannot travel whole goes without what all services hide. Others keep that, because a
 * volume with data could not get it later, when the mount on top is removed.
 */
export function fittingOutcome(input: PackInput): Outcome {
  const whole = outcomeOf(input, () => []);
  const hidden = hiddenPaths(input.loaded.project.services, input.mounts);
  if (hidden.length === 0) return whole;
  // The volume of a path that the user has copied in takes no archive.
  const isCopiedIn = (source: string): boolean =>
    whole.layout.paths.some(
      (path) => path.source === source && formerPrintOf(input, path.home.key) !== undefined,
    );
  const unfit = [...whole.layout.unfit.keys()];
  const without = (applies: (folder: string) => boolean): Outcome =>
    outcomeOf(input, (folder) => (applies(folder) && !isCopiedIn(folder) ? hidden : []));
  const fitting = unfit.length > 0 ? without((folder) => unfit.includes(folder)) : whole;
  return oversized(fitting).length > 0 ? without(() => true) : fitting;
}
