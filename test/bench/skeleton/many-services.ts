/** Measures what 1,000 services cost an idle cluster, and how long `shoal status` takes with them. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sum } from '#lib/collections';
import { mapInBatches } from '#lib/slices';
import { median } from '../../measure/summary.ts';
import { checkout } from '../checkout.ts';
import { createService } from '../cluster/swarm-api.ts';
import { pause } from '../until.ts';
import { idleCalmMs, idleCpu } from './idle.ts';
import {
  type Measurement,
  type Setting,
  secondsSince,
  stepMs,
  type Values,
} from './measurement.ts';
import { timeToRun } from './replicas.ts';

const services = 1_000;
/** The other services have no replica: the cost of 1,000 containers would hide the manager's. */
const replicas = 10;
const statusRuns = 11;
const msPerTick = 10;

async function createAll(setting: Setting): Promise<void> {
  const names = Array.from({ length: services - 1 }, (_, at) => `many-${at}`);
  await mapInBatches(names, (name) => createService(setting.client, { name, replicas: 0 }));
  await timeToRun(setting, { name: 'many', replicas });
}

/** The processor time of this process's children that have ended: `cutime` and `cstime`. */
function childrenCpuMs(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)?.split(' ') ?? [];
  return (Number(fields[13]) + Number(fields[14])) * msPerTick;
}

/** From the start of the launcher to its exit. Other load changes the processor time far less. */
function timeStatus({ cluster, leader }: Setting): Values {
  const launcher = join(checkout.root, 'infra', 'commands', 'shoal');
  const follower = cluster.managers.find((host) => host !== leader) ?? leader;
  const args = ['-H', `unix://${cluster.socket(follower)}`, 'status'];
  const cpuMs = (): number =>
    childrenCpuMs() + sum(cluster.managers.map((host) => cluster.systemCpuMs(host)));
  const beforeMs = cpuMs();
  const seconds = Array.from({ length: statusRuns }, () => {
    const began = performance.now();
    const result = spawnSync(launcher, args, { encoding: 'utf8', timeout: stepMs });
    if (result.status === 0 && result.stdout.includes(`${services} services`)) {
      return secondsSince(began);
    }
    throw new Error(`shoal status failed: ${result.error ?? `${result.stdout}${result.stderr}`}`);
  });
  return { status1000: median(seconds), statusCpu: (cpuMs() - beforeMs) / statusRuns };
}

export const idleWithServices: Measurement = {
  name: 'idle with services',
  prepare: createAll,
  run: async (setting) => ({ cpuIdleServices: (await idleCpu(setting)).node }),
};

export const status: Measurement = {
  name: 'status',
  once: 'all',
  async run(setting) {
    // Docker Swarm has no status.
    if ((await setting.client.request('GET', '/shoal/v1/status')).status === 404) return {};
    await createAll(setting);
    await pause(idleCalmMs);
    return timeStatus(setting);
  },
};
