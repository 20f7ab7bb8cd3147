/** The settings that users combine in a service, and the spec that each combination makes. */
import { isShoalError } from '#lib/errors';
import { refuseUnsupported } from '#manager/control/service/supported';
import { durationOfMs } from '#model/base/time';
import { validateServiceSpec } from '#model/checks/service';
import {
  Annotations,
  ContainerSpec,
  EndpointSpec,
  HealthConfig,
  Mount,
  MountType,
  NetworkAttachmentConfig,
  Placement,
  PortConfig,
  PortConfigPublishMode,
  ReplicatedJob,
  ResourceRequirements,
  Resources,
  RestartPolicy,
  RestartPolicyRestartCondition,
  ServiceSpec,
  TaskSpec,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';

/** The first value of each setting is its default. `story.ts` has what users do with a service. */
export const table = {
  mode: ['replicated', 'global', 'replicated-job', 'global-job'],
  replicas: [1, 2, 3, 4],
  order: ['open', 'stop-first', 'start-first'],
  parallelism: ['one', 'all'],
  failure: ['pause', 'continue', 'rollback'],
  mount: [
    'none',
    'volume',
    'volume per slot',
    'read-only volume',
    'volume that may be left',
    'volume of all replicas',
    'anonymous volume',
    'bind',
    'bind for logs',
    'tmpfs',
  ],
  port: ['none', 'ingress', 'host', 'any host port'],
  route: ['none', 'route'],
  release: ['none', 'timed', 'manual', 'blue-green'],
  health: ['none', 'command', 'http', 'ready command', 'ready http'],
  dependency: ['none', 'healthy', 'completed', 'restart'],
  placement: ['none', 'one per node', 'workers', 'manager'],
  reservation: ['none', 'small', 'most of a node'],
} as const;

export type Combination = { readonly [Name in keyof typeof table]: (typeof table)[Name][number] };

export const defaults = Object.fromEntries(
  Object.entries(table).map(([name, [first]]) => [name, first]),
) as Combination;

/** What tells a service from the others of its swarm, and depends on that swarm. */
export interface Setting {
  readonly name: string;
  readonly port: number;
  /** A directory that all nodes have, and that is not a system path. */
  readonly directory: string;
  /** What a node has of the resources that the service reserves. */
  readonly capacity: Pick<Resources, 'nanoCpus' | 'memoryBytes'>;
}

/** An overlay network that the swarm must have. */
export const networkName = 'combined';
export const anySetting: Setting = {
  name: 'app',
  port: 8000,
  directory: '/srv',
  capacity: { nanoCpus: 0, memoryBytes: 2 ** 33 },
};

const quickMs = 200;
const monitorMs = 1_000;
const { HOST, INGRESS } = PortConfigPublishMode;

export function isJob({ mode }: Combination): boolean {
  return mode === 'replicated-job' || mode === 'global-job';
}

export function isGlobal({ mode }: Combination): boolean {
  return mode === 'global' || mode === 'global-job';
}

export function routeHostOf({ name }: Setting): string {
  return `${name}.internal`;
}

/** The name of the service that a dependency names. */
export function baseOf({ name }: Setting): string {
  return `${name}-base`;
}

/** Names the values that are not the defaults. */
export function describe(combination: Combination): string {
  const chosen = Object.entries(table).flatMap(([name, [usual]]) => {
    const value = combination[name as keyof Combination];
    return value === usual ? [] : [`${name}=${value}`];
  });
  return chosen.join(', ') || 'the defaults';
}

function modeOf({ mode }: Combination, replicas: number): Partial<ServiceSpec> {
  const job = ReplicatedJob.create({ maxConcurrent: replicas, totalCompletions: replicas });
  const modes = {
    replicated: { replicated: { replicas } },
    global: { global: {} },
    'replicated-job': { replicatedJob: job },
    'global-job': { globalJob: {} },
  };
  return modes[mode];
}

function updatesOf(combination: Combination): Partial<ServiceSpec> {
  const { order, parallelism, failure } = combination;
  const isUsual = order === 'open' && parallelism === 'one' && failure === 'pause';
  if (isJob(combination) && isUsual) return {};
  const { PAUSE, CONTINUE, ROLLBACK } = UpdateConfigFailureAction;
  const { START_FIRST, STOP_FIRST } = UpdateConfigUpdateOrder;
  const rollback = UpdateConfig.create({
    parallelism: parallelism === 'one' ? 1 : 0,
    monitor: durationOfMs(monitorMs),
    order: order === 'start-first' ? START_FIRST : STOP_FIRST,
    isOrderOpen: order === 'open',
  });
  const failureAction = { pause: PAUSE, continue: CONTINUE, rollback: ROLLBACK }[failure];
  return { update: { ...rollback, failureAction }, rollback };
}

function mountsOf({ mount }: Combination, { name, directory }: Setting): Mount[] {
  if (mount === 'none') return [];
  const volume = { type: MountType.VOLUME, source: name };
  const kinds = {
    volume,
    'volume per slot': { ...volume, source: `${name}-{{.Task.Slot}}` },
    'read-only volume': { ...volume, readonly: true },
    'volume that may be left': volume,
    'volume of all replicas': volume,
    'anonymous volume': { ...volume, source: '' },
    bind: { type: MountType.BIND, source: directory },
    'bind for logs': { type: MountType.BIND, source: directory, target: '/var/log/app' },
    tmpfs: { type: MountType.TMPFS },
  };
  return [Mount.create({ target: '/data', ...kinds[mount] })];
}

function endpointOf({ port: kind }: Combination, { port }: Setting): EndpointSpec | undefined {
  if (kind === 'none') return undefined;
  const publishMode = kind === 'ingress' ? INGRESS : HOST;
  const publishedPort = kind === 'any host port' ? 0 : port;
  const ports = [PortConfig.create({ publishMode, publishedPort, targetPort: 80 })];
  return EndpointSpec.create({ ports });
}

function labelsOf(combination: Combination, setting: Setting): Record<string, string> {
  const { mount, route, release, dependency } = combination;
  const labels: Record<string, string> = {};
  if (mount === 'volume that may be left') labels['shoal.volumes.away'] = 'move';
  if (mount === 'volume of all replicas') labels['shoal.volumes.together'] = 'true';
  if (route === 'route') labels['shoal.route'] = `${routeHostOf(setting)}:80`;
  if (release !== 'none') {
    const steps = { timed: '50%:1s', manual: '50%:manual', 'blue-green': 'blue-green' };
    labels['shoal.release'] = steps[release];
    labels['shoal.release.check'] = 'health';
    labels['shoal.release.keep'] = '1s';
  }
  if (combination.health === 'ready http') labels['shoal.ready-timeout'] = '1m';
  if (dependency !== 'none') {
    const condition = dependency === 'restart' ? 'healthy:restart' : dependency;
    labels['shoal.depends-on'] = `${baseOf(setting)}:${condition}`;
  }
  return labels;
}

function healthOf({ health }: Combination): Partial<ContainerSpec> {
  if (health === 'none') return {};
  if (health === 'ready command') return { labels: { 'shoal.ready-cmd': 'true' } };
  if (health === 'ready http') return { labels: { 'shoal.ready-http': ':80/' } };
  const test = health === 'command' ? ['CMD', 'true'] : [];
  const times = { startInterval: durationOfMs(quickMs), startPeriod: durationOfMs(60_000) };
  return {
    healthcheck: HealthConfig.create({ test, ...times }),
    labels: health === 'http' ? { 'shoal.health-http': ':80/' } : {},
  };
}

function placementOf({ placement }: Combination): Placement {
  const kinds = {
    none: {},
    'one per node': { maxReplicas: 1 },
    workers: { constraints: ['node.role==worker'] },
    manager: { constraints: ['node.role==manager'] },
  };
  return Placement.create(kinds[placement]);
}

/** `program` has the image and what tells its versions apart. */
export function specOf(
  combination: Combination,
  setting: Setting,
  program: Partial<ContainerSpec>,
  replicas: number = combination.replicas,
): ServiceSpec {
  const share = { none: 0, small: 0.01, 'most of a node': 0.6 }[combination.reservation];
  const reservations = Resources.create({
    nanoCpus: Math.floor(share * setting.capacity.nanoCpus),
    memoryBytes: Math.floor(share * setting.capacity.memoryBytes),
  });
  const { ANY, ON_FAILURE } = RestartPolicyRestartCondition;
  const condition = isJob(combination) ? ON_FAILURE : ANY;
  const mounts = mountsOf(combination, setting);
  return ServiceSpec.create({
    annotations: Annotations.create({ name: setting.name, labels: labelsOf(combination, setting) }),
    task: TaskSpec.create({
      container: ContainerSpec.create({ ...program, ...healthOf(combination), mounts }),
      networks: [NetworkAttachmentConfig.create({ target: networkName })],
      placement: placementOf(combination),
      resources: ResourceRequirements.create({ reservations }),
      restart: RestartPolicy.create({ condition, delay: durationOfMs(monitorMs) }),
    }),
    endpoint: endpointOf(combination, setting),
    ...modeOf(combination, replicas),
    ...updatesOf(combination),
  });
}

/** Asks the leader's own checks of a spec. A global service has no field for replicas. */
export function isAccepted(combination: Combination): boolean {
  if (isGlobal(combination) && combination.replicas !== table.replicas[0]) return false;
  const spec = specOf(combination, anySetting, { image: 'app' });
  try {
    validateServiceSpec(spec);
    refuseUnsupported(spec);
    return true;
  } catch (error) {
    if (isShoalError(error)) return false;
    throw error;
  }
}
