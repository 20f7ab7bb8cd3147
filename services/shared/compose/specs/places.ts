/** Finds the key in the Compose files from which a field of an API spec comes. */
import { own } from '#lib/objects';
import { allSettings } from '#model/settings/table';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { entryOf, isList, isMap, type Node, objectsOf } from '../document/node.ts';
import { pairNodes } from '../document/readers.ts';
import type { Loaded } from '../load.ts';
import { portsOf } from '../model/ports.ts';
import { cleanPath, volumeKey } from '../model/volumes.ts';
import { fullName } from './scope.ts';

export type ObjectKind = 'service' | 'network' | 'secret' | 'config';

/** A spec, or an external object with only its name. */
export interface Subject {
  readonly kind: ObjectKind;
  readonly spec: Pick<ServiceSpecJson, 'Name'> & Partial<Pick<ServiceSpecJson, SpecParts>>;
}

type SpecParts = 'TaskTemplate' | 'EndpointSpec';

/**
 * The keys for a field, of which the first one that the file has counts. A field is found by its
 * longest start here, after `TaskTemplate.` and `ContainerSpec.`; the rest leads further down.
 * Fields that differ from their key only in spelling (`StopSignal`) need no row.
 */
const keysOfFields: Readonly<Record<string, string>> = {
  Image: 'image build',
  Command: 'entrypoint',
  Args: 'command',
  Env: 'environment env_file',
  Dir: 'working_dir',
  Groups: 'group_add',
  Hosts: 'extra_hosts',
  Mounts: 'volumes tmpfs shm_size',
  'Secrets or Configs': 'secrets configs',
  CapabilityAdd: 'cap_add',
  CapabilityDrop: 'cap_drop',
  'DNSConfig.Nameservers': 'dns',
  'DNSConfig.Search': 'dns_search',
  'DNSConfig.Options': 'dns_opt',
  LogDriver: 'logging',
  'LogDriver.Name': 'logging.driver',
  Networks: 'networks network_mode',
  PidsLimit: 'deploy.resources.limits.pids pids_limit',
  'Resources.Limits.NanoCPUs': 'deploy.resources.limits.cpus cpus',
  'Resources.Limits.MemoryBytes': 'deploy.resources.limits.memory mem_limit',
  'Resources.Reservations': 'deploy.resources.reservations',
  'Resources.Reservations.NanoCPUs': 'deploy.resources.reservations.cpus',
  'Resources.Reservations.MemoryBytes': 'deploy.resources.reservations.memory mem_reservation',
  'Resources.SwapBytes': 'memswap_limit',
  'Resources.MemorySwappiness': 'mem_swappiness',
  RestartPolicy: 'deploy.restart_policy restart',
  Placement: 'deploy.placement',
  'Placement.MaxReplicas': 'deploy.placement.max_replicas_per_node',
  Mode: 'deploy.mode deploy',
  'Mode.Replicated': 'deploy.replicas scale',
  'Mode.ReplicatedJob': 'deploy.replicas scale',
  UpdateConfig: 'deploy.update_config deploy.rollback_config',
  RollbackConfig: 'deploy.rollback_config',
  'EndpointSpec.Ports': 'ports',
  Options: 'driver_opts',
  Data: 'content environment file',
  Templating: 'template_driver',
};

function at(node: Node, keys: string): Node | undefined {
  const below = (path: string): Node | undefined =>
    path.split('.').reduce<Node | undefined>((above, key) => above && entryOf(above, key), node);
  return keys.split(' ').map(below).find(Boolean);
}

function itemsOf(node: Node | undefined): readonly Node[] {
  return node !== undefined && isList(node.value) ? node.value : [];
}

/** Follows the names and indexes of `field` as far as the file has them. */
function deepest(node: Node, field: string): Node {
  const plain = (name: string): string => name.replaceAll('_', '').toLowerCase();
  const [step = '', index, quoted, name] = /^(?:\[(\d+)\]|\["(.*)"\]|\.?(\w+))/.exec(field) ?? [];
  const entries = isMap(node.value) ? [...node.value] : [];
  const next =
    index === undefined
      ? entries.find(([key]) => key === quoted || plain(key) === plain(name ?? ' '))?.[1]
      : itemsOf(node)[Number(index)];
  return next === undefined ? node : deepest(next, field.slice(step.length));
}

