/** Measures logs: processor time to write them, and processor time and throughput to read them. */
import { request } from 'node:http';
import type { Cluster } from '../cluster/cluster.ts';
import { hostsOf } from '../cluster/cluster.ts';
import { createService, wantedTasks } from '../cluster/swarm-api.ts';
import { HttpClient } from '../http.ts';
import type { Measurement } from '../skeleton/measurement.ts';
import { awaitRunning } from '../skeleton/replicas.ts';
import { pause, until } from '../until.ts';
import { makeAccessLines } from './access-lines.ts';
import { withContainer } from './container.ts';

const lineBytes = 100;
/** Less than what each engine keeps of a log. */
const lines = 200_000;
const taskBytes = 50_000_000;
const replicas = 5;
const readMs = 120_000;
/** More than enough for a container to print everything, and for its engine to store it. */
const writeMs = 5_000;

/** Prints the lines on SIGUSR1, so that nothing else costs time while they are stored. */
function printer(count: number): readonly string[] {
  const print = `yes ${'x'.repeat(lineBytes - 1)} | head -n ${count}`;
  return ['sh', '-c', `trap '${print}' USR1; while :; do sleep 0.2; done`];
}

function megabytes(count: number): number {
  return (count * lineBytes) / 1e6;
}

/** Returns the number of bytes in the answer, with their frames. */
function download(socketPath: string, path: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(readMs);
    const call = request({ socketPath, path: `/v1.41${path}`, signal }, (answer) => {
      let bytes = 0;
      answer.on('data', (data: Buffer) => {
        bytes += data.length;
      });
      answer.on('error', reject);
      answer.on('end', () => resolve(bytes));
    });
    call.on('error', reject);
    call.end();
  });
}

interface Reading {
  readonly perSecond: number;
  readonly cpuPerMb: number;
}

/** Reads a log of `count` lines. Processor time counts on all hosts. */
async function read(
  cluster: Cluster,
  socket: string,
  path: string,
  count: number,
): Promise<Reading> {
  const usedBefore = systemMs(cluster);
  const began = performance.now();
  const bytes = await download(socket, path);
  const seconds = (performance.now() - began) / 1000;
  const used = systemMs(cluster) - usedBefore;
  if (bytes < count * lineBytes) throw new Error(`only ${bytes} bytes of ${path}`);
  return { perSecond: megabytes(count) / seconds, cpuPerMb: used / megabytes(count) };
}

export function systemMs(cluster: Cluster): number {
  return hostsOf(cluster).reduce((sum, host) => sum + cluster.systemCpuMs(host), 0);
}

async function usedIn(cluster: Cluster, host: string, ms: number): Promise<number> {
  const before = cluster.systemCpuMs(host);
  await pause(ms);
  return cluster.systemCpuMs(host) - before;
}

export const containerLogs: Measurement = {
  name: 'container logs',
  async run({ cluster }) {
    const [host = ''] = cluster.workers;
    const socket = cluster.socket(host);
    const client = new HttpClient(socket);
    return withContainer(client, printer(lines), async (id) => {
      await pause(1_000);
      const idle = await usedIn(cluster, host, writeMs);
      await client.must('POST', `/containers/${id}/kill?signal=USR1`);
      const logWritten = ((await usedIn(cluster, host, writeMs)) - idle) / megabytes(lines);
      const path = `/containers/${id}/logs?stdout=1&stderr=1`;
      const { perSecond, cpuPerMb } = await read(cluster, socket, path, lines);
      return { logWritten, logRead: perSecond, logReadCpu: cpuPerMb };
    });
  },
};

/** A task's log is compressed, which that of `docker run` is not. */
export const taskLogs: Measurement = {
  name: 'task logs',
  async run({ cluster, client, leader }) {
    const [host = ''] = cluster.workers;
    const print = `for i in 1 2 3 4 5; do cat /lines; sleep 0.5; done`;
    const script = `${makeAccessLines(taskBytes / 5)}; trap '${print}' USR1; echo ready`;
    const command = ['sh', '-c', `${script}; while :; do sleep 0.2; done`];
    const init = { name: 'writer', replicas: 1, command, on: host };
    await createService(client, init);
    await awaitRunning(client, init);
    const path = `/services/${init.name}/logs?stdout=1`;
    await until({ what: 'the task has its lines', deadlineMs: readMs, periodMs: 500 }, async () => {
      return (await download(cluster.socket(leader), path)) > 0 || undefined;
    });
    const [task] = await wantedTasks(client, init.name);
    const kill = `/containers/${task?.Status.ContainerStatus?.ContainerID}/kill?signal=USR1`;
    const idle = await usedIn(cluster, host, 2 * writeMs);
    const using = usedIn(cluster, host, 2 * writeMs);
    await new HttpClient(cluster.socket(host)).must('POST', kill);
    return { taskLogWritten: ((await using) - idle) / (taskBytes / 1e6) };
  },
};

export const serviceLogs: Measurement = {
  name: 'service logs',
  async run({ cluster, client, leader }) {
    const each = lines / replicas;
    const print = `yes ${'x'.repeat(lineBytes - 1)} | head -n ${each}; sleep 1000000`;
    const init = { name: 'printers', replicas, command: ['sh', '-c', print] };
    await createService(client, init);
    await awaitRunning(client, init);
    await pause(writeMs);
    const path = `/services/${init.name}/logs?stdout=1&stderr=1&details=1`;
    const { perSecond, cpuPerMb } = await read(cluster, cluster.socket(leader), path, lines);
    return { serviceLogRead: perSecond, serviceLogReadCpu: cpuPerMb };
  },
};
