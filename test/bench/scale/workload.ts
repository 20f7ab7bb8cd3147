/**
 * The services of the benchmark. A stack has five services of 20 replicas. The first half of the
 * stacks share one overlay network, and each of the others has its own. In every fourth stack one
 * service publishes a port, so its tasks concern all nodes.
 */
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { HttpClient } from '../http.ts';
import { until } from '../until.ts';

const names = ['web', 'api', 'queue', 'cache', 'search'];
const replicas = 20;
export const tasksPerStack = names.length * replicas;
const updatedStacks = 5;
export const updatedTasks = updatedStacks * tasksPerStack;
const waiting = { deadlineMs: 300_000, periodMs: 1_000 };

const sharedNetwork = { Name: 'shared', IPAM: { Config: [{ Subnet: '10.64.0.0/18' }] } };

function specOf(stack: number, name: string, version: number, network: string): object {
  const Labels = { 'com.docker.stack.namespace': `stack${stack}` };
  const isPublished = name === 'web' && stack % 4 === 0;
  return {
    Name: `stack${stack}_${name}`,
    Labels,
    Mode: { Replicated: { Replicas: replicas } },
    TaskTemplate: {
      ContainerSpec: {
        Image: `${name}:${version}@sha256:${String(version).padStart(64, '0')}`,
        Env: ['LOG_LEVEL=info', `QUEUE=stack${stack}_queue:5672`],
        Labels,
      },
      Resources: { Reservations: { NanoCPUs: 1e8, MemoryBytes: 2 ** 28 } },
      Networks: [{ Target: network, Aliases: [`${name}${stack}`] }],
    },
    UpdateConfig: { Parallelism: 2, Monitor: 1e9 },
    EndpointSpec: { Ports: isPublished ? [{ TargetPort: 80, PublishedPort: 8000 + stack }] : [] },
  };
}

export async function deploy(api: HttpClient, stacks: number): Promise<void> {
  const create = (network: object): Promise<unknown> =>
    api.must('POST', '/networks/create', { ...network, Driver: 'overlay' });
  await create(sharedNetwork);
  for (let stack = 0; stack < stacks; stack++) {
    const isShared = stack < stacks / 2;
    const network = isShared ? sharedNetwork.Name : `stack${stack}_default`;
    if (!isShared) await create({ Name: network });
    for (const name of names) {
      await api.must('POST', '/services/create', specOf(stack, name, 1, network));
    }
  }
  await until({ ...waiting, what: 'all tasks run' }, async () => {
    const services = await api.must<ServiceJson[]>('GET', '/services?status=1');
    return (
      services.every(({ ServiceStatus }) => ServiceStatus?.RunningTasks === replicas) || undefined
    );
  });
}

/** Removes all that `deploy` has created. */
export async function removeAll(api: HttpClient): Promise<void> {
  for (const { ID } of await api.must<ServiceJson[]>('GET', '/services')) {
    await api.must('DELETE', `/services/${ID}`);
  }
  await until({ ...waiting, what: 'all tasks are gone' }, async () => {
    return (await api.must<unknown[]>('GET', '/tasks')).length === 0 || undefined;
  });
  await api.must('POST', '/networks/prune');
}

/** Updates all services of the first stacks, which are in the shared network, 50 tasks at a time. */
export async function updateStacks(api: HttpClient, version: number): Promise<void> {
  const paths: string[] = [];
  for (let stack = 0; stack < updatedStacks; stack++) {
    for (const name of names) {
      const path = `/services/stack${stack}_${name}`;
      const { Version } = await api.must<ServiceJson>('GET', path);
      const spec = specOf(stack, name, version, sharedNetwork.Name);
      await api.must('POST', `${path}/update?version=${Version.Index}`, spec);
      paths.push(path);
    }
  }
  for (const path of paths) {
    await until({ ...waiting, what: `the update of ${path} is complete` }, async () => {
      const { UpdateStatus } = await api.must<ServiceJson>('GET', path);
      return UpdateStatus?.State === 'completed' || undefined;
    });
  }
}
