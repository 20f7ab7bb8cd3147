/**
 * The services of the benchmark. A stack has an overlay network and five services of 20 replicas.
 * In every fourth stack one service publishes a port, so its tasks concern all nodes.
 */
import type { ServiceJson } from '#services/api-types/cluster';
import type { HttpClient } from '../http.ts';
import { until } from '../until.ts';

const names = ['web', 'api', 'queue', 'cache', 'search'];
const replicas = 20;
export const tasksPerStack = names.length * replicas;
const updatedStacks = 5;
export const updatedTasks = updatedStacks * tasksPerStack;
const waiting = { deadlineMs: 300_000, periodMs: 1_000 };

function specOf(stack: number, name: string, version: number): object {
  const Labels = { 'com.docker.stack.namespace': `stack${stack}` };
  const isPublished = name === 'web' && stack % 4 === 0;
  return {
    Name: `stack${stack}_${name}`,
    Labels,
    Mode: { Replicated: { Replicas: replicas } },
    TaskTemplate: {
      ContainerSpec: {
        Image: `${name}:${version}@sha256:${String(version).repeat(64)}`,
        Env: ['LOG_LEVEL=info', `QUEUE=stack${stack}_queue:5672`],
        Labels,
      },
      Resources: { Reservations: { NanoCPUs: 1e8, MemoryBytes: 2 ** 28 } },
      Networks: [{ Target: `stack${stack}_default`, Aliases: [name] }],
    },
    UpdateConfig: { Parallelism: 2, Monitor: 1e9 },
    EndpointSpec: { Ports: isPublished ? [{ TargetPort: 80, PublishedPort: 8000 + stack }] : [] },
  };
}

export async function deploy(api: HttpClient, stacks: number): Promise<void> {
  for (let stack = 0; stack < stacks; stack++) {
    await api.must('POST', '/networks/create', {
      Name: `stack${stack}_default`,
      Driver: 'overlay',
    });
    for (const name of names) await api.must('POST', '/services/create', specOf(stack, name, 1));
  }
  await until({ ...waiting, what: 'all tasks run' }, async () => {
    const services = await api.must<ServiceJson[]>('GET', '/services?status=1');
    return (
      services.every(({ ServiceStatus }) => ServiceStatus?.RunningTasks === replicas) || undefined
    );
  });
}

/** Updates all services of the first stacks together, 50 tasks at a time. */
export async function updateStacks(api: HttpClient): Promise<void> {
  const paths: string[] = [];
  for (let stack = 0; stack < updatedStacks; stack++) {
    for (const name of names) {
      const path = `/services/stack${stack}_${name}`;
      const { Version } = await api.must<ServiceJson>('GET', path);
      await api.must('POST', `${path}/update?version=${Version.Index}`, specOf(stack, name, 2));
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
