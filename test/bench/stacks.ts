/** `npm run bench -- stacks`: deploys a stack with the docker client, beside Docker Swarm. */
import type { TaskJson } from '#services/shared/api-types/cluster';
import { mustRun } from '../e2e/support/command.ts';
import { ratioAtMost } from '../measure/goal.ts';
import type { BenchOptions } from '../measure/options.ts';
import type { Metric } from '../measure/report.ts';
import { imageOld, obedient } from './cluster/images.ts';
import type { HttpClient } from './http.ts';
import { type Measurement, type Setting, secondsSince, stepMs } from './skeleton/measurement.ts';
import { runRounds } from './skeleton/rounds.ts';
import { until } from './until.ts';

const stack = 'bench';
const services = 50;
/** Polling all tasks more often would slow the cluster down. */
const pollMs = 50;

const metrics: readonly Metric[] = [
  {
    id: 'deploy',
    what: `deploy → running, ${services} services`,
    unit: 's',
    goal: ratioAtMost(0.45),
  },
  { id: 'redeploy', what: '  the same file again', unit: 's', goal: ratioAtMost(1) },
];

/** One network, config and secret for all services, each with one replica. JSON is YAML. */
function composeFile(): string {
  const service = {
    image: imageOld,
    entrypoint: obedient,
    configs: ['settings'],
    secrets: ['password'],
    stop_grace_period: '1s',
  };
  const names = Array.from({ length: services }, (_, index) => `service${index}`);
  return JSON.stringify({
    version: '3.9',
    services: Object.fromEntries(names.map((name) => [name, service])),
    configs: { settings: { file: '/etc/hostname' } },
    secrets: { password: { file: '/etc/hostname' } },
  });
}

async function docker({ cluster, leader }: Setting, args: readonly string[], input = '') {
  const env = { DOCKER_HOST: `unix://${cluster.socket(leader)}` };
  await mustRun('docker', ['stack', ...args], { env, input, timeoutMs: stepMs });
}

async function awaitRunning(client: HttpClient): Promise<void> {
  const label = `com.docker.stack.namespace=${stack}`;
  const filters = JSON.stringify({ label: [label], 'desired-state': ['running'] });
  const waiting = { what: 'all services run', deadlineMs: stepMs, periodMs: pollMs };
  await until(waiting, async () => {
    const path = `/tasks?filters=${encodeURIComponent(filters)}`;
    const tasks = await client.must<readonly TaskJson[]>('GET', path);
    const running = tasks.filter(({ Status }) => Status.State === 'running');
    return running.length === services && tasks.length === services ? true : undefined;
  });
}

async function secondsToDeploy(setting: Setting): Promise<number> {
  const args = ['deploy', '--detach=true', '--resolve-image', 'never', '-c', '-', stack];
  const began = performance.now();
  await docker(setting, args, composeFile());
  await awaitRunning(setting.client);
  return secondsSince(began);
}

const deployment: Measurement = {
  name: 'stack',
  async run(setting) {
    // The previous round left its network, config and secret.
    await docker(setting, ['rm', stack]);
    return { deploy: await secondsToDeploy(setting), redeploy: await secondsToDeploy(setting) };
  },
};

export function runStacks(options: BenchOptions): Promise<boolean> {
  return runRounds({ measurements: [deployment], metrics }, options);
}
