/**
 * Builds the request for a task's container. Pure: the input has everything that must be looked up
 * or created on the node.
 */

import { posix } from 'node:path';
import { must } from '#lib/assert';
import {
  accessWithDefaults,
  builtInDefaults,
  defaultSeccompProfile,
  type LogConfig,
  logWithDefaults,
  type NodeDefaults,
  ulimitsWithDefaults,
} from '#machine/containers/defaults';
import { withHttpCheck } from '#machine/containers/health';
import { anonymousPathsOf } from '#machine/containers/mounts';
import type { Healthcheck } from '#machine/images/registry-client/image-config';
import type { ContainerRequest, MountRequest, ResourceRequest } from '#machine/runtime/types';
import { stackOf } from '#model/access/roles';
import { containerIdOf } from '#model/base/container-ids';
import { taskIdLabel, taskName } from '#model/base/task-name';
import { effectiveLogSettings, fileLogDriver, type LogSettings } from '#model/logging/log-driver';
import { httpCheckOf } from '#model/probes/http-check';
import { hasPrimaryCheck } from '#model/probes/primary';
import { secretVariablesOf } from '#model/secrets/env';
import { stopGraceMs } from '#model/service/defaults';
import { isOneOff } from '#model/service/one-off';
import { runtimeOf } from '#model/service/runtimes';
import { settings } from '#model/settings/table';
import { entriesOf } from '#model/settings/values';
import { expandNames, expandTemplates, type TemplateContext } from '#model/templates/expand';
import { keptHostnameOf } from '#model/volumes/hostnames';
import type { ContainerSpec, GenericResource, Privileges, Task } from '#proto/gen/swarm';
import {
  PrivilegesAppArmorOptsAppArmorMode as AppArmorMode,
  PrivilegesSeccompOptsSeccompMode,
} from '#proto/gen/swarm';
import { secretsDirectory } from '../../secrets/dependency-store.ts';
import { nodeAccessOf } from './host-access.ts';
import { networkingOf } from './task-networking.ts';

export interface RequestInput {
  /** The name under which the image is present. */
  readonly image: string;
  readonly imageDigest?: string | undefined;
  readonly imageLabels?: Readonly<Record<string, string>>;
  /** Merged from spec and image. */
  readonly healthcheck: Healthcheck | undefined;
  readonly context: TemplateContext;
  /** The mounts of the spec, resolved, followed by the agent's own files. */
  readonly mounts: readonly MountRequest[];
  readonly netnsPath: string;
  readonly defaults?: NodeDefaults | undefined;
}

/**
 * The hostname in the spec. By default, the node's hostname in its network or UTS namespace, and
 * otherwise the one that the replica keeps, or the short container id.
 */
export function hostnameOf(
  task: Task,
  spec: ContainerSpec,
  { context, mounts }: Pick<RequestInput, 'context' | 'mounts'>,
): string {
  const [wanted = ''] = expandNames([spec.hostname], context);
  if (wanted !== '') return wanted;
  const sharesUts = entriesOf(spec.labels[settings.namespaces.name]).includes('uts');
  const ofNode = sharesUts || networkingOf(task).kind === 'host' ? context.Node.Hostname : '';
  const kept = keptHostnameOf(task, anonymousPathsOf(task, mounts));
  return ofNode || kept || containerIdOf(task.id).slice(0, 12);
}

export function containerRequest(
  task: Task,
  spec: ContainerSpec,
  info: RequestInput,
): ContainerRequest {
  const hostname = hostnameOf(task, spec, info);
  // A copy of a stack has the hostnames of its original.
  const isAlias = hostname === task.keptHostname && task.copyId === '';
  const { defaults = builtInDefaults } = info;
  const access = accessWithDefaults(nodeAccessOf(task, spec), defaults);
  const runtime = runtimeOf(task.spec);
  const http = httpCheckOf(spec);
  const healthcheck = http ? withHttpCheck(info.healthcheck, http) : info.healthcheck;
  return {
    id: containerIdOf(task.id),
    name: taskName(task),
    labels: { ...inheritedLabels(info.imageLabels), ...spec.labels, ...swarmLabels(task) },
    image: info.image,
    imageText: spec.image,
    ...(info.imageDigest && !spec.image.includes('@') ? { imageDigest: info.imageDigest } : {}),
    ...(healthcheck === undefined ? {} : { healthcheck }),
    command: spec.command,
    args: spec.args,
    env: environment(task, spec, info.context),
    ...secretEnvOf(spec, info.mounts),
    workingDirectory: spec.dir,
    user: spec.user,
    groups: spec.groups,
    hostname,
    ...(isAlias ? { idAlias: hostname } : {}),
    tty: spec.tty,
    openStdin: spec.openStdin,
    readOnlyRoot: spec.readOnly,
    init: spec.init?.value ?? defaults.init,
    stopSignal: spec.stopSignal,
    stopGraceMs: stopGraceMs(task.spec),
    mounts: firstMountPerTarget(info.mounts),
    resources: resources(task, spec),
    ulimits: ulimitsWithDefaults(spec.ulimits, defaults),
    sysctls: spec.sysctls,
    capabilityAdd: spec.capabilityAdd,
    capabilityDrop: spec.capabilityDrop,
    noNewPrivileges: spec.privileges?.noNewPrivileges === true || defaults.noNewPrivileges,
    seccompProfile: seccompProfile(spec.privileges) ?? defaultSeccompProfile(access, defaults),
    ...(spec.privileges?.apparmor?.mode === AppArmorMode.DISABLED
      ? { appArmorProfile: 'unconfined' }
      : {}),
    oomScoreAdj: spec.oomScoreAdj,
    netnsPath: info.netnsPath,
    ...logOf(task, defaults),
    ...access,
    ...(runtime === '' ? {} : { runtime }),
    ...replicaOf(task),
    stack: stackOf(task.serviceAnnotations),
  };
}

