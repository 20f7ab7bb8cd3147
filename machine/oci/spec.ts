/**
 * Renders the OCI runtime spec of a container from the request, the image's defaults and the
 * capabilities of the node. The same input always gives the same text. `run-spec/` adds devices and
 * the namespaces of other containers at each start.
 */

import { posix } from 'node:path';
import { assert } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { definedFields } from '#lib/objects';
import { isWasm } from '#model/base/platform';
import type { ImageDefaults } from '../images/registry-client/image-config.ts';
import type { ContainerRequest } from '../runtime/types.ts';
import { allCapabilities, renderCapabilities, resolveCapabilities } from './capabilities.ts';
import { mergeCommandLine, mergeEnvironment, mergeWorkingDirectory } from './command.ts';
import { deadlineHook } from './deadline.ts';
import type { HostCapabilities } from './host-capabilities.ts';
import { renderResources, renderRlimits, renderSysctls } from './limits.ts';
import { initTarget, renderMounts, rootPropagationOf } from './mounts.ts';
import { hasOwnNamespace, renderNamespaces } from './namespaces.ts';
import type { OciLinux, OciProcess, OciRlimit, OciSpec } from './oci.ts';
import { renderSeccomp } from './seccomp.ts';
import { resolveUser, type UserDatabase } from './user.ts';
import { asModule } from './wasm.ts';

const ociVersion = '1.0.2';
/** RLIM_INFINITY as text, because it is too large for a JavaScript number. */
const rlimitInfinity = '18446744073709551615';

/** Paths below /proc and /sys that reveal information about the node. */
export const maskedPaths: readonly string[] = [
  '/proc/asound',
  '/proc/acpi',
  '/proc/interrupts',
  '/proc/kcore',
  '/proc/keys',
  '/proc/latency_stats',
  '/proc/timer_list',
  '/proc/timer_stats',
  '/proc/sched_debug',
  '/proc/scsi',
  '/sys/firmware',
  '/sys/devices/virtual/powercap',
];
/** Paths that could change the node. */
export const readonlyPaths: readonly string[] = [
  '/proc/bus',
  '/proc/fs',
  '/proc/irq',
  '/proc/sys',
  '/proc/sysrq-trigger',
];

export interface SpecInput {
  readonly request: ContainerRequest;
  readonly image: ImageDefaults;
  readonly users: UserDatabase;
  readonly info: HostCapabilities;
  /** The parent of the container's cgroup, e.g. `/shoal`. */
  readonly cgroupParent: string;
}

function initOf({ request, info }: SpecInput): string | undefined {
  if (!request.init) return undefined;
  if (info.initPath !== undefined) return info.initPath;
  throw new ShoalError(
    'failed_precondition',
    `container ${request.name} asks for an init process, but this node has no tini, docker-init ` +
      'or catatonit: install one of them or run the service without --init',
  );
}

/** Returns `unconfined`, the name of a profile, or undefined if the node has no AppArmor. */
function appArmorOf({ request, info }: SpecInput): string | undefined {
  if (info.appArmorProfile === undefined) return undefined;
  return request.appArmorProfile || (request.isPrivileged ? 'unconfined' : info.appArmorProfile);
}

function renderProcess(input: SpecInput, capabilities: readonly string[]): OciProcess {
  const { request, image, users, info } = input;
  const line = mergeCommandLine(request, image);
  const apparmorProfile = appArmorOf(input);
  const { columns = 0, rows = 0 } = request.terminalSize ?? {};
  return {
    terminal: request.tty,
    ...(columns > 0 && rows > 0 ? { consoleSize: { height: rows, width: columns } } : {}),
    user: resolveUser(request.user || image.user, request.groups, users),
    args: initOf(input) === undefined ? line : [initTarget, '--', ...line],
    env: mergeEnvironment(request, image),
    cwd: mergeWorkingDirectory(request, image),
    capabilities: renderCapabilities(capabilities),
    rlimits: renderRlimits(request.ulimits, info),
    noNewPrivileges: request.noNewPrivileges,
    oomScoreAdj: request.oomScoreAdj,
    ...(apparmorProfile === undefined ? {} : { apparmorProfile }),
  };
}

