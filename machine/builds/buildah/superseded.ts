/**
 * Finds the results that a build without the cache has replaced. They must go: of several results of
 * a step, buildah 1.28 takes the oldest, so the next build would undo `--no-cache`.
 */
import type { HistoryEntry } from '../dockerfile/image-document.ts';

export type History = readonly HistoryEntry[];

/** A call of buildah that has run all its steps again. */
export interface Rerun {
  /** Of its result. */
  readonly history: History;
  readonly startedMs: number;
}

/** Whether the image has an older result of the call's first step, on the same base. */
function isSuperseded(other: History, { history, startedMs }: Rerun): boolean {
  const at = history.findIndex(
    ({ created, created_by }, index) =>
      created !== other[index]?.created || created_by !== other[index]?.created_by,
  );
  const [own, older] = [history[at], other[at]];
  if (own === undefined || older === undefined || own.created_by !== older.created_by) return false;
  return Date.parse(own.created ?? '') >= startedMs && Date.parse(older.created ?? '') < startedMs;
}

/** `images` are histories by id. Returns the ids, each before those that it builds on. */
export function supersededImages(
  images: ReadonlyMap<string, History>,
  reruns: readonly Rerun[],
): readonly string[] {
  return [...images]
    .filter(([, history]) => reruns.some((rerun) => isSuperseded(history, rerun)))
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([id]) => id);
}
