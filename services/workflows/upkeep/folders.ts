/** Names the services that wait for a node because they keep data in its folders. Pure. */
import { printable } from '#lib/text/printable';
import { versionSupports } from '#model/levels/table';
import { isDockerVersion } from '#model/node/engine-version';
import { settings } from '#model/settings/table';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { versionOf } from '#services/shared/service-spec/engine-version';
import { isTogether, knownMounts, nodesFor } from '#services/workflows/deploy/plan/mounts';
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

/** Empty unless the upgrade brings the first version in which replicas wait for their folders. */
export function upgradeNotes(
  nodes: readonly NodeJson[],
  services: readonly ServiceJson[],
  version: string,
): string[] {
  const waits = (one: string): boolean => versionSupports(one, 'folderWaits');
  const isNew = nodes.map(versionOf).some((one) => !isDockerVersion(one) && !waits(one));
  if (!isNew || !waits(version)) return [];
  const lines = services
    .filter((service) => !mayLeaveData(service) && !isTogether(service.Spec))
    .filter(({ Spec }) => nodesFor({ nodes }, Spec).length > 1)
    .flatMap((service) => {
      const folders = dataFolders(service);
      return folders.length === 0 ? [] : printable(`${service.Spec.Name}: ${folders.join(', ')}`);
    });
  if (lines.length === 0) return [];
  return [
    'After the upgrade, the replicas of these services wait for the node that has their folders:',
    ...lines.sort().map((line) => `  ${line}`),
    'A folder on a shared file system is exempt once its node is upgraded. For another one without ' +
      `data, add its target to the label ${settings.volumesShared.name}.`,
  ];
}