/** Finds a key of a mapping, or of a list of `KEY=VALUE`. */
function pairIn(node: Node | undefined, name: string): Node | undefined {
  return node && pairNodes(node).get(name);
}

/** Some settings come from a key of their own, such as `depends_on`. */
function labelIn(object: Node, keys: string, name: string): Node | undefined {
  const ownKeys = allSettings.find((setting) => setting.name === name)?.compose ?? [];
  const fromKey = ownKeys.map((key) => at(object, `${key} ${key.split('.')[0]}`)).find(Boolean);
  return pairIn(at(object, keys), name) ?? fromKey ?? at(object, `${keys} label_file`);
}

/** The options and labels of a volume stand under the top-level key `volumes`. */
function mountIn(object: Node, { spec }: Subject, field: string, find: Finder): Node | undefined {
  const [, index, rest = ''] = /^Mounts\[(\d+)\](.*)/.exec(field) ?? [];
  const mount = spec.TaskTemplate?.ContainerSpec.Mounts?.[Number(index)];
  if (mount === undefined) return undefined;
  const volume = find('volumes', mount.Source ?? '');
  const [, part, label = ''] = /^\.VolumeOptions\.(Labels|DriverConfig)\.?(.*)/.exec(rest) ?? [];
  if (volume && part === 'Labels') return labelIn(volume, 'labels', label);
  if (volume && part) return at(volume, 'driver_opts driver') ?? volume;
  const isIt = (item: Node): boolean => volumeKey(item) === cleanPath(mount.Target);
  return itemsOf(at(object, 'volumes')).findLast(isIt) ?? at(object, 'tmpfs shm_size');
}

/** The lists of a spec are sorted, so their entries are found by their content. */
function entryIn(object: Node, subject: Subject, field: string, find: Finder): Node | undefined {
  const { TaskTemplate, EndpointSpec } = subject.spec;
  const [, list, index] = /^([\w.]+)\[(\d+)\]/.exec(field) ?? [];
  if (list === 'Mounts') return mountIn(object, subject, field, find);
  if (list === 'Env') {
    const [name = ''] = TaskTemplate?.ContainerSpec.Env?.[Number(index)]?.split('=', 1) ?? [];
    return pairIn(at(object, 'environment'), name) ?? at(object, 'env_file');
  }
  if (list === 'Networks') {
    const network = find('networks', TaskTemplate?.Networks?.[Number(index)]?.Target ?? '');
    const key = network?.path.slice('networks.'.length) ?? 'default';
    const networks = at(object, 'networks network_mode');
    return networks && deepest(networks, `["${key}"]${field.slice(field.indexOf(']') + 1)}`);
  }
  const port = list === 'EndpointSpec.Ports' ? EndpointSpec?.Ports?.[Number(index)] : undefined;
  return itemsOf(port && at(object, 'ports')).find((item) =>
    portsOf(item).some(
      ({ target, published = 0, protocol = 'tcp' }) =>
        target === port?.TargetPort &&
        published === port?.PublishedPort &&
        protocol === port.Protocol,
    ),
  );
}

type Finder = (section: `${ObjectKind | 'volume'}s`, name: string) => Node | undefined;

/**
 * Returns the key that `field` comes from, or the nearest one above it that the files have. Undefined
 * if they do not name the object, as for the network `default`.
 */
export function placeOf(
  stack: string,
  { project, document }: Loaded,
  subject: Subject,
  field = '',
): Node | undefined {
  const find: Finder = (section, name) =>
    [...objectsOf(document, section)].findLast(([key]) => {
      const given = section === 'services' ? undefined : own(project[section], key)?.name;
      return (given ?? fullName(stack, section, key)) === name;
    })?.[1];
  const object = find(`${subject.kind}s`, subject.spec.Name);
  if (object === undefined) return undefined;
  const short = field.replace(/^TaskTemplate\.(ContainerSpec\.)?/, '');
  if (/^Labels\b/.test(short)) {
    const keys = subject.kind === 'service' && short === field ? 'deploy.labels' : 'labels';
    return labelIn(object, keys, short.slice('Labels.'.length)) ?? object;
  }
  const start = Object.keys(keysOfFields)
    .filter((one) => short.startsWith(one) && !/^\w/.test(short.slice(one.length)))
    .reduce((a, b) => (b.length > a.length ? b : a), '');
  const key = at(object, keysOfFields[start] ?? '') ?? object;
  return entryIn(object, subject, short, find) ?? deepest(key, short.slice(start.length));
}
