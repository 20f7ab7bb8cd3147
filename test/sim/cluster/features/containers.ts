/** Containers of all features that crash, turn unhealthy or hang, and a runtime that lets them down. */
import { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import type { FakeContainerState } from '#machine/runtime/testing/fake-container';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Action, Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { type RuntimeTrouble, troubleOf } from '../host-runtime.ts';
import { failingCheck, hangingCheck, isSick } from '../support/containers.ts';
import { runningContainers } from '../support/services.ts';

const durationsMs = [500, 2_000, 5_000, 15_000];
/** Long enough for a health check to fail. */
const stuckMs = [8_000, 15_000];
const killedCode = 137;

function containerFault(
  cluster: SimCluster,
  kind: string,
  everyMs: number,
  hit: (container: FakeContainerState, random: Random) => void,
): Action {
  const hitIds = new Set<string>();
  const run = async (random: Random): Promise<void> => {
    const tasks = runningContainers(cluster).filter(
      ({ taskId }) => taskId !== '' && !hitIds.has(taskId),
    );
    if (tasks.length === 0) return;
    const { host, container, taskId } = pick(random, tasks);
    hitIds.add(taskId);
    const over = cluster.fault(kind, [host], 0, { detail: `, ${container.name}` });
    hit(host.runtime.container(container.id), random);
    await over;
  };
  return { everyMs, run };
}

/** Changes one part of a host's trouble for a while, unless another fault is doing that. */
function runtimeFault<Part extends keyof RuntimeTrouble>(
  cluster: SimCluster,
  kind: string,
  part: Part,
  begin: (random: Random, host: SimHost, over: Promise<void>) => RuntimeTrouble[Part],
): Action {
  const run = async (random: Random): Promise<void> => {
    const host = pick(random, cluster.hosts);
    const trouble = troubleOf(host.runtime);
    if (trouble[part] !== undefined) return;
    const over = Promise.withResolvers<void>();
    trouble[part] = begin(random, host, over.promise);
    await cluster.fault(kind, [host], pick(random, durationsMs));
    delete trouble[part];
    over.resolve();
  };
  return { everyMs: 12_000, run };
}

function hang(container: FakeContainerState): void {
  container.program = { ...container.program, exec: hangingCheck, ignoresStopSignal: true };
}

/** A container hangs in the kernel, as on a dead NFS server, and its host cannot stop containers. */
async function getStuck(cluster: SimCluster, random: Random): Promise<void> {
  const tasks = runningContainers(cluster).filter(
    ({ host, taskId }) => taskId !== '' && troubleOf(host.runtime).stopError === undefined,
  );
  if (tasks.length === 0) return;
  const checked = tasks.filter(({ container }) => container.request.healthcheck !== undefined);
  const { host, container } = pick(random, checked.length > 0 ? checked : tasks);
  const trouble = troubleOf(host.runtime);
  hang(host.runtime.container(container.id));
  trouble.stopError = new ShoalError('deadline_exceeded', 'the container did not stop in time');
  const detail = `, ${container.name}`;
  await cluster.fault('stuck container', [host], pick(random, stuckMs), { detail });
  delete trouble.stopError;
}

function start(cluster: SimCluster): Behaviour {
  const programFaults = {
    crash: containerFault(cluster, 'crash', 6_000, (container, random) => {
      const isOom = random.integer(4) === 0;
      container.end(isOom ? killedCode : 1, isOom);
    }),
    unhealthy: containerFault(cluster, 'unhealthy', 8_000, (container) => {
      container.program = { ...container.program, exec: failingCheck };
    }),
    hang: containerFault(cluster, 'hang', 8_000, hang),
  };
  const runtimeFaults = {
    'stuck container': { everyMs: 15_000, run: (random: Random) => getStuck(cluster, random) },
    'failing pulls': runtimeFault(cluster, 'failing pulls', 'pullError', (random) => {
      const code = pick(random, ['unavailable', 'resource_exhausted', 'not_found'] as const);
      return new ShoalError(code, 'the registry fails');
    }),
    'slow pulls': runtimeFault(cluster, 'slow pulls', 'pullMs', (random) =>
      pick(random, [2_000, 10_000]),
    ),
    'failing runtime': runtimeFault(cluster, 'failing runtime', 'failingShare', (random) =>
      pick(random, [0.1, 0.5]),
    ),
    'slow runtime': runtimeFault(cluster, 'slow runtime', 'callMs', (random) =>
      pick(random, [500, 4_000]),
    ),
    'containerd restart': runtimeFault(cluster, 'containerd restart', 'back', (_, host, over) =>
      over.then(() => host.runtime.reconnect()),
    ),
  };
  cluster.on('container', (host, { kind }) => {
    const isAway = troubleOf(host.runtime).back !== undefined;
    if (kind === 'exit' && isAway) cluster.count('exits without an event');
  });
  return {
    faults: { ...programFaults, ...runtimeFaults },
    unsettled: () => {
      const sick = runningContainers(cluster).find((it) => isSick(it.host, it.container.id));
      return sick && `the unhealthy container ${sick.container.name} runs on ${sick.host.name}`;
    },
  };
}

export const feature: Feature = {
  mustBeSeen: [
    ...['crash', 'unhealthy', 'hang', 'failing pulls', 'slow pulls'].map((it) => `fault: ${it}`),
    ...['failing runtime', 'slow runtime', 'containerd restart'].map((it) => `fault: ${it}`),
    'fault: stuck container',
    'exits without an event',
  ],
  start,
};
