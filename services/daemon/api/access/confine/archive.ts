/** The archive knows services that the managers have forgotten, so it needs a filter of its own. */
import type { Archive, ArchivedTask } from '../../archive/types.ts';
import type { Scope } from './scope.ts';

export function confinedArchive(archive: Archive, scope: Scope): Partial<Archive> {
  const sees = ({ ServiceID, Stack, CreatedAt }: ArchivedTask): boolean => {
    const service = scope.view.service.get(ServiceID);
    return service === undefined
      ? scope.hadStack(Stack, Date.parse(CreatedAt))
      : scope.owns(service);
  };
  return {
    async *loggedTasks(...query) {
      for await (const task of archive.loggedTasks(...query)) if (sees(task)) yield task;
    },
    async *stats(...query) {
      for await (const sample of archive.stats(...query)) if (sees(sample.Task)) yield sample;
    },
  };
}
