/** The filters of `docker ps`. A container passes if it matches one value of every filter. */

import { ShoalError } from '#lib/errors';
import type { ImageInfo } from '#machine/images/types';
import type { ContainerInfo } from '#machine/runtime/types';
import { taskIdLabel } from '#model/base/task-name';
import type { AgentStatus } from '../../backend.ts';
import { exposedPortsOf, stateOf } from '../../convert/container.ts';
import { mountsJson } from '../../convert/container-mounts.ts';
import { type LocalNetworkIds, networksJson, portsJson } from '../../convert/container-network.ts';
import { shortImageName } from '../../convert/image.ts';
import type { Filters } from '../../http/filters.ts';
import { findByAlias } from './find.ts';

export const containerFilterKeys = [
  ...['ancestor', 'before', 'exited', 'expose', 'health', 'id', 'is-task', 'isolation', 'label'],
  ...['name', 'network', 'publish', 'since', 'status', 'volume'],
] as const;

const states = 'created restarting running removing paused exited dead'.split(' ');
const healths = 'none starting healthy unhealthy'.split(' ');
const portMax = 65_535;
/** A repository has at most 255 characters, a tag 128 and a digest 135. */
const imageNameLengthMax = 520;

type Test = (container: ContainerInfo) => boolean;
type PortTest = (port: number | undefined, type: string) => boolean;

function invalidFilter(name: string, value: string, wants: string): ShoalError {
  return new ShoalError('invalid_argument', `invalid filter '${name}=${value}': want ${wants}`);
}

function requireWord(filters: Filters, name: string, words: readonly string[]): void {
  const bad = filters.get(name).find((value) => !words.includes(value));
  if (bad !== undefined) throw invalidFilter(name, bad, `one of ${words.join(', ')}`);
}

/** Returns a test of whether a value names the container's image, by any of its names or its id. */
function ancestorTest(
  { image, imageId }: ContainerInfo,
  images: FilterContext['images'],
): (value: string) => boolean {
  const own = [...images.values()].filter(({ configDigest }) => configDigest === imageId);
  const names = new Set(own.map(({ name }) => shortImageName(name)));
  const given = shortImageName(image);
  return (value) => {
    const hex = /^(?:sha256:)?([0-9a-f]{4,64})$/.exec(value)?.[1];
    return (
      (hex !== undefined && imageId?.startsWith(`sha256:${hex}`) === true) ||
      [value, `${value}:latest`].some((name) => names.has(shortImageName(name))) ||
      given === shortImageName(value) ||
      given.split(/[:@]/, 1)[0] === value
    );
  };
}

/** `80`, `80/udp` or `8000-8080/tcp`. */
function portTest(name: string, value: string): PortTest {
  const match = /^(\d{1,5})(?:-(\d{1,5}))?(?:\/(tcp|udp|sctp))?$/.exec(value);
  const first = Number(match?.[1] ?? 0);
  const last = Number(match?.[2] ?? first);
  if (first < 1 || last < first || last > portMax) {
    throw invalidFilter(name, value, 'a port such as 80, 53/udp or 8000-8080');
  }
  const protocol = match?.[3] ?? 'tcp';
  return (port = 0, type) => port >= first && port <= last && type === protocol;
}

/** The creation time of the container that a filter names. Throws `not_found` if there is none. */
function createdAt(containers: readonly ContainerInfo[], wanted: string): string {
  const name = wanted.replace(/^\//, '');
  const found =
    containers.find((container) => container.id === wanted || container.name === name) ??
    findByAlias(containers, wanted) ??
    containers.find(({ id }) => id.startsWith(wanted));
  if (found !== undefined) return found.createdAt;
  throw new ShoalError('not_found', `No such container: ${wanted}`);
}

/** What the filters need besides the container itself. */
export interface FilterContext {
  readonly containers: readonly ContainerInfo[];
  /** Images by name and by id. */
  readonly images: ReadonlyMap<string, ImageInfo>;
  readonly agentStatusOf: (id: string) => AgentStatus;
  readonly localIds: LocalNetworkIds;
}

/** Returns a test that a container must pass. Throws `invalid_argument` for invalid values. */
export function containerFilter(
  filters: Filters,
  { containers, images, agentStatusOf, localIds }: FilterContext,
): Test {
  requireWord(filters, 'status', states);
  requireWord(filters, 'health', healths);
  requireWord(filters, 'isolation', ['default']);
  const badCode = filters.get('exited').find((value) => !/^-?\d+$/.test(value));
  if (badCode !== undefined) throw invalidFilter('exited', badCode, 'an exit code');
  if (filters.get('ancestor').some((value) => value.length > imageNameLengthMax)) {
    const message = `invalid filter 'ancestor': a name has over ${imageNameLengthMax} characters`;
    throw new ShoalError('invalid_argument', message);
  }
  const isNamed = filters.patterns('name');
  const published = filters.get('publish').map((value) => portTest('publish', value));
  const exposed = filters.get('expose').map((value) => portTest('expose', value));
  const before = filters.get('before').map((value) => createdAt(containers, value));
  const since = filters.get('since').map((value) => createdAt(containers, value));
  const aliased = new Set(filters.get('id').map((value) => findByAlias(containers, value)));
  const isTask = filters.flag('is-task');
  // Prepares a test once per container, and only if the filter was given.
  const allows = (key: string, prepare: () => (value: string) => boolean): boolean =>
    !filters.has(key) || filters.allows(key, prepare());
  return (container) => {
    const { id, exit } = container;
    const agentStatus = agentStatusOf(id);
    const state = stateOf(container, agentStatus);
    const hasPort = (tests: readonly PortTest[], side: 'PublicPort' | 'PrivatePort'): boolean => {
      if (tests.length === 0) return true;
      const image = images.get(container.imageId ?? container.image);
      const ports = portsJson(agentStatus.network, exposedPortsOf(agentStatus, image));
      return tests.some((test) => ports.some((port) => test(port[side], port.Type)));
    };
    return (
      filters.allows('id', (value) => id.startsWith(value) || aliased.has(container)) &&
      // Docker puts a slash before the name.
      (isNamed(container.name) || isNamed(`/${container.name}`)) &&
      filters.allows('health', (value) => value === (agentStatus.health?.status ?? 'none')) &&
      filters.allows('status', (value) => value === state) &&
      filters.allows('exited', (value) => state === 'exited' && exit?.code === Number(value)) &&
      allows('ancestor', () => ancestorTest(container, images)) &&
      (isTask === undefined || isTask === Object.hasOwn(container.labels, taskIdLabel)) &&
      before.every((time) => container.createdAt < time) &&
      since.every((time) => container.createdAt > time) &&
      allows('network', () => networkTest(agentStatus, localIds)) &&
      allows('volume', () => mountTest(container)) &&
      hasPort(published, 'PublicPort') &&
      hasPort(exposed, 'PrivatePort') &&
      filters.allowsLabels(container.labels)
    );
  };
}

/** Matches a network by name or id prefix. */
function networkTest(agentStatus: AgentStatus, ids: LocalNetworkIds): (value: string) => boolean {
  const networks = Object.entries(networksJson(agentStatus, ids));
  return (value) =>
    networks.some(([name, { NetworkID }]) => name === value || NetworkID.startsWith(value));
}

/** Matches a mount by volume name, by source path or by path in the container. */
function mountTest({ request }: ContainerInfo): (value: string) => boolean {
  const mounts = mountsJson(request);
  const names = new Set(mounts.flatMap((mount) => [mount.Name ?? mount.Source, mount.Destination]));
  return (value) => names.has(value);
}
