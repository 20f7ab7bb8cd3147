/** Finds the folders of a node in which a service keeps data. Pure. */
import { settings } from '#model/settings/table';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { knownMounts } from '#services/workflows/deploy/plan/mounts';
import { isGlobal } from '#services/workflows/deploy/wait/convergence';

export function dataFolders(service: ServiceJson, tasks: readonly TaskJson[] = []): string[] {
  return (isGlobal(service) ? [] : knownMounts({ tasks }, service.Spec))
    .filter(({ kind, isLocal, isExempt }) => kind === 'folder' && isLocal && !isExempt)
    .map(({ source }) => source);
}

export function mayLeaveData({ Spec: { Labels, TaskTemplate } }: ServiceJson): boolean {
  const away = settings.volumesAway.name;
  return (TaskTemplate?.ContainerSpec?.Labels?.[away] ?? Labels?.[away]) === 'move';
}
