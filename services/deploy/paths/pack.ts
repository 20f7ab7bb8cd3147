/** Reads the paths of a project into archives. */
import { sha256Hex } from '#lib/sha256';
import { packArchive } from '#proto/model/files/archive';
import type { Loaded } from '#services/compose/load';
import { archiveKeysOf, volumeEntriesOf } from './labels.ts';
import { type LayoutInput, layOut } from './layout.ts';
import { pathText } from './names.ts';
import type { Outcome } from './outcome.ts';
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

export function outcomeOf(input: PackInput): Outcome {
  const { stack, loaded, files, running, copies } = input;
  const { project } = loaded;
  const directory = loaded.document.source.resolvePath('.');
  const archiveKeys = running.flatMap(archiveKeysOf);
  const layout = layOut({ ...input, directory, archiveKeys });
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
