/** Measures time and CPU to start the replicas of a service, and the time to remove them. */

import type { TaskJson } from '#services/shared/api-types/cluster';
import { median } from '../../measure/summary.ts';
import {
  containersOf,
  createService,
  type ServiceInit,
  wantedTasks,
} from '../cluster/swarm-api.ts';
import type { HttpClient } from '../http.ts';
import { pause, until, type Waiting } from '../until.ts';
import { BareRuntime } from './bare-runtime.ts';
import { type Measurement, type Setting, secondsSince, stepMs } from './measurement.ts';

/** Polling many tasks is expensive and would slow the cluster down, so it happens less often. */
const pollOneMs = 10;
const pollManyMs = 100;
const pollSomeMs = 25;
const someReplicas = 20;
const bareSingles = 3;
/** containerd collects the garbage of a removal a little later. */
export const cleanupMs = 500;

function pollMs(replicas: number): number {
  if (replicas === 1) return pollOneMs;
  return replicas <= someReplicas ? pollSomeMs : pollManyMs;
}

/** Waits until exactly `replicas` tasks are desired, and all of them run and satisfy `counts`. */
export function awaitRunning(
  client: HttpClient,
  { name, replicas }: Pick<ServiceInit, 'name' | 'replicas'>,
  counts: (task: TaskJson) => boolean = () => true,
  patience: Partial<Waiting> = {},
): Promise<true> {
  const waiting = { what: `${replicas} running tasks of ${name}`, deadlineMs: stepMs };
  return until({ ...waiting, periodMs: pollMs(replicas), ...patience }, async () => {
    const tasks = await wantedTasks(client, name);
    const running = tasks.filter((task) => task.Status.State === 'running' && counts(task));
    return running.length === replicas && tasks.length === replicas ? true : undefined;
  });
}

export async function timeToRun(
  { client }: Setting,
  init: ServiceInit,
  patience: Partial<Waiting> = {},
): Promise<number> {
  const began = performance.now();
  await createService(client, init);
  await awaitRunning(client, init, undefined, patience);
  return secondsSince(began);
}

export async function timeToRemove(
  { client, cluster }: Setting,
  init: ServiceInit,
): Promise<number> {
  const began = performance.now();
  await client.must('DELETE', `/services/${init.name}`);
  const waiting = { what: `the containers of ${init.name} gone`, deadlineMs: stepMs };
  await until({ ...waiting, periodMs: pollMs(init.replicas) }, async () =>
    (await containersOf(cluster, init.name)) === 0 ? true : undefined,
  );
  return secondsSince(began);
}

export const tenReplicas: Measurement = {
  name: '10 replicas',
  run: async (setting) => ({ run10: await timeToRun(setting, { name: 'ten', replicas: 10 }) }),
};

export const hundredReplicas: Measurement = {
  name: '100 replicas',
  async run(setting) {
    const { cluster } = setting;
    const init = { name: 'hundred', replicas: 100 };
    const cpuBefore = await cluster.cpuMs();
    const run100 = await timeToRun(setting, init);
    const cpu100 = ((await cluster.cpuMs()) - cpuBefore) / init.replicas;
    const remove100 = await timeToRemove(setting, init);
    return { run100, cpu100, remove100 };
  },
};

export const oneNode: Measurement = {
  name: 'one node',
  once: 'peers',
  async run(setting) {
    const [on = ''] = setting.cluster.workers;
    const init = { name: 'packed', replicas: 50, on };
    const rate = init.replicas / (await timeToRun(setting, init));
    if (!setting.cluster.isShoal) return { oneNode: rate };
    const runtime = await BareRuntime.open(await setting.cluster.containerdSocket(on));
    try {
      await timeToRemove(setting, init);
      const many = await measureBare(setting, runtime, init.replicas);
      const singles: number[] = [];
      while (singles.length < bareSingles)
        singles.push((await measureBare(setting, runtime, 1)).startSeconds);
      const bareRate = init.replicas / many.startSeconds;
      return {
        oneNode: rate,
        bareRate,
        ofBare: rate / bareRate,
        bareCpu: many.cpuMs / init.replicas,
        bareRemovals: init.replicas / many.removeSeconds,
        bareRun1: median(singles),
      };
    } finally {
      runtime.close();
    }
  },
};

async function measureBare({ cluster }: Setting, runtime: BareRuntime, count: number) {
  await pause(cleanupMs);
  const cpuBefore = await cluster.cpuMs();
  const began = performance.now();
  await runtime.start(count);
  const startSeconds = secondsSince(began);
  const cpuMs = (await cluster.cpuMs()) - cpuBefore;
  await runtime.removeAll();
  return { startSeconds, cpuMs, removeSeconds: secondsSince(began) - startSeconds };
}
