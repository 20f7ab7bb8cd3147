/** Which tasks keep running on a drained node until their volumes have moved. */
import { type Node, NodeSpecAvailability, type Service, type Task } from '#proto/gen/swarm';
import { readStored } from '../settings/read.ts';
import { type Labels, settings } from '../settings/table.ts';
import { serviceModeOf } from '../spec-defaults.ts';
import { lastingSources, namesOn } from './names.ts';
import { reportedVolume } from './report.ts';

export function isDrained(node: Node | undefined): boolean {
  return node?.spec?.availability === NodeSpecAvailability.DRAIN;
}

/** Whether a service or a node with these labels asks for moves. */
export function asksForMoves(labels: Labels | undefined): boolean {
  return readStored(labels, settings.volumesDrain) === 'move';
}

/** Whether the node is drained, and the service's volumes are to leave it with their data. */
export function drainMoves(node: Node | undefined, { spec }: Service): boolean {
  if (!isDrained(node)) return false;
  return asksForMoves(node?.spec?.annotations?.labels) || asksForMoves(spec?.annotations?.labels);
}

/** Whether the task may run on the drained node, because that still has its volumes. */
export function awaitsMove(task: Task, service: Service, node: Node | undefined): boolean {
  if (!drainMoves(node, service) || serviceModeOf(service.spec) !== 'replicated') return false;
  const names = namesOn(task, lastingSources(task), node);
  return names.some((name) => reportedVolume(node, name)?.nodeBound !== false);
}
