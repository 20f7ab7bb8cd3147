/** Asks what the loss of a node of a random swarm would cost, cuts its power, and counts containers. */
import type { Random } from '#lib/random';
import { primaryIdOf } from '#model/probes/primary';
import { openOperations } from '#model/volumes/operations';
import {
  EndpointSpec,
  type LossEffect,
  LossEffectOutcome,
  Mount,
  MountType,
  Placement,
  PortConfig,
  PortConfigPublishMode,
  ReplicatedJob,
  ResourceRequirements,
  Resources,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type TaskSpec,
} from '#proto/gen/swarm';
import type { SimCluster } from '../cluster/cluster.ts';
import { formSwarm } from '../cluster/form.ts';
import {
  findService,
  runningContainers,
  type SpecOptions,
  serviceNameOf,
  taskIdOf,
} from '../cluster/support/services.ts';
import { pick } from '../world/world.ts';
import {
  ask,
  createService,
  createTarget,
  eachMinute,
  minuteMs,
  recoverAfterMs,
  recoverLabels,
  until,
  volume,
} from './steps.ts';

const { CONTINUES, PAUSES, STOPS } = LossEffectOutcome;
const words = ['continues', 'pauses', 'stops', 'unknown'];
/** For an election, the leader's patience with the node, and the start of a task. */
const settleMs = 30_000;

/** Two such tasks fit on a host. */
const resources = ResourceRequirements.create({
  reservations: Resources.create({ memoryBytes: 3 * 2 ** 30 }),
});
const hostPort = PortConfig.create({
  targetPort: 80,
  publishedPort: 8080,
  publishMode: PortConfigPublishMode.HOST,
});
const never = RestartPolicy.create({ condition: RestartPolicyRestartCondition.NONE });
const job = {
  image: 'job:1',
  labels: { 'shoal.schedule': '* * * * *' },
  service: { replicatedJob: ReplicatedJob.create({ maxConcurrent: 1, totalCompletions: 1 }) },
};

/** By the name of the service. */
const kinds: Readonly<Record<string, Partial<SpecOptions>>> = {
  plain: {},
  global: { replicas: 'global' },
  once: { task: { restart: never } },
  large: { task: { resources } },
  rival: { task: { resources } },
  port: { service: { endpoint: EndpointSpec.create({ ports: [hostPort] }) } },
  slots: { container: { mounts: [volume('slots-{{.Task.Slot}}')] } },
  cache: { labels: { 'shoal.volumes.away': 'move' }, container: { mounts: [volume('cache')] } },
  together: {
    labels: { 'shoal.volumes.together': 'true' },
    container: { mounts: [volume('all')] },
  },
  folder: {
    container: {
      mounts: [Mount.create({ type: MountType.BIND, source: '/srv/data', target: '/data' })],
    },
  },
  recovered: {
    labels: recoverLabels,
    container: { mounts: [volume('saved-{{.Task.Slot}}', eachMinute)] },
  },
  elected: { image: 'elected:1', container: { labels: { 'shoal.primary-http': ':80/primary' } } },
  job,
  'job-with-data': { ...job, container: { mounts: [volume('reports')] } },
};

function randomPlacement(
  { hosts }: SimCluster,
  random: Random,
  name: string,
): TaskSpec['placement'] {
  // With constraints, the room that is left for a rival would depend on how ties are broken.
  if (name === 'rival' || name === 'large') return undefined;
  const host = pick(random, hosts).name;
  const constraints = pick(random, [
    [],
    [],
    [`node.hostname!=${host}`],
    [`node.hostname==${host}`],
  ]);
  const maxReplicas = ['global', 'together'].includes(name) ? 0 : pick(random, [0, 0, 1]);
  return Placement.create({ constraints, maxReplicas });
}

/** The task that has run longest is the primary. */
function publishElected(cluster: SimCluster): void {
  const started: string[] = [];
  cluster.publish('elected', (request) => {
    started.push(taskIdOf(request));
    const answer = (): string => {
      const running = runningContainers(cluster, 'elected').map(({ taskId }) => taskId);
      const isPrimary = started.find((id) => running.includes(id)) === taskIdOf(request);
      return `HTTP/1.1 ${isPrimary ? '200 OK' : '503 No'}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n`;
    };
    return { ports: { 80: (link) => link.once('data', () => link.end(answer())) } };
  });
}

