/**
 * Decides which settings of a service need an admin: those that reach a node itself, and those that
 * reach the objects of another stack.
 */

import type { ReadTx } from '#manager/state/store/types';
import { coversStack, isSharedWith, type SharedKind, stackOf } from '#model/access/roles';
import type { ClusterView } from '#model/alerts/records';
import { deepEqual } from '#model/base/equal';
import { swarmUseOf } from '#model/checks/swarm-secrets';
import { neededBy } from '#model/host-access/policy';
import { capabilityName, defaultCapabilities, sysctlOwner } from '#model/kernel/names';
import { isFileLogDriver, noLogDriver } from '#model/logging/log-driver';
import { driverOf, networkName, overlayDriver } from '#model/network/network';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import type { ResourceView } from '#model/stored/stored-kind';
import { chosenUserns, isPrivate, isPrivateByDefault } from '#model/userns/mode';
import {
  type Annotations,
  type ContainerSpec,
  type Mount,
  MountType,
  type Network,
  type PortConfig,
  PortConfigProtocol,
  type ServiceSpec,
  type TaskSpec,
  type UserSpec,
} from '#proto/gen/swarm';
import { type VolumeView, volumeObjection } from './volumes.ts';

/** What the decision needs to know besides the spec. */
export interface Facts {
  readonly user: UserSpec;
  readonly service: Annotations | undefined;
  /** The objects that the spec refers to. */
  readonly networks: readonly Network[];
  readonly secrets: readonly Annotations[];
  readonly configs: readonly Annotations[];
  readonly view: VolumeView & ResourceView & ClusterView;
}

/** Names settings that need an admin, each so that it can follow the word "uses". */
type Check = (container: ContainerSpec, facts: Facts) => readonly string[];

const harmless: Check = () => [];
const when = (applies: boolean, setting: string): string[] => (applies ? [setting] : []);

/** Other options, such as `bind` or `dev`, reach the node. The API stores them as JSON. */
const plainTmpfsOptions = /^(\[(\["(no)?exec"\],?)*\])?$/;

/** Whether the user's services may use the object. A replaced version goes by its first name. */
export function mayUse(user: UserSpec, kind: SharedKind, object: Annotations | undefined): boolean {
  const firstName = kind === 'network' ? undefined : object?.labels[settings.versionOf.name];
  const name = firstName ?? object?.name ?? '';
  return coversStack(user, stackOf(object)) || isSharedWith(user, kind, name);
}

function foreign(user: UserSpec, kind: SharedKind, objects: readonly Annotations[]): string[] {
  const isForeign = objects.some((object) => !mayUse(user, kind, object));
  return when(isForeign, `a ${kind} from outside the user's stacks`);
}

function mountObjections(mount: Mount, facts: Facts): readonly string[] {
  if (mount.type === MountType.IMAGE) return [];
  if (mount.type === MountType.TMPFS) {
    const isPlain = plainTmpfsOptions.test(mount.tmpfsOptions?.options ?? '');
    return when(!isPlain, 'tmpfs options other than exec and noexec');
  }
  if (mount.type !== MountType.VOLUME) return [`a mount of the node's ${mount.source}`];
  const objection = volumeObjection(facts.user, facts.service, mount, facts.view);
  return objection === undefined ? [] : [objection];
}

/** Has every field, so that a new one does not compile without a check. */
const containerChecks: Readonly<Record<keyof ContainerSpec, Check>> = {
  labels: ({ labels }, { view }) => [
    ...neededBy(labels).map((permission) => `host access (${permission})`),
    ...when(Boolean(labels[settings.runtime.name]), 'a runtime of its own'),
    ...when(
      readStored(labels, settings.userns) === 'host' && isPrivateByDefault(view.cluster.all()[0]),
      `the node's user namespace (${settings.userns.name}=host)`,
    ),
  ],
  mounts: ({ mounts }, facts) => mounts.flatMap((mount) => mountObjections(mount, facts)),
  secrets: (_, { user, secrets, view }) => [
    ...foreign(user, 'secret', secrets),
    ...secrets
      .flatMap((secret) => swarmUseOf(view, secret) ?? [])
      .map((use) => `the secret ${use.name} of ${use.user}`),
  ],
  configs: (_, { user, configs }) => foreign(user, 'config', configs),
  privileges: ({ privileges }) =>
    when(
      withoutZeros({ ...privileges, noNewPrivileges: false }) !== undefined,
      'its own seccomp, AppArmor, SELinux or credential settings',
    ),
  capabilityAdd: ({ capabilityAdd }) =>
    capabilityAdd.flatMap((name) =>
      when(!defaultCapabilities.has(capabilityName(name) ?? ''), `the capability ${name}`),
    ),
  sysctls: ({ sysctls }) =>
    Object.keys(sysctls).flatMap((name) => when(sysctlOwner(name) === 'node', `sysctl ${name}`)),
  oomScoreAdj: ({ oomScoreAdj }) => when(oomScoreAdj < 0, 'a negative OOM score'),
  ulimits: ({ ulimits }) =>
    ulimits.flatMap(({ name }) => when(/rtprio|nice/i.test(name), `the ulimit ${name}`)),
  ...{ image: harmless, command: harmless, args: harmless, env: harmless, dir: harmless },
  ...{ user: harmless, groups: harmless, tty: harmless, openStdin: harmless, init: harmless },
  ...{ hostname: harmless, hosts: harmless, dnsConfig: harmless, healthcheck: harmless },
  ...{ stopGracePeriod: harmless, stopSignal: harmless, pullOptions: harmless },
  ...{ readOnly: harmless, isolation: harmless, pidsLimit: harmless, capabilityDrop: harmless },
};

