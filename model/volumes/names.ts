/** The names that the volumes of a task have on a node, with templates expanded. */
import { unlessInvalid } from '#lib/errors';
import type { Node, Task } from '#proto/gen/swarm';
import { expandNames, templateContextOf } from '../templates/expand.ts';
import { nodeBoundSources } from './node-bound.ts';

/** A node as far as templates see it. */
export type Host = Pick<Node, 'id' | 'description'>;

/**
 * The names that the volumes have on a node. None if a template cannot be expanded: the node will
 * reject the task with the reason.
 */
export function namesOn(task: Task, sources: readonly string[], node?: Host): readonly string[] {
  if (!sources.some((source) => source.includes('{{'))) return sources;
  const context = templateContextOf({ ...task, nodeId: node?.id ?? '' }, node?.description);
  return unlessInvalid(() => expandNames(sources, context)) ?? [];
}

/** Nodes refuse longer names, so no data can be in such a volume. */
const volumeNameLengthMax = 255;
/** Tasks are immutable, and expanding their templates takes time. */
const lasting = new WeakMap<Task, readonly string[]>();

/** The sources of the volumes that the task's successor mounts again: not `{{.Task.ID}}`. */
export function lastingSources(task: Task): readonly string[] {
  const known = lasting.get(task);
  if (known !== undefined) return known;
  const sources = [...new Set(nodeBoundSources(task.spec))];
  const names = namesOn(task, sources);
  const ofNext = namesOn({ ...task, id: `next${task.id}` }, sources);
  const found = sources.filter(
    (_, index) =>
      names[index] === ofNext[index] && (names[index]?.length ?? 0) <= volumeNameLengthMax,
  );
  lasting.set(task, found);
  return found;
}
