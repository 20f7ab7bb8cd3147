/**
 * What a container may use of its node and of other containers. Without any of these fields it is
 * fully isolated. Devices and other containers are looked up at each start.
 */
import { posix } from 'node:path';
import type { DeviceMapping } from '#model/kernel/devices';
import type { GpuRequest } from '#model/settings/types/gpus';

export type NamespaceKind = 'pid' | 'ipc' | 'uts' | 'cgroup' | 'network';

/**
 * Whose namespace a container uses: its own, the node's, or that of a running container. For IPC
 * only: `shareable` is its own that others may join, and `none` is its own without /dev/shm.
 */
export type NamespaceMode = 'private' | 'host' | 'shareable' | 'none' | `container:${string}`;

export interface NodeAccess {
  /** The name of one of the node's OCI runtimes; absent for its default. */
  readonly runtime?: string;
  /** All capabilities and devices, a writable /sys, and no default seccomp or AppArmor profile. */
  readonly isPrivileged?: boolean;
  readonly devices?: readonly DeviceMapping[];
  /** Access to devices that appear later, such as `c 189:* rwm`. */
  readonly deviceRules?: readonly string[];
  /** Names of the Container Device Interface, such as `nvidia.com/gpu=0`. */
  readonly cdiDevices?: readonly string[];
  readonly gpus?: readonly GpuRequest[];
  /** The size of the container's own /dev/shm; zero or absent for 64 MiB. */
  readonly shmBytes?: number;
  /** `network` only takes `container:ID`, which replaces the request's `netnsPath`. */
  readonly namespaces?: Readonly<Partial<Record<NamespaceKind, NamespaceMode>>>;
  /** Replaces the default list of hidden paths below /proc and /sys. */
  readonly maskedPaths?: readonly string[];
  /** Replaces the default list of read-only paths below /proc. */
  readonly readonlyPaths?: readonly string[];
  readonly hasWritableCgroups?: boolean;
  /** A path from the root of the hierarchy; absent for the node's default. */
  readonly cgroupParent?: string;
}

/** A device of a later directory replaces one of the same name. */
export const cdiDirectories: readonly string[] = ['/etc/cdi', '/var/run/cdi'];

/** Converts a path or the name of a slice to a path. systemd keeps `a-b.slice` in `a.slice`. */
export function cgroupPathOf(parent: string): string {
  const words = /^([^/-][^/]*)\.slice$/.exec(parent)?.[1]?.split('-');
  const slices = words?.map((_, index) => `${words.slice(0, index + 1).join('-')}.slice`);
  return posix.join('/', ...(slices ?? [parent]));
}

const peerPrefix = 'container:';

/** The container that a mode names; undefined for other modes. */
export function peerOf(mode: string | undefined): string | undefined {
  return mode?.startsWith(peerPrefix) ? mode.slice(peerPrefix.length) : undefined;
}
