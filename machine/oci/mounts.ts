/**
 * The mounts of a container: the defaults that Linux programs expect, and those of the request. A
 * requested mount replaces a default mount with the same target.
 */
import { posix } from 'node:path';
import { ShoalError } from '#lib/errors';
import type { NodeAccess } from '../runtime/access.ts';
import type { MountRequest } from '../runtime/types.ts';
import type { OciLinux, OciMount } from './oci.ts';

function virtualMount(type: string, destination: string, options: readonly string[]): OciMount {
  return { destination, type, source: type, options };
}

const defaults: readonly OciMount[] = [
  virtualMount('proc', '/proc', ['nosuid', 'noexec', 'nodev']),
  virtualMount('tmpfs', '/dev', ['nosuid', 'strictatime', 'mode=755', 'size=65536k']),
  virtualMount('devpts', '/dev/pts', [
    'nosuid',
    'noexec',
    'newinstance',
    'ptmxmode=0666',
    'mode=0620',
    'gid=5',
  ]),
  virtualMount('sysfs', '/sys', ['nosuid', 'noexec', 'nodev', 'ro']),
  virtualMount('cgroup', '/sys/fs/cgroup', ['ro', 'nosuid', 'noexec', 'nodev']),
  virtualMount('mqueue', '/dev/mqueue', ['nosuid', 'noexec', 'nodev']),
];

export function shmOptions(bytes: number | undefined): readonly string[] {
  return ['nosuid', 'noexec', 'nodev', 'mode=1777', `size=${bytes || '65536k'}`];
}

/** A /dev/shm that the container shares with others. */
export function shmBind(source: string): OciMount {
  return { destination: '/dev/shm', type: 'bind', source, options: ['rbind', 'rprivate'] };
}

function defaultsFor(access: NodeAccess): readonly OciMount[] {
  const { isPrivileged = false, hasWritableCgroups = isPrivileged, namespaces } = access;
  const mounts = defaults.map((mount) => {
    const isWritable = mount.type === 'cgroup' ? hasWritableCgroups : isPrivileged;
    return isWritable
      ? { ...mount, options: mount.options.filter((each) => each !== 'ro') }
      : mount;
  });
  if (namespaces?.ipc === 'none') return mounts;
  if (namespaces?.ipc === 'host') return [...mounts, shmBind('/dev/shm')];
  const options = shmOptions(access.shmBytes);
  return [...mounts, { destination: '/dev/shm', type: 'tmpfs', source: 'shm', options }];
}

/** The path of the init program in the container, the same as with Docker. */
export const initTarget = '/sbin/docker-init';

const propagations = new Set([
  'private',
  'rprivate',
  'shared',
  'rshared',
  'slave',
  'rslave',
  'unbindable',
  'runbindable',
]);

/**
 * The propagation that the container's root needs, as in Docker: a shared mount passes mounts of the
 * container on to the node only if the root is shared, too.
 */
export function rootPropagationOf(
  requests: readonly MountRequest[],
): OciLinux['rootfsPropagation'] {
  const hasOption = (...wanted: readonly string[]): boolean =>
    requests.some(({ options }) => options.some((option) => wanted.includes(option)));
  if (hasOption('shared', 'rshared')) return 'shared';
  return hasOption('slave', 'rslave') ? 'rslave' : undefined;
}

function renderBind(mount: Pick<MountRequest, 'source' | 'target' | 'options'>): OciMount {
  const options = [...mount.options];
  if (!options.some((option) => option === 'bind' || option === 'rbind')) options.unshift('rbind');
  // The default would be the propagation of the node's directory, which is often shared.
  if (!options.some((option) => propagations.has(option))) options.push('rprivate');
  return { destination: mount.target, type: 'bind', source: mount.source, options };
}

function renderTmpfs(mount: MountRequest): OciMount {
  const secure = ['nosuid', 'nodev', 'noexec'].filter(
    (option) => !mount.options.includes(option) && !mount.options.includes(option.slice(2)),
  );
  return virtualMount('tmpfs', mount.target, [...secure, ...mount.options]);
}

function renderMount(mount: MountRequest): OciMount {
  if (!mount.target.startsWith('/')) {
    throw new ShoalError(
      'invalid_argument',
      `mount target ${JSON.stringify(mount.target)} must be an absolute path`,
    );
  }
  return mount.type === 'tmpfs' ? renderTmpfs(mount) : renderBind(mount);
}

function depth(mount: OciMount): number {
  return mount.destination.split('/').filter((part) => part !== '').length;
}

export function renderMounts(
  requests: readonly MountRequest[],
  initPath: string | undefined,
  access: NodeAccess = {},
): readonly OciMount[] {
  const wanted = requests.map(renderMount);
  if (initPath !== undefined) {
    wanted.push(renderBind({ target: initTarget, source: initPath, options: ['bind', 'ro'] }));
  }
  // A directory of the node comes with its own mounts: /dev with terminals, /sys with all cgroups.
  const bound = wanted
    .filter(({ type }) => type === 'bind')
    .map(({ destination }) => posix.join(destination, '/'));
  const kept = defaultsFor(access).filter(
    ({ destination }) => !bound.some((directory) => destination.startsWith(directory)),
  );
  return replaceMounts(kept, wanted);
}

/** Sorts parents before children, because a mount hides earlier mounts below its target. */
export function replaceMounts(
  mounts: readonly OciMount[],
  wanted: readonly OciMount[],
): readonly OciMount[] {
  const taken = new Set(wanted.map((mount) => mount.destination));
  const kept = mounts.filter((mount) => !taken.has(mount.destination));
  return [...kept, ...wanted].sort((a, b) => depth(a) - depth(b));
}
