/**
 * A takeover moves a group of services from Docker to Shoal and back. Docker itself is not simulated:
 * it runs the group whenever the record says so, and then Shoal must not.
 */
import type { Random } from '#lib/random';
import type { ContainerRequest } from '#machine/runtime/types';
import type { Commit, ReadTx } from '#manager/state/store/types';
import { takeoverOf } from '#model/takeover/records';
import {
  EndpointSpec,
  NodeStatusState,
  PortConfig,
  RestartPolicy,
  Service,
  type ServiceSpec,
  StoreSnapshot,
  Takeover,
  TakeoverGroup,
  TakeoverPart,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { memberHosts, tables } from '../support/networks.ts';
import {
  nameOf,
  removeAll,
  runningContainers,
  serviceNameOf,
  servicesNamed,
  specOf,
} from '../support/services.ts';

const name = 'moved';
const serviceIds = ['movedweb', 'movedall'];
const port = 8471;
/** The phases that may follow each one. `docker` stands for a group without a record. */
const nextPhases: Readonly<Record<string, readonly string[]>> = {
  docker: ['leaving-docker'],
  'leaving-docker': ['entering-shoal'],
  'entering-shoal': ['shoal', 'leaving-shoal'],
  shoal: ['leaving-shoal'],
  'leaving-shoal': ['entering-docker', 'entering-docker', 'entering-shoal'],
  'entering-docker': ['docker'],
};

function dockerSpecs(image: string): ServiceSpec[] {
  const ports = [PortConfig.create({ targetPort: 80, publishedPort: port })];
  const service = { endpoint: EndpointSpec.create({ ports }) };
  // Its condition is `none`.
  const task = { restart: RestartPolicy.create() };
  return [
    specOf(`${name}-web`, { image, replicas: 2, service, task }),
    specOf(`${name}-all`, { image, replicas: 'global' }),
  ];
}

function recordIn(view: ReadTx): { readonly phase: string; readonly version: number } {
  const { payload, meta } = view.resource.get(`shoal.takeover-group/${name}`) ?? {};
  const phase = payload === undefined ? 'docker' : TakeoverGroup.decode(payload.value).phase;
  return { phase, version: meta?.version?.index ?? 0 };
}

function runsInDocker(view: ReadTx): boolean {
  return ['docker', 'entering-docker'].includes(recordIn(view).phase);
}

function runsInShoal(view: ReadTx): boolean {
  return ['shoal', 'entering-shoal'].includes(recordIn(view).phase);
}

async function savePhase(cluster: SimCluster, random: Random, phase: string): Promise<void> {
  const takeover = Takeover.create({ phase, version: takeoverOf(cluster.view)?.version ?? 0 });
  await cluster.control(random, `takeover is ${phase}`, (control) =>
    control.saveTakeover({ takeover }),
  );
}

async function sync(cluster: SimCluster, random: Random): Promise<void> {
  if (takeoverOf(cluster.view) === undefined) await savePhase(cluster, random, 'moving');
  const image = `${name}:${pick(random, [1, 2])}`;
  const services = dockerSpecs(image).map((spec, at) =>
    Service.create({ id: serviceIds[at] ?? '', spec }),
  );
  const clusterId = cluster.view.cluster.all()[0]?.id ?? '';
  const part = TakeoverPart.create({ clusterId, objects: StoreSnapshot.create({ services }) });
  await cluster.control(random, `takeover syncs ${image}`, (control) => control.syncTakeover(part));
}

async function enter(cluster: SimCluster, random: Random, phase: string): Promise<void> {
  const { version } = recordIn(cluster.view);
  const group = TakeoverGroup.create({
    name,
    phase,
    serviceIds,
    version,
    details: Buffer.from(name),
  });
  await cluster.control<unknown>(random, `group ${name} is in ${phase}`, (control) =>
    phase === 'docker'
      ? control.removeTakeoverGroup({ name, version })
      : control.saveTakeoverGroup({ group }),
  );
}

async function advance(cluster: SimCluster, random: Random): Promise<void> {
  const { phase } = recordIn(cluster.view);
  if (phase === 'docker') await sync(cluster, random);
  await enter(cluster, random, pick(random, nextPhases[phase] ?? []));
}

/** Judges the tasks that the managers create, and the containers that really run. */
function watchCopies(cluster: SimCluster): void {
  /** The managers cannot know what ran on these nodes when the group returned to Docker. */
  let reachable: ReadonlySet<string> = new Set();
  let wasInDocker = true;
  const judge = (container: Pick<ContainerRequest, 'labels'>, where: string): void => {
    const service = serviceNameOf(container);
    const nodeId = container.labels['com.docker.swarm.node.id'] ?? '';
    if (!service.startsWith(name) || !reachable.has(nodeId)) return;
    cluster.fail('a group runs in one system at a time', `${service} runs on ${where} in Shoal`);
  };
  cluster.on('commit', (commit, view) => {
    checkNewTasks(cluster, commit, view);
    const hasReturned = runsInDocker(view) && !wasInDocker;
    wasInDocker = runsInDocker(view);
    if (!hasReturned) return;
    cluster.count('groups returned to Docker');
    const nodes = view.node.all().filter(({ status }) => status?.state !== NodeStatusState.DOWN);
    reachable = new Set(nodes.map(({ id }) => id));
    for (const { host, container } of runningContainers(cluster)) judge(container, host.name);
  });
  cluster.on('container', (host, { kind }, request) => {
    if (kind === 'start' && wasInDocker) judge(request, host.name);
  });
}

function checkNewTasks(cluster: SimCluster, { changes }: Commit, view: ReadTx): void {
  for (const { table, kind, object } of changes) {
    if (table !== 'task' || kind !== 'create' || !serviceIds.includes(object.serviceId)) continue;
    cluster.count('tasks of released services');
    if (view.service.get(object.serviceId)?.runsInDocker === true) {
      cluster.fail('a service in Docker gets no task', `${object.serviceId} got task ${object.id}`);
    }
  }
}

/** The feature `tasks` checks that released services have their tasks, and that no others run. */
function unsettled(cluster: SimCluster): string | undefined {
  const isReleased = runsInShoal(cluster.view);
  const lagging = servicesNamed(cluster, name).find(
    ({ runsInDocker }) => runsInDocker === isReleased,
  );
  if (lagging !== undefined) return `${nameOf(lagging)} does not follow the record of its group`;
  if (isReleased) return undefined;
  const running = runningContainers(cluster).find(({ container }) =>
    serviceNameOf(container).startsWith(name),
  );
  if (running !== undefined) return `${running.host.name} runs ${running.container.name}`;
  const claimant = memberHosts(cluster).find(({ kernel }) =>
    kernel.namespaces.get(undefined)?.elementsIn(tables.node, 'mesh_ports').has(`tcp . ${port}`),
  );
  return claimant && `${claimant.name} claims port ${port} of a service in Docker`;
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(name);
  watchCopies(cluster);
  const { random } = cluster.world;
  const hasServices = (): boolean => servicesNamed(cluster, name).length > 0;
  return {
    setUp: async (own) => {
      await advance(cluster, own);
      await advance(cluster, own);
    },
    operations: {
      'move a group': { everyMs: 2_500, isAlways: true, run: (own) => advance(cluster, own) },
      'sync with Docker': { everyMs: 10_000, run: (own) => sync(cluster, own) },
    },
    unsettled: () => unsettled(cluster),
    tearDown: async () => {
      if (hasServices() && !runsInShoal(cluster.view)) await enter(cluster, random, 'shoal');
      await removeAll(cluster, name);
    },
    leftover: () => (hasServices() ? 'a service of the takeover exists' : undefined),
  };
}

export const feature: Feature = {
  workloadWeight: 1,
  mustBeSeen: ['groups returned to Docker', 'tasks of released services'],
  start,
};
