/**
 * Finds the setting with which a container cannot have its own user namespace. Each function returns
 * the first such reason, or undefined. Pure.
 */
import { ShoalError } from '#lib/errors';
import { type ContainerSpec, type Mount, MountType } from '#proto/gen/swarm';
import { capabilityName } from '../kernel/names.ts';
import { isNativeRuntime } from '../service/runtimes.ts';
import { settings, topicOf } from '../settings/table.ts';
import { idCount, tooHigh } from './ids.ts';

/** The way out of each refusal. */
export const hostAdvice = `let an admin choose the node's (--userns host, userns_mode: host, or the label ${settings.userns.name}=host)`;

/** `subject` is the service or the container. */
export function cannotBePrivate(subject: string, reason: string): ShoalError {
  const message = `${subject} cannot have its own user namespace, because ${reason}`;
  return new ShoalError('failed_precondition', `${message}: change that, or ${hostAdvice}`);
}

/** These act on what the namespace owns. All others would silently have no effect. */
const ownCapabilities: ReadonlySet<string> = new Set([
  ...['CHOWN', 'DAC_OVERRIDE', 'DAC_READ_SEARCH', 'FOWNER', 'FSETID', 'SETFCAP', 'SETPCAP'],
  ...['SETGID', 'SETUID', 'KILL', 'IPC_OWNER', 'SYS_CHROOT', 'SYS_PTRACE', 'AUDIT_WRITE'],
  ...['NET_ADMIN', 'NET_BIND_SERVICE', 'NET_BROADCAST', 'NET_RAW'],
]);

/** Older kernels hide all others from such a namespace, or let only the node's root write them. */
const ownSysctl = /^net[./]ipv[46][./](?!(route|vs)[./])/;

function mountObstacle({
  type,
  source,
  target,
  readonly,
  volumeOptions,
}: Mount): string | undefined {
  const { name = '', options = {} } = volumeOptions?.driverConfig ?? {};
  if (
    type === MountType.VOLUME &&
    (!['', 'local'].includes(name) || Object.keys(options).length > 0)
  )
    return withDriverOrOptions(source || `at ${target}`);
  if (type !== MountType.BIND) return undefined;
  if (/\.sock(et)?$/.test(source)) return `it mounts the node's socket ${source}`;
  return readonly ? undefined : writableBind(source);
}

export function writableBind(source: string): string {
  return `its bind mount of ${source} is not read-only`;
}

export function withDriverOrOptions(name: string): string {
  return `its volume ${name} has a driver or options`;
}

export const hostNetwork = "it is on the node's network";

/** The settings that services and the containers of `docker run` have in the same form. */
export function sharedObstacle(
  spec: Pick<ContainerSpec, 'user' | 'groups' | 'capabilityAdd' | 'sysctls' | 'mounts'>,
): string | undefined {
  const id = [...spec.user.split(':'), ...spec.groups].find((one) => Number(one) >= idCount);
  if (id !== undefined) return `its user or group ${id} ${tooHigh}`;
  const added = spec.capabilityAdd.find((one) => !ownCapabilities.has(capabilityName(one) ?? ''));
  if (added !== undefined) return `it adds the capability ${added}, which acts on the node`;
  const sysctl = Object.keys(spec.sysctls).find((name) => !ownSysctl.test(name));
  if (sysctl !== undefined) return `it sets the sysctl ${sysctl}`;
  return spec.mounts.map(mountObstacle).find(Boolean);
}

export function serviceObstacle(spec: ContainerSpec, isOnHostNetwork: boolean): string | undefined {
  const access = topicOf(settings.privileged).find(
    ({ name, initial }) => (spec.labels[name] ?? initial) !== initial,
  );
  if (access !== undefined) return `it has host access (${access.name})`;
  if (isOnHostNetwork) return hostNetwork;
  const runtime = spec.labels[settings.runtime.name];
  if (runtime && !isNativeRuntime(runtime)) return `it has the runtime ${runtime}`;
  const { file } =
    [...spec.secrets, ...spec.configs].find(
      (one) => Math.max(Number(one.file?.uid ?? 0), Number(one.file?.gid ?? 0)) >= idCount,
    ) ?? {};
  return file ? `the owner of its file ${file.name} ${tooHigh}` : sharedObstacle(spec);
}