function networkObjections(user: UserSpec, network: Network): readonly string[] {
  const driver = driverOf(network.spec);
  const name = networkName(network);
  if (driver === 'host') return ["the node's own network"];
  if (driver === 'null' || isSharedWith(user, 'network', name)) return [];
  if (driver !== overlayDriver) return [`the ${driver} network ${name}`];
  const isOwn = mayUse(user, 'network', network.spec?.annotations);
  return when(!isOwn, "a network from outside the user's stacks");
}

/** What a process in such a task could reach although the user may not. */
export function taskObjections(task: TaskSpec | undefined, facts: Facts): readonly string[] {
  const container = task?.container;
  return [
    ...when((task?.generic ?? task?.attachment) !== undefined, 'a runtime other than containers'),
    ...Object.values(containerChecks).flatMap((check) =>
      container ? check(container, facts) : [],
    ),
    ...facts.networks.flatMap((network) => networkObjections(facts.user, network)),
  ];
}

/** The field of the first of `taskObjections`, in the spelling of the API; else the whole spec. */
export function objectedField(task: TaskSpec | undefined, facts: Facts): string {
  const container = task?.container;
  const [name] =
    Object.entries(containerChecks).find(([, check]) => container && check(container, facts)[0]) ??
    [];
  if (name) return `TaskTemplate.ContainerSpec.${name.replace(/^./, (one) => one.toUpperCase())}`;
  return taskObjections(task, facts).length > 0 ? 'TaskTemplate.Networks' : 'Spec';
}

/**
 * Settings on which the nodes themselves act. An operator can keep those that an admin has made.
 * A published port would take the connections of the `nodePorts`.
 */
export function nodeObjections(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  nodePorts: readonly number[],
): readonly string[] {
  const driver = spec.task?.logDriver;
  const isLocal = isFileLogDriver(driver?.name) || driver?.name === noLogDriver;
  const isKept = deepEqual(driver, before?.task?.logDriver);
  const ports = (spec.endpoint?.ports ?? []).filter(
    (port) =>
      (nodePorts.includes(port.publishedPort) || isEphemeral(port)) &&
      !before?.endpoint?.ports.some((kept) => deepEqual(kept, port)),
  );
  return [
    ...when(!isLocal && !isKept, `the log driver ${driver?.name}`),
    ...ports.map(({ publishedPort: port }) =>
      nodePorts.includes(port)
        ? `the nodes' port ${port}`
        : `port ${port} (programs of the nodes get their ports from ${ephemeralPorts.join(' to ')})`,
    ),
  ];
}

/** A service that was excepted from the default returns to the node's namespace without its label. */
export function usernsObjections(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  view: Pick<ReadTx, 'cluster' | 'service'>,
): readonly string[] {
  const [cluster] = view.cluster.all();
  const losesLabel = chosenUserns(before?.task) === 'private' && chosenUserns(spec.task) === '';
  if (!losesLabel || !isPrivateByDefault(cluster)) return [];
  const named = view.service.where('name', before?.annotations?.name.toLowerCase() ?? '');
  return when(
    named.some(({ id }) => !isPrivate(spec.task, id, cluster)),
    `the node's user namespace by dropping the label ${settings.userns.name}=private`,
  );
}

/** The kernel's default range for programs that ask for any free port. */
const ephemeralPorts = [32_768, 60_999] as const;

function isEphemeral({ protocol, publishedPort: port }: PortConfig): boolean {
  return (
    protocol === PortConfigProtocol.TCP && port >= ephemeralPorts[0] && port <= ephemeralPorts[1]
  );
}

/** The fields of a spec that are maps. A key counts even if its value is empty. */
const mapFields: ReadonlySet<string> = new Set([
  'labels',
  'sysctls',
  'options',
  'driverAttachmentOpts',
]);

/** Undefined for a value without content. Clients add and drop empty objects as they like. */
function withoutZeros(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value || undefined;
  if (value instanceof Uint8Array) return value.length === 0 ? undefined : value;
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map(withoutZeros);
  const entries = Object.entries(value)
    .map(([key, field]) => [key, isFilledMap(key, field) ? field : withoutZeros(field)])
    .filter(([, field]) => field !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function isFilledMap(key: string, field: unknown): boolean {
  return mapFields.has(key) && Object.keys(field ?? {}).length > 0;
}

/** The labels of the service count, too: templates put them into mounts and the environment. */
export function onlyScalesOrRestarts(spec: ServiceSpec, before: ServiceSpec): boolean {
  const rest = ({ task, ...others }: ServiceSpec): unknown =>
    withoutZeros({
      ...others,
      replicated: undefined,
      task: { ...task, forceUpdate: 0, container: { ...task?.container, pullOptions: undefined } },
    });
  return deepEqual(rest(spec), rest(before));
}