/** Returns the names of the services. */
async function populate(cluster: SimCluster, random: Random): Promise<string[]> {
  cluster.publish('app');
  cluster.publish('job', () => ({ exitAfterMs: 1_000, code: 0 }));
  publishElected(cluster);
  for (const { disk } of cluster.hosts) disk.memory.place('/srv/data/file', '');
  await formSwarm(cluster, pick(random, [1, 3, 3]));
  await createTarget(cluster);
  const chosen = Object.entries(kinds).filter(
    ([name]) => name === 'recovered' || random.integer(2) === 0,
  );
  for (const [name, options] of chosen) {
    const task = { ...options.task, placement: randomPlacement(cluster, random, name) };
    await createService(cluster, name, {
      replicas: pick(random, [1, 1, 2, 3, 4]),
      ...options,
      task,
    });
  }
  // Jobs and backups have run by then.
  await cluster.sleep(minuteMs + 10_000);
  await until(cluster, 'backups end', minuteMs, () => openOperations(cluster.view).length === 0);
  return chosen.map(([name]) => name);
}

/** The tasks that really run, and to which the service's address leads. */
function serving(cluster: SimCluster, name: string): string[] {
  const ids = runningContainers(cluster, name).map(({ taskId }) => taskId);
  return name === 'elected'
    ? ids.filter((id) => id === primaryIdOf(findService(cluster, name)))
    : ids;
}

interface Before {
  readonly replicas: number;
  readonly serving: readonly string[];
}

function judge(
  cluster: SimCluster,
  name: string,
  before: Before,
  effect: LossEffect | undefined,
): void {
  const replicas = runningContainers(cluster, name).length;
  // A database that falls below half of its members takes no writes.
  const half = (findService(cluster, name)?.spec?.replicated?.replicas ?? 0) / 2;
  const isOutvoted = name === 'elected' && replicas < half && before.replicas >= half;
  const now = isOutvoted ? [] : serving(cluster, name);
  const isUnbroken = before.replicas === 0 || now.some((id) => before.serving.includes(id));
  const outcome = isUnbroken ? CONTINUES : now.length > 0 ? PAUSES : STOPS;
  const said = effect ?? { outcome: CONTINUES, replicas: before.replicas, detail: 'nothing' };
  // Of two that compete for room, each is told what it gets if the other comes first.
  const rivals = ['large', 'rival'];
  const mayWin = rivals.includes(name) && rivals.every((one) => findService(cluster, one));
  if (mayWin && outcome <= said.outcome && replicas >= said.replicas) return;
  if (outcome === said.outcome && replicas === said.replicas) return;
  const facts = `${name} ${words[outcome]} with ${replicas}, not ${words[said.outcome]} with ${said.replicas}`;
  cluster.fail('a forecast comes true', `${facts} (${said.detail})`);
}

export async function tellForecast(cluster: SimCluster): Promise<void> {
  const random = cluster.world.fork();
  const names = await populate(cluster, random);
  const victim = (random.integer(2) === 0 && cluster.leader) || pick(random, cluster.hosts);
  const { forecasts } = await ask(cluster, 'status --without any', (it) =>
    it.getForecast({ node: '' }),
  );
  const effects = forecasts.find(({ hostname }) => hostname === victim.name)?.effects ?? [];
  const effectOn = (name: string): LossEffect | undefined =>
    effects.find(({ objectName }) => objectName === name);
  for (const { objectName, outcome, detail } of effects) {
    cluster.tell(`  ${objectName} ${words[outcome]}: ${detail}`);
    cluster.count(`forecast: ${words[outcome]}`);
  }
  const before = new Map(
    names.map((name): [string, Before] => [
      name,
      { replicas: runningContainers(cluster, name).length, serving: serving(cluster, name) },
    ]),
  );
  victim.powerCut();
  await cluster.fault('power cut', [victim], settleMs);
  const started = new Set<string>();
  cluster.on('container', (_host, { kind }, request) => {
    if (kind === 'start') started.add(serviceNameOf(request));
  });
  await cluster.sleep(10_000 + (effectOn('recovered') ? recoverAfterMs : minuteMs));
  if (started.has('recovered')) cluster.count('forecast: a recovery');
  if (cluster.leader === undefined) cluster.count('forecast: no quorum');
  else started.add('managers');
  for (const name of ['managers', ...names]) {
    const known = name.startsWith('job') ? undefined : before.get(name);
    if (known !== undefined) judge(cluster, name, known, effectOn(name));
    else if (started.has(name) === (effectOn(name)?.outcome === STOPS)) {
      cluster.fail('a forecast comes true', `${name}: ${effectOn(name)?.detail ?? 'no effect'}`);
    }
  }
}
