/** Finds the edits of carried paths that a volume does not take, or takes too early. */
import { warningText } from '#lib/text/warning';
import { pieceName } from '#model/files/carried';
import { settings } from '#model/settings/table';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, unlessRefused } from '#services/shared/client/api';
import type { DeployContext } from '../context.ts';
import { type Finding, named } from '../plan/types.ts';
import { type Copy, listVolumes, surveyVolumes } from './inspect.ts';
import { carriedVolumesOf, volumeEntriesOf } from './labels.ts';

export function keptEditAdvice(isFile: boolean): string {
  const mount = isFile
    ? 'To replace the file, mount it with ro'
    : 'To change a file there, mount it read-only on top of the folder';
  return `${mount}, or copy it in with "shoal service cp"`;
}

/** A volume whose path has other files. */
export interface Edit {
  readonly volume: string;
  /** Undefined if the path cannot travel, and was copied in. */
  readonly archive: string | undefined;
}

type Version = Edit & { readonly ids: string };

/** Other data gives a secret another id. */
function versionsOf(spec: ServiceSpecJson): Version[] {
  const secrets = spec.TaskTemplate.ContainerSpec.Secrets ?? [];
  return volumeEntriesOf(spec).flatMap(({ volume, archive, fingerprint }): Version | [] => {
    if (fingerprint !== undefined) return { volume, archive, ids: `${volume}@${fingerprint}` };
    if (archive === undefined) return [];
    const names = secrets.map((_, index) => pieceName(archive, index + 1));
    const pieces = secrets.filter(({ File }) => names.includes(File?.Name ?? ''));
    return {
      volume,
      archive,
      ids: pieces
        .map(({ SecretID }) => SecretID)
        .sort()
        .join(),
    };
  });
}

/** `updated` are specs as the daemon gets them, with ids. */
export function editsOf(
  running: readonly ServiceSpecJson[],
  updated: readonly ServiceSpecJson[],
): Edit[] {
  const known = new Set(running.flatMap(versionsOf).map(({ ids }) => ids));
  const mounted = running.flatMap(carriedVolumesOf);
  const edits = updated
    .flatMap(versionsOf)
    .filter(({ ids }) => !known.has(ids))
    .filter(({ volume, archive }) => archive !== undefined || mounted.includes(volume));
  return [...new Map(edits.map((edit) => [edit.volume, edit])).values()];
}

export async function copiesFor(client: Api, edits: readonly Edit[]): Promise<Copy[]> {
  const names = edits.map(({ volume }) => volume);
  if (names.length === 0) return [];
  return [...(await surveyVolumes(client, await listVolumes(client), names)).copies];
}

function lossOf({ archive }: Edit, copy: Copy): Pick<Finding, 'Text' | 'Remedy'> {
  const { name, hostname, state } = copy;
  if (copy.isOnEngine && state === undefined)
    return {
      Text: `volume ${name} is on ${hostname}, a Docker Engine, which cannot carry paths`,
      Remedy: 'Run Shoal on that node',
    };
  if (archive === undefined)
    return {
      Text: `volume ${name} keeps the files that were copied in on ${hostname}, although this deployment has other ones`,
      Remedy: 'Copy those in with "shoal volume restore --force"',
    };
  if (state === undefined)
    return {
      Text: `volume ${name} may not take the project's files: ${hostname} has not said whether it has data`,
      Remedy:
        'Deploy again when that node answers: the "Path" line then says whether the volume lacks your edits',
    };
  return {
    Text: `volume ${name} has data of its own on ${hostname}, and does not take the project's files`,
    Remedy: keptEditAdvice(archive.startsWith('file.')),
  };
}

/** The findings for those of the `copies` that are edited, each of which has data or a silent node. */
export function lostEdits(edits: readonly Edit[], copies: readonly Copy[]): Finding[] {
  return copies.flatMap((copy) =>
    edits
      .filter(({ volume }) => volume === copy.name)
      .map((edit) => ({ Kind: 'edit-kept', Harm: 'none', Name: copy.name, ...lossOf(edit, copy) })),
  );
}

/** A release cannot hold back an edit of the `changing` volumes, because its tasks share them. */
export function unstagedEdits(
  running: readonly ServiceSpecJson[],
  wanted: readonly ServiceSpecJson[],
  changing: readonly string[],
): Finding[] {
  return wanted
    .filter(({ Labels }) => Labels?.[settings.release.name])
    .flatMap(({ Name }) => named(running, Name) ?? [])
    .flatMap((spec) =>
      carriedVolumesOf(spec)
        .filter((volume) => changing.includes(volume))
        .map((volume) => ({
          Kind: 'edit-early',
          Harm: 'none',
          Name: spec.Name,
          Text: `the stable tasks of service ${spec.Name} get your edit at once, because they share volume ${volume} with the new ones. Once a task has written there, an abort does not undo the edit`,
          Remedy: 'Mount the path with ro, which gives each task its own files',
        })),
    );
}

/**
 * Warns of the volumes that have declined an edit, unless the plan knew that they have data. A
 * program may have written its first data since, for example while it stopped.
 */
export async function warnOfKeptEdits(
  context: DeployContext,
  all: readonly Edit[],
  planned: readonly Copy[],
): Promise<void> {
  const edits = all.filter(
    ({ volume }) => !planned.some(({ name, state }) => name === volume && state?.Written),
  );
  // The services run, so an error here must not fail the deployment.
  const copies = await unlessRefused(copiesFor(context.client(), edits));
  if (copies === undefined) {
    const list = edits.map(({ volume }) => volume).join(', ');
    return context.note(
      warningText(`could not check whether these volumes have your files: ${list}.`),
    );
  }
  const declined = copies.filter(({ state }) => state?.Declined);
  for (const { Text, Remedy } of lostEdits(edits, declined))
    context.note(warningText(`${Text}.`, `${Remedy}.`));
}
