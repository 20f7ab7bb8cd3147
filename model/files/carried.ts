/**
 * The files of a project that a task carries. Their archives are secrets of the service, cut into
 * pieces, so they are stored, sent, replaced and rolled back as secrets are.
 */
import type { ContainerSpec, SecretReference, ServiceSpec, TaskSpec } from '#proto/gen/swarm';
import { secretBytesMax } from '../base/limits.ts';
import { invalidLabel, read, readStored } from '../settings/read.ts';
import { type Labels, settings } from '../settings/table.ts';
import type { CarriedVolume, MountedArchive } from '../settings/types/files.ts';
import { entriesOf } from '../settings/values.ts';

/** Marks a secret that is a piece of an archive. Its value is the path in the project. */
export const carriedPathLabel = 'shoal-stack.path';
export const pieceBytesMax = secretBytesMax - 1;

export interface Carried {
  readonly mounted: readonly MountedArchive[];
  readonly volumes: readonly CarriedVolume[];
}

/** Also true for an invalid label, so that no node starts the task without its files. */
export function carriesFiles(task: TaskSpec | undefined): boolean {
  const labels = task?.container?.labels;
  return [settings.files, settings.filesVolumes].some(
    ({ name }) => entriesOf(labels?.[name]).length > 0,
  );
}

/** Throws `invalid_argument` for an invalid label. */
export function carriedOf(labels: Labels | undefined): Carried {
  return { mounted: read(labels, settings.files), volumes: read(labels, settings.filesVolumes) };
}

/** Whether the task fills this volume with the files of its project if it finds it empty. */
export function fillsVolume(task: TaskSpec | undefined, name: string): boolean {
  return readStored(task?.container?.labels, settings.filesVolumes).some(
    ({ volume, archive }) => volume === name && archive !== undefined,
  );
}

export function archivesOf({ mounted, volumes }: Carried): string[] {
  return [...new Set([...mounted, ...volumes].flatMap(({ archive }) => archive ?? []))];
}

/** The target of a piece among the secrets of a service. The first has the number 1. */
export function pieceName(archive: string, number: number): string {
  return `${archive}-${number}`;
}

/** The secrets with the pieces of the archive, in order. */
export function piecesOf({ secrets }: ContainerSpec, archive: string): SecretReference[] {
  const pieces: SecretReference[] = [];
  for (;;) {
    const target = pieceName(archive, pieces.length + 1);
    const next = secrets.find(({ file }) => file?.name === target);
    if (next === undefined) return pieces;
    pieces.push(next);
  }
}

export function validateCarried({ task }: ServiceSpec): void {
  const container = task?.container;
  if (container === undefined) return;
  const missing = archivesOf(carriedOf(container.labels)).find(
    (archive) => piecesOf(container, archive).length === 0,
  );
  if (missing === undefined) return;
  const reason = `the service lacks the secret with the target ${pieceName(missing, 1)}`;
  const advice = 'keep it, or remove the mount from the stack file and deploy again';
  throw invalidLabel(settings.files.name, `${reason}, which has its files: ${advice}`, 'container');
}
