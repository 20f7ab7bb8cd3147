/**
 * Judges a change by Docker's API alone, if the daemon does not check its anonymous volumes. No
 * consent can be stored then, so only a service that is known to have such a volume causes a question.
 */

import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { normalImageName } from '#model/updates/lists';
import { normalPath } from '#model/volumes/normal-path';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, filtersParameter, unlessDenied } from '#services/shared/client/api';
import { isSameService } from '#services/shared/service-spec/compare';
import { isJob } from '../wait/convergence.ts';
import { replicasOf } from './mounts.ts';
import type { Finding, ServiceChange } from './types.ts';

/** Without a dry run, `after` lacks digests and ids. Fields that have them must not count as changes. */
function endsTasks(before: ServiceSpecJson, after: ServiceSpecJson | undefined): boolean {
  if (after === undefined || (replicasOf(after) ?? 0) < (replicasOf(before) ?? 0)) return true;
  const [old, { ContainerSpec: wanted, ForceUpdate = 0 }] = [
    before.TaskTemplate,
    after.TaskTemplate,
  ];
  const { Image, Secrets, Configs } = old.ContainerSpec;
  const isSameTag =
    !wanted.Image.includes('@') &&
    normalImageName(wanted.Image) === normalImageName(Image.replace(/@.*/, ''));
  const ContainerSpec = { ...wanted, Secrets, Configs, ...(isSameTag && { Image }) };
  const TaskTemplate = { ...old, ContainerSpec } as ServiceSpecJson['TaskTemplate'];
  return (
    ForceUpdate > (old.ForceUpdate ?? 0) || !isSameService(before, { ...before, TaskTemplate })
  );
}

/** Undefined if the tasks cannot be read. A Docker Engine does not name the volumes of an image. */
async function anonymousPathsOf(client: Api, { ID }: ServiceJson): Promise<string[] | undefined> {
  const filters = filtersParameter([`service=${ID}`, 'desired-state=running']);
  const tasks = await unlessDenied(client.get<TaskJson[]>('/tasks', { filters }));
  return tasks?.flatMap(({ Spec, Status }) => [
    ...(Status.ContainerStatus?.AnonymousVolumes ?? []),
    ...(Spec.ContainerSpec?.Mounts ?? []).flatMap(({ Type, Source, ReadOnly, Target = '' }) =>
      Type === 'volume' && !Source && !ReadOnly ? Target : [],
    ),
  ]);
}

export async function uncheckedFindings(
  client: Api,
  { before, after }: ServiceChange,
): Promise<Finding[]> {
  if (before === undefined || isJob(before) || !endsTasks(before.Spec, after)) return [];
  const { Name, Labels } = after ?? before.Spec;
  if (readStored(Labels, settings.volumesDisposable) === 'true') return [];
  const paths = await anonymousPathsOf(client, before);
  const finding = { Kind: 'files-unchecked', Name } as const;
  const doubt = `the daemon does not tell whether service ${Name} has written files to`;
  const way = 'If shoald is behind a proxy, let that pass /shoal/v1/anonymous-volumes';
  if (paths === undefined)
    return [{ ...finding, Harm: 'none', Text: `${doubt} anonymous volumes`, Remedy: way }];
  const caches = readStored(Labels, settings.volumesShared).map(normalPath);
  return [...new Set(paths.map(normalPath))]
    .filter((path) => !caches.includes(path))
    .map((path) => ({
      ...{ ...finding, Harm: 'unknown', Detail: path },
      Text: `${doubt} the anonymous volume at ${path}, which this change may discard`,
      Remedy: `${way}. Or mount a named volume there; for a cache, add the service label ${settings.volumesShared.name}=${path}`,
    }));
}
