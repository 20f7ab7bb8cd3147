/** Derives the spec of a one-off task from that of a service or a task. Pure. */

import { stackLabel } from '#model/access/roles';
import { parseImageReference } from '#model/base/image-reference';
import { durationOfMs } from '#model/base/time';
import { noLogDriver } from '#model/logging/log-driver';
import { attachmentsOf } from '#model/network/network';
import { checkLabels } from '#model/probes/common';
import { stopGraceMs } from '#model/service/defaults';
import { settings } from '#model/settings/table';
import { entriesOf } from '#model/settings/values';
import {
  ContainerSpec,
  type CreateOneOffTaskRequest,
  Driver,
  HealthConfig,
  type Mount,
  MountType,
  OneOffVolumes,
  Resources,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type ServiceSpec,
  type Task,
  TaskSpec,
} from '#proto/gen/swarm';

/** A shell ignores the stop signal, and would otherwise outlast its user by the whole grace period. */
const stopGraceMsMax = 3_000;

const debugLabels: readonly string[] = [
  stackLabel,
  settings.privileged.name,
  settings.runtime.name,
];

/** As for `exec`, the output goes only to the user, and the command runs once. */
const likeExec = {
  logDriver: Driver.create({ name: noLogDriver }),
  restart: RestartPolicy.create({ condition: RestartPolicyRestartCondition.NONE }),
};

/** The variables of a spec are templates, and those of the request are plain text. */
function literal(entry: string): string {
  return entry.replaceAll('{{', '{{"{{"}}');
}

/** What the request sets in both kinds of container. */
function withRequest(base: ContainerSpec, request: CreateOneOffTaskRequest): ContainerSpec {
  const { entrypoint, command } = request;
  return {
    ...base,
    command: entrypoint.length > 0 ? entrypoint : base.command,
    args: entrypoint.length + command.length > 0 ? command : base.args,
    env: [...base.env, ...request.env.map(literal)],
    dir: request.dir || base.dir,
    user: request.user || base.user,
    tty: request.tty,
    openStdin: request.openStdin,
    healthcheck: HealthConfig.create({ test: ['NONE'] }),
  };
}

function pick(labels: ContainerSpec['labels'], isKept: (name: string) => boolean) {
  return Object.fromEntries(Object.entries(labels).filter(([name]) => isKept(name)));
}

/** A variable of the request replaces one from a secret, which otherwise may have no plain value. */
function runLabelsOf(
  { labels }: ContainerSpec,
  { env }: CreateOneOffTaskRequest,
): ContainerSpec['labels'] {
  const isSetting = (name: string): boolean =>
    name.startsWith('shoal.') && !checkLabels.includes(name);
  const kept = pick(labels, (name) => name === stackLabel || isSetting(name));
  const { name } = settings.secretEnv;
  if (kept[name] === undefined) return kept;
  const isReplaced = (entry: string): boolean =>
    env.some((given) => entry.startsWith(`${given.split('=', 1)[0]}=`));
  return {
    ...kept,
    [name]: entriesOf(kept[name])
      .filter((entry) => !isReplaced(entry))
      .join(','),
  };
}

function mountsOf(mounts: readonly Mount[], volumes: OneOffVolumes): readonly Mount[] {
  return mounts.flatMap((mount) => {
    const { type, source } = mount;
    const isShared = type === MountType.BIND || (type === MountType.VOLUME && source !== '');
    if (!isShared || volumes === OneOffVolumes.WRITABLE) return mount;
    return volumes === OneOffVolumes.NONE ? [] : { ...mount, readonly: true };
  });
}

/**
 * The spec for `service run`. It leaves out what would attract traffic: aliases, the hostname, and
 * the labels that proxies look for. It reserves no processor and memory, so that it fits on the node
 * of a replica.
 */
export function runSpecOf(service: ServiceSpec, request: CreateOneOffTaskRequest): TaskSpec {
  const { container = ContainerSpec.create(), resources, placement } = service.task ?? {};
  const generic = resources?.reservations?.generic ?? [];
  return TaskSpec.create({
    ...likeExec,
    container: {
      ...withRequest(container, request),
      hostname: '',
      labels: runLabelsOf(container, request),
      mounts: mountsOf(container.mounts, request.volumes),
      stopGracePeriod: durationOfMs(Math.min(stopGraceMs(service.task), stopGraceMsMax)),
    },
    networks: attachmentsOf(service.task, service).map((one) => ({ ...one, aliases: [] })),
    resources: resources && { ...resources, reservations: Resources.create({ generic }) },
    placement: placement && { ...placement, maxReplicas: 0 },
  });
}

/** The login of the target goes only to the registry that it is for. */
function debugLoginOf(
  target: ContainerSpec,
  { debugImage, registryAuth }: CreateOneOffTaskRequest,
): ContainerSpec['pullOptions'] {
  if (registryAuth !== '') return { registryAuth };
  const domainOf = (image: string): string => parseImageReference(image).domain;
  return domainOf(debugImage) === domainOf(target.image) ? target.pullOptions : undefined;
}

/**
 * The spec for `service debug`. The kernel shows a process's files only to one with the same
 * capabilities and security profile, so it has those of the target. The node adds the target's user.
 */
export function debugSpecOf({ spec }: Task, request: CreateOneOffTaskRequest): TaskSpec {
  const target = spec?.container ?? ContainerSpec.create();
  const base = ContainerSpec.create({
    image: request.debugImage,
    pullOptions: debugLoginOf(target, request),
    labels: pick(target.labels, (name) => debugLabels.includes(name)),
    capabilityAdd: [...new Set([...target.capabilityAdd, ...request.capabilityAdd])],
    capabilityDrop: target.capabilityDrop,
    privileges: target.privileges,
    init: { value: false },
    stopSignal: 'SIGHUP',
    stopGracePeriod: durationOfMs(stopGraceMsMax),
  });
  return TaskSpec.create({ ...likeExec, container: withRequest(base, request) });
}
