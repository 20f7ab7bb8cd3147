/**
 * Users create and remove overlay networks, and run services on them with virtual addresses, dnsrr
 * and published ports. The features `owners`, `balancers` and `kernels` judge the result.
 */
import type { Random } from '#lib/random';
import { durationOfMs } from '#model/base/time';
import {
  Annotations,
  CreateNetworkRequest,
  Driver,
  EndpointSpec,
  EndpointSpecResolutionMode,
  IPAMConfig,
  IPAMOptions,
  type Network,
  NetworkAttachmentConfig,
  NetworkSpec,
  PortConfig,
  PortConfigProtocol,
  PortConfigPublishMode,
  RemoveNetworkRequest,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type Service,
  type Task,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { hasEnded, isServing, placesOf, portKey, portsOf } from '../support/networks.ts';
import * as services from '../support/services.ts';

const prefix = 'net';
const networkNames = ['net1', 'net2', 'net3'];
const serviceNames = ['net-a', 'net-b', 'net-c'];
/** Networks compete for them. Without its first, last and gateway address, each has five. */
const tinySubnets = ['10.90.0.0/29', '10.90.0.8/29'];
const tinyAddresses = 5;

const { INGRESS, HOST } = PortConfigPublishMode;
const { TCP, UDP } = PortConfigProtocol;
/** Services compete for them, too. The number 0 lets the swarm choose. */
const portChoices = [
  { publishedPort: 7001, protocol: TCP, publishMode: INGRESS },
  { publishedPort: 7001, protocol: UDP, publishMode: INGRESS },
  { publishedPort: 7002, protocol: TCP, publishMode: INGRESS },
  { publishedPort: 0, protocol: TCP, publishMode: INGRESS },
  { publishedPort: 0, protocol: TCP, publishMode: INGRESS },
  { publishedPort: 7101, protocol: TCP, publishMode: HOST },
  { publishedPort: 0, protocol: UDP, publishMode: HOST },
] as const;

/** What a user chooses for a service. */
interface Choice {
  readonly tag: number;
  readonly replicas: number;
  readonly networks: readonly Network[];
  readonly ports: readonly PortConfig[];
  readonly isDnsrr: boolean;
  readonly startsFirst: boolean;
}

const nameOfNetwork = ({ spec }: Network): string => spec?.annotations?.name ?? '';

function ownNetworks({ view }: SimCluster): Network[] {
  return view.network.all().filter((network) => networkNames.includes(nameOfNetwork(network)));
}

async function createNetwork(cluster: SimCluster, random: Random): Promise<void> {
  const taken = ownNetworks(cluster).map(nameOfNetwork);
  const name = networkNames.find((each) => !taken.includes(each)) ?? pick(random, networkNames);
  const subnet = random.integer(3) === 0 ? pick(random, tinySubnets) : undefined;
  const flags = {
    attachable: random.integer(3) !== 0,
    internal: random.integer(5) === 0,
    ipv6Enabled: random.integer(5) === 0,
  };
  const spec = NetworkSpec.create({
    ...flags,
    annotations: Annotations.create({ name }),
    driverConfig: Driver.create({ name: 'overlay' }),
    ...(subnet && { ipam: IPAMOptions.create({ configs: [IPAMConfig.create({ subnet })] }) }),
  });
  const words = Object.entries(flags).flatMap(([flag, isSet]) => (isSet ? flag : []));
  const what = [`create network ${name}`, subnet ?? [], words].flat().join(', ');
  await cluster.control(random, what, (control) =>
    control.createNetwork(CreateNetworkRequest.create({ spec })),
  );
}

async function removeNetwork(cluster: SimCluster, random: Random, network: Network) {
  const request = RemoveNetworkRequest.create({ networkId: network.id });
  const what = `remove network ${nameOfNetwork(network)}`;
  const { error } = await cluster.control(random, what, (it) => it.removeNetwork(request));
  if (error === undefined) cluster.count('networks removed');
}

/** Like `stack rm`, half of the time: first the services, and without a pause their network. */
async function removeWithServices(cluster: SimCluster, random: Random): Promise<void> {
  const networks = ownNetworks(cluster);
  if (networks.length === 0) return;
  const network = pick(random, networks);
  const users = services
    .servicesNamed(cluster, prefix)
    .filter(({ spec }) => spec?.task?.networks.some(({ target }) => target === network.id));
  for (const service of random.integer(2) === 0 ? users : [])
    await services.remove(cluster, random, services.nameOf(service));
  await removeNetwork(cluster, random, network);
}

function draw(cluster: SimCluster, random: Random): Choice {
  const isDnsrr = random.integer(5) === 0;
  const ports = portChoices
    .filter(({ publishMode }) => random.integer(4) === 0 && !(isDnsrr && publishMode === INGRESS))
    .map((port) => PortConfig.create({ ...port, targetPort: pick(random, [80, 81]) }));
  return {
    ...{ isDnsrr, ports, tag: 1 + random.integer(3), replicas: 1 + random.integer(4) },
    networks: ownNetworks(cluster).filter(() => random.integer(3) !== 0),
    startsFirst: random.integer(2) === 0,
  };
}

async function deploy(cluster: SimCluster, random: Random, name: string, choice: Choice) {
  const { tag, replicas, networks, ports, isDnsrr, startsFirst } = choice;
  const { DNSRR, VIP } = EndpointSpecResolutionMode;
  const spec = services.specOf(name, {
    image: `${prefix}:${tag}`,
    replicas,
    task: {
      networks: networks.map(({ id }) => NetworkAttachmentConfig.create({ target: id })),
      restart: RestartPolicy.create({
        condition: RestartPolicyRestartCondition.ANY,
        delay: durationOfMs(1_000),
      }),
    },
    service: {
      endpoint: EndpointSpec.create({ mode: isDnsrr ? DNSRR : VIP, ports }),
      update: UpdateConfig.create({
        parallelism: 2,
        monitor: durationOfMs(1_000),
        failureAction: UpdateConfigFailureAction.CONTINUE,
        order: UpdateConfigUpdateOrder[startsFirst ? 'START_FIRST' : 'STOP_FIRST'],
      }),
    },
  });
  const words = [
    ...networks.map(nameOfNetwork),
    ...ports.map(
      (it) => `${portKey(it)}:${it.targetPort}${it.publishMode === HOST ? ' host' : ''}`,
    ),
    ...(isDnsrr ? ['dnsrr'] : []),
    ...(startsFirst ? ['start-first'] : []),
  ];
  const detail = words.join(', ').replaceAll(' . ', ' ');
  const { error } = await services.deploy(cluster, random, spec, detail);
  return error === undefined;
}

/** Whether a tiny network that the service asks for has given out all its addresses. */
function lacksAddresses({ view }: SimCluster, { spec }: Service): boolean {
  const owned = [
    ...view.task.all().flatMap((task) => (hasEnded(task) ? [] : placesOf(task))),
    ...view.service
      .all()
      .flatMap(({ endpoint }) => endpoint?.virtualIps ?? [])
      .map(({ networkId, addr }) => ({ networkId, address: addr })),
  ].filter(({ address }) => address.startsWith('10.90.'));
  const isFull = (id: string): boolean =>
    owned.filter(({ networkId }) => networkId === id).length >= tinyAddresses;
  return spec?.task?.networks.some(({ target }) => isFull(target)) === true;
}

/** Whether every node has a task with a host port that the service asks for. */
function lacksHostPorts({ view }: SimCluster, { spec }: Service): boolean {
  const fixed = (ports: readonly PortConfig[]): boolean =>
    ports.some((port) => port.publishMode === HOST && port.publishedPort !== 0);
  const holders = view.task.all().filter((it) => !hasEnded(it) && fixed(it.endpoint?.ports ?? []));
  const isTaken = ({ id }: { id: string }): boolean => holders.some(({ nodeId }) => nodeId === id);
  return fixed(spec?.endpoint?.ports ?? []) && view.node.all().every(isTaken);
}

function problemOf(cluster: SimCluster, service: Service): string | undefined {
  const { spec, endpoint } = service;
  const name = services.nameOf(service);
  const tasks = services.tasksOf(cluster, service.id).filter(isServing);
  const running = services.runningContainers(cluster, name).length;
  if (running !== tasks.length)
    return `${name} has ${running} containers for ${tasks.length} tasks`;
  if (lacksAddresses(cluster, service) || lacksHostPorts(cluster, service)) {
    cluster.count('services that wait for an address or a host port');
    return undefined;
  }
  const targets = spec?.task?.networks.map(({ target }) => target).toSorted() ?? [];
  const textOf = (ids: readonly string[]): string => [...new Set(ids)].sort().join();
  const portsText = (ports: readonly PortConfig[] = []): string =>
    ports.map((port) => `${portKey(port)} ${port.targetPort} ${port.publishMode}`).join();
  const isCurrent = (task: Task): boolean =>
    textOf(placesOf(task).map(({ networkId }) => networkId)) === targets.join() &&
    portsText(task.endpoint?.ports) === portsText(endpoint?.ports);
  const [current, wanted] = [tasks.filter(isCurrent).length, spec?.replicated?.replicas];
  if (current !== wanted || running !== wanted)
    return `${name} runs ${current} of ${wanted} tasks with its networks and ports`;
  const virtual = textOf(endpoint?.virtualIps.map(({ networkId }) => networkId) ?? []);
  const isDnsrr = spec?.endpoint?.mode === EndpointSpecResolutionMode.DNSRR;
  if (virtual !== (isDnsrr ? '' : targets.join()))
    return `${name} has virtual addresses in [${virtual}]`;
  // The swarm has chosen a number where the user has given none.
  const asked = spec?.endpoint?.ports.map((port, at) => ({
    ...port,
    publishedPort: port.publishedPort || (endpoint?.ports[at]?.publishedPort ?? 0),
  }));
  const isNumbered = portsOf(endpoint, 'INGRESS').every(({ publishedPort }) => publishedPort > 0);
  if (isNumbered && portsText(asked) === portsText(endpoint?.ports)) return undefined;
  return `${name} publishes [${portsText(endpoint?.ports)}] instead of [${portsText(asked)}]`;
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(prefix);
  const choices = new Map<string, Choice>();
  /** Changes some of the last choices for a service, or makes all of them. */
  const change = async (random: Random, name: string, ...keys: (keyof Choice)[]) => {
    const fresh = draw(cluster, random);
    const before = services.findService(cluster, name) && choices.get(name);
    const choice = { ...(before ?? fresh), ...Object.fromEntries(keys.map((k) => [k, fresh[k]])) };
    if (await deploy(cluster, random, name, choice)) choices.set(name, choice);
  };
  const changing = (everyMs: number, ...keys: (keyof Choice)[]) => ({
    everyMs,
    run: (random: Random) => change(random, pick(random, serviceNames), ...keys),
  });
  return {
    setUp: async (random) => {
      await createNetwork(cluster, random);
      await change(random, 'net-a');
    },
    operations: {
      'create network': { everyMs: 12_000, run: (random) => createNetwork(cluster, random) },
      'remove network': { everyMs: 20_000, run: (random) => removeWithServices(cluster, random) },
      'update on networks': { ...changing(12_000, 'tag'), isAlways: true },
      'scale on networks': changing(8_000, 'replicas'),
      'change networks': changing(12_000, 'networks'),
      'change ports': changing(12_000, 'ports', 'isDnsrr'),
      'remove from networks': {
        everyMs: 25_000,
        run: (random) => services.remove(cluster, random, pick(random, serviceNames)),
      },
    },
    unsettled: () =>
      services.servicesNamed(cluster, prefix).flatMap((it) => problemOf(cluster, it) ?? [])[0],
    tearDown: async () => {
      await services.removeAll(cluster, prefix);
      for (const network of ownNetworks(cluster).filter(({ pendingDelete }) => !pendingDelete))
        await removeNetwork(cluster, cluster.world.random, network);
    },
    leftover: () => ownNetworks(cluster).map((it) => `network ${nameOfNetwork(it)} is stored`)[0],
  };
}

export const feature: Feature = {
  workloadWeight: 4,
  mustBeSeen: ['networks removed', 'services that wait for an address or a host port'],
  start,
};