function renderProtectedPaths({
  request,
  info,
}: SpecInput): Pick<OciLinux, 'maskedPaths' | 'readonlyPaths'> {
  if (request.isPrivileged) return { maskedPaths: [], readonlyPaths: [] };
  const masked = request.maskedPaths ?? maskedPaths;
  return {
    maskedPaths: masked.length === 0 ? [] : [...masked, ...info.thermalPaths],
    readonlyPaths: request.readonlyPaths ?? readonlyPaths,
  };
}

function renderLinux(input: SpecInput, capabilities: readonly string[]): OciLinux {
  const { request, info } = input;
  const { seccompProfile, isPrivileged, cgroupParent = input.cgroupParent } = request;
  const isUnfiltered = isPrivileged && (seccompProfile === 'default' || seccompProfile === '');
  const seccomp = isUnfiltered ? undefined : renderSeccomp(seccompProfile, capabilities, info);
  const rootfsPropagation = rootPropagationOf(request.mounts);
  return {
    cgroupsPath: posix.join(cgroupParent, request.id),
    namespaces: renderNamespaces(request, info.cgroupVersion),
    resources: renderResources(request.resources, info),
    sysctl: renderSysctls(request.sysctls, request),
    ...renderProtectedPaths(input),
    ...definedFields({ rootfsPropagation, seccomp }),
  };
}

/** `ALL` stands for those that the node can give. One that is named is never left out. */
function capabilitiesOf({ request, info }: SpecInput): readonly string[] {
  const { capabilityAdd, capabilityDrop, isPrivileged } = request;
  const wanted = resolveCapabilities(capabilityAdd, capabilityDrop, info.capabilityLast);
  if (isPrivileged) return allCapabilities(info);
  const hasAll = capabilityAdd.some((name) => name.toUpperCase() === 'ALL');
  return hasAll ? allCapabilities(info).filter((name) => wanted.includes(name)) : wanted;
}

/** Errors: invalid_argument (the request), failed_precondition (the node does not support it). */
export function renderSpec(given: SpecInput): OciSpec {
  const { platform } = given.image;
  const request = platform && isWasm(platform) ? asModule(given.request) : given.request;
  const input = { ...given, request };
  const capabilities = capabilitiesOf(input);
  const hasHostname = request.hostname !== '' && hasOwnNamespace(request, 'uts');
  return {
    ociVersion,
    process: renderProcess(input, capabilities),
    root: { path: 'rootfs', readonly: request.readOnlyRoot },
    ...(hasHostname ? { hostname: request.hostname } : {}),
    ...(request.annotations === undefined ? {} : { annotations: request.annotations }),
    mounts: renderMounts(request.mounts, initOf(input), request),
    linux: renderLinux(input, capabilities),
    ...(request.runMsMax ? { hooks: { createRuntime: [deadlineHook(request.runMsMax)] } } : {}),
  };
}

function rlimitText({ type, soft, hard }: OciRlimit): string {
  // Parsed from JSON, infinity is this number as well.
  const number = (value: number): string =>
    value >= Number(rlimitInfinity) ? rlimitInfinity : String(value);
  return `{"type":${JSON.stringify(type)},"hard":${number(hard)},"soft":${number(soft)}}`;
}

/** Renders rlimits separately, because infinity needs all 64 bits. */
export function processJson({ rlimits, ...process }: OciProcess): string {
  const text = JSON.stringify(process);
  return `{"rlimits":[${rlimits.map(rlimitText).join(',')}],${text.slice(1)}`;
}

export function specJson({ process, ...spec }: OciSpec): string {
  const text = JSON.stringify(spec);
  const head = `{"ociVersion":${JSON.stringify(spec.ociVersion)},`;
  assert(text.startsWith(head), 'a specification begins with its version');
  return `${head}"process":${processJson(process)},${text.slice(head.length)}`;
}
