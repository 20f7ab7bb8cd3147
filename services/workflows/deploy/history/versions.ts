/** Names the versions that the tasks of a stack run. */
import type { TaskJson } from '#services/shared/api-types/cluster';
import type { Api } from '#services/shared/client/api';
import { versionText } from '#services/shared/service-spec/version-text';
import { stackFilter } from '../stack/objects.ts';
import { isJob } from '../wait/convergence.ts';
import { type Past, readRecords } from './past.ts';

/** By task id. Tasks that stem from no deployment are left out. */
export async function readVersions(client: Api, stack: string): Promise<Map<string, string>> {
  const { Deployments = [], Tasks = {} } =
    (await readRecords(client, stack, { tasks: true })) ?? {};
  const commits = new Map(Deployments.map((one) => [one.Number, one.Commit]));
  return new Map(
    Object.entries(Tasks).map(([id, number]) => [id, versionText(number, commits.get(number))]),
  );
}

/** A line for each service. A job has the version that it has run last, or will run next. */
export async function versionLines(
  client: Api,
  stack: string,
  { services, records = [] }: Past,
): Promise<string[]> {
  const versions = await readVersions(client, stack);
  const tasks = await client.list<TaskJson>('/tasks', [stackFilter(stack)]);
  const running = Map.groupBy(
    tasks.filter(
      ({ Status, DesiredState }) => Status.State === 'running' && DesiredState === 'running',
    ),
    ({ ServiceID }) => ServiceID,
  );
  return services.map(({ name, service, revisions }) => {
    const mark = revisions.findLast(({ Deployment }) => Deployment)?.Deployment;
    if (isJob(service) && mark !== undefined) {
      const commit = records.find((one) => one.Number === mark.Number)?.Commit;
      return `${name}: the job of deployment ${versionText(mark.Restored ?? mark.Number, commit)}`;
    }
    const groups = Map.groupBy(running.get(service.ID) ?? [], ({ ID }) => versions.get(ID));
    const counts = [...groups].map(([version, { length }]) => {
      const origin = version === undefined ? 'another update' : `deployment ${version}`;
      return `${length} ${length === 1 ? 'task' : 'tasks'} of ${origin}`;
    });
    return `${name}: ${counts.join(', ') || 'no running task'}`;
  });
}
