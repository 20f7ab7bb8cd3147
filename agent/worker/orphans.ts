/** Removes the containers and files that belong to no task of this node. */
import { explain } from '#lib/errors';
import type { AgentDeps } from '../types.ts';
import type { Worker } from './worker.ts';

export async function removeOrphans(
  worker: Worker | undefined,
  { machine, log }: Pick<AgentDeps, 'machine' | 'log'>,
): Promise<void> {
  await worker?.removeOrphans();
  if (worker?.knowsOrphans !== true) return;
  const { taskFiles, standalone } = machine;
  const known = new Set(worker.tasks().map(({ containerId }) => containerId));
  const isNeeded = (id: string): boolean =>
    known.has(id) ||
    standalone.has(id) ||
    worker.tasks().some(({ containerId }) => containerId === id);
  await taskFiles.removeStrays(isNeeded).catch((error: unknown) => {
    log.warn('the files of a former task were not removed', { err: explain(error) });
  });
}