/** Any task with a primary check may become the primary, and a user waits for a one-off task. */
function replicaOf(task: Task): Pick<ContainerRequest, 'replica'> {
  if (hasPrimaryCheck(task.spec) || isOneOff(task)) return {};
  const { serviceId, slot } = task;
  // A stack's name cannot have a slash.
  const stack = stackOf(task.serviceAnnotations) || `/${serviceId}`;
  return { replica: { stack, serviceId, slot } };
}

function logOf(task: Task, defaults: NodeDefaults): { log?: LogSettings; logConfig?: LogConfig } {
  const logConfig = logWithDefaults(task.logDriver ?? task.spec?.logDriver, defaults);
  const isPlain = logConfig.name === fileLogDriver && Object.keys(logConfig.options).length === 0;
  return isPlain ? {} : { log: effectiveLogSettings(logConfig), logConfig };
}

/** These say which stack or project a container belongs to, and what it may use of its node. */
const reservedLabel = /^(com\.docker\.(stack|swarm|compose)|shoal)\./;

/**
 * The labels that a task takes from its image. An image of `docker commit` has the reserved labels
 * of its container, which would show the task's events to the users of another stack.
 */
function inheritedLabels(labels: RequestInput['imageLabels'] = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(labels).filter(([name]) => !reservedLabel.test(name)));
}

function swarmLabels(task: Task): Record<string, string> {
  return {
    'com.docker.swarm.task': '',
    [taskIdLabel]: task.id,
    'com.docker.swarm.task.name': taskName(task),
    'com.docker.swarm.node.id': task.nodeId,
    'com.docker.swarm.service.id': task.serviceId,
    'com.docker.swarm.service.name': task.serviceAnnotations?.name ?? '',
  };
}

/** Variables of the spec come last and take precedence. */
function environment(task: Task, spec: ContainerSpec, context: TemplateContext): string[] {
  return [
    ...resourceVariables(task.assignedGenericResources),
    ...expandTemplates(spec.env, context),
  ];
}

/** Reads the agent's own file, even if a mount of the spec hides it in the container. */
function secretEnvOf(
  spec: ContainerSpec,
  mounts: readonly MountRequest[],
): Pick<ContainerRequest, 'secretEnv'> {
  const secretEnv = secretVariablesOf(spec).map(({ target, ...variable }) => {
    const path = posix.resolve(secretsDirectory, target);
    const mount = mounts.find((one) => one.isInternal && one.target === path);
    const reference = spec.secrets.find(({ file }) => file?.name === target);
    const { source } = must(mount, 'each secret has a file');
    return { ...variable, source, secret: reference?.secretName ?? target };
  });
  return secretEnv.length === 0 ? {} : { secretEnv };
}

/** `DOCKER_RESOURCE_GPU=uuid1,uuid2`: the generic resources that the task was assigned. */
function resourceVariables(assigned: readonly GenericResource[]): string[] {
  const byKind = new Map<string, string[]>();
  for (const { namedResourceSpec: named, discreteResourceSpec: discrete } of assigned) {
    const kind = named?.kind ?? discrete?.kind;
    if (kind === undefined) continue;
    byKind.getOrInsertComputed(kind, () => []).push(named?.value ?? String(discrete?.value ?? 0));
  }
  return [...byKind].map(
    ([kind, values]) => `DOCKER_RESOURCE_${kind.toUpperCase()}=${values.join(',')}`,
  );
}

/** Omits the agent's own file where the spec has a mount at the same path. */
function firstMountPerTarget(mounts: readonly MountRequest[]): MountRequest[] {
  const targets = new Set<string>();
  return mounts.filter(({ target }) => {
    const isFirst = !targets.has(target);
    targets.add(target);
    return isFirst;
  });
}

function resources(task: Task, spec: ContainerSpec): ResourceRequest {
  const { limits, swapBytes, memorySwappiness } = task.spec?.resources ?? {};
  const swappiness = memorySwappiness?.value ?? -1;
  const memoryBytes = limits?.memoryBytes ?? 0;
  return {
    nanoCpus: limits?.nanoCpus ?? 0,
    memoryBytes,
    memorySwapBytes: memoryAndSwap(memoryBytes, swapBytes?.value),
    pids: spec.pidsLimit,
    ...(swappiness < 0 ? {} : { swappiness }),
  };
}

/** The spec counts swap alone, the kernel memory and swap together; -1 means no limit in both. */
function memoryAndSwap(memoryBytes: number, swapBytes: number | undefined): number {
  if (swapBytes === undefined || memoryBytes === 0) return 0;
  return swapBytes < 0 ? -1 : memoryBytes + swapBytes;
}

/** Undefined for the node's default. */
function seccompProfile(privileges: Privileges | undefined): string | undefined {
  const seccomp = privileges?.seccomp;
  switch (seccomp?.mode) {
    case PrivilegesSeccompOptsSeccompMode.UNCONFINED:
      return 'unconfined';
    case PrivilegesSeccompOptsSeccompMode.CUSTOM:
      return Buffer.from(seccomp.profile).toString();
    case PrivilegesSeccompOptsSeccompMode.DEFAULT:
    case undefined:
      return undefined;
  }
}
