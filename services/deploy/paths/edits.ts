import { pieceName } from '#proto/model/files/carried';
import type { ServiceSpecJson } from '#services/api-types/specs';
import { type Api, unlessRefused } from '#services/client/api';
import type { DeployContext } from '../context.ts';
import type { Finding } from '../plan/types.ts';
import { type Copy, inspectCopies, listVolumes } from './inspect.ts';
import { volumeEntriesOf } from './labels.ts';

export function keptEditAdvice(isFile: boolean): string {
  const mount = isFile
    ? 'To replace the file, mount it with ro'
    : 'To change a file there, mount it read-only on top of the folder';
  return `${mount}, or copy it in with "shoal service cp"`;
}

/** A volume that gets another archive. */
export interface Edit {
  readonly volume: string;
  readonly archive: string;
}

/** Other data gives a secret another id. */
function versionsOf(spec: ServiceSpecJson): (Edit & { readonly ids: string })[] {
  const secrets = spec.TaskTemplate.ContainerSpec.Secrets ?? [];
  return volumeEntriesOf(spec).flatMap(({ volume, archive }) => {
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
  const edits = updated.flatMap(versionsOf).filter(({ ids }) => !known.has(ids));
  return [...new Map(edits.map((edit) => [edit.volume, edit])).values()];
}

export async function copiesFor(client: Api, edits: readonly Edit[]): Promise<Copy[]> {
  const names = edits.map(({ volume }) => volume);
  return names.length === 0 ? [] : inspectCopies(client, await listVolumes(client), names);
}

/** The findings for those of the `copies` that are edited, each of which has data or a silent node. */
export function lostEdits(edits: readonly Edit[], copies: readonly Copy[]): Finding[] {
  return copies.flatMap(({ name: Name, hostname, state }) =>
    edits
      .filter(({ volume }) => volume === Name)
      .map(({ archive }) => ({
        Kind: 'edit-kept',
        Name,
        Text: state
          ? `volume ${Name} has data of its own on ${hostname}, and does not take the project's files`
          : `volume ${Name} may not take the project's files: ${hostname} has not said whether it has data`,
        Remedy: state
          ? keptEditAdvice(archive.startsWith('file.'))
          : 'Deploy again when that node answers',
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
      `warning: could not check whether these volumes have your files: ${list}.\n`,
    );
  }
  const declined = copies.filter(({ state }) => state?.Declined);
  for (const { Text, Remedy } of lostEdits(edits, declined))
    context.note(`warning: ${Text}.\n  ${Remedy}.\n`);
}
