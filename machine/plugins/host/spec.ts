/**
 * The OCI spec of a plugin. As in Docker, it runs as root with the default capabilities and those
 * of its config, and without a seccomp or AppArmor profile, which would keep it from mounting.
 */
import { ShoalError } from '#lib/errors';
import { applyEdits, type GrantedDevice } from '../../oci/edits.ts';
import type { HostCapabilities } from '../../oci/host-capabilities.ts';
import type { OciMount, OciSpec } from '../../oci/oci.ts';
import { renderSpec } from '../../oci/spec.ts';
import { emptyUserDatabase } from '../../oci/user.ts';
import type { ContainerRequest, MountRequest } from '../../runtime/types.ts';
import type { PluginMount } from '../config.ts';
import type { PluginSettings } from '../settings.ts';
import type { PluginRecord } from '../types.ts';

/** Where a plugin creates its socket. */
const socketsInside = '/run/docker/plugins';

export interface PluginSpecInput {
  readonly record: PluginRecord;
  /** With the sources of bind mounts as this node has them. */
  readonly settings: PluginSettings;
  readonly devices: readonly GrantedDevice[];
  /** Directories of the node. */
  readonly sockets: string;
  readonly propagated: string;
  /** Those of /etc/hosts and /etc/resolv.conf that the node has. */
  readonly networkFiles: readonly string[];
  readonly info: HostCapabilities;
  readonly cgroupParent: string;
}

export function isBind({ Type, Options }: PluginMount): boolean {
  return Type === 'bind' || Options.includes('bind') || Options.includes('rbind');
}

function bind(source: string, target: string, options: readonly string[]): MountRequest {
  return { type: 'bind', source, target, options };
}

function bindsOf(input: PluginSpecInput): MountRequest[] {
  const { PropagatedMount, Network } = input.record.config;
  const own = input.settings.Mounts.filter(isBind).map(({ Source, Destination, Options }) => {
    const hasPropagation = Options.some((option) => /^r?(shared|slave|private)$/.test(option));
    // A plugin that watches a directory of the node expects to see later mounts in it.
    return bind(Source ?? '', Destination, hasPropagation ? Options : [...Options, 'rslave']);
  });
  const networkFiles = Network.Type === '' ? [] : input.networkFiles;
  return [
    ...(PropagatedMount === '' ? [] : [bind(input.propagated, PropagatedMount, ['rshared'])]),
    ...own,
    bind(input.sockets, socketsInside, []),
    ...networkFiles.map((path) => bind(path, path, ['ro'])),
  ];
}

function otherMount({ Source, Destination, Type, Options }: PluginMount): OciMount {
  return { destination: Destination, type: Type, source: Source || Type, options: Options };
}

function requestOf(input: PluginSpecInput): ContainerRequest {
  const { id, name, config } = input.record;
  const command = [...config.Entrypoint, ...input.settings.Args];
  if (!command[0]) {
    throw new ShoalError('failed_precondition', 'its config has no entrypoint and no args');
  }
  return {
    ...{ id, name, image: name, command, args: [], env: input.settings.Env },
    ...{ workingDirectory: config.WorkDir, user: '', groups: [], hostname: '', labels: {} },
    ...{ tty: false, openStdin: false, readOnlyRoot: false, init: false, stopSignal: '' },
    ...{ ulimits: [], sysctls: {}, oomScoreAdj: 0, noNewPrivileges: false, netnsPath: '' },
    resources: { nanoCpus: 0, memoryBytes: 0, memorySwapBytes: 0, pids: 0 },
    capabilityAdd: config.Linux.Capabilities,
    capabilityDrop: [],
    seccompProfile: 'unconfined',
    appArmorProfile: 'unconfined',
    mounts: bindsOf(input),
    namespaces: {
      ...(config.PidHost ? { pid: 'host' } : {}),
      ...(config.IpcHost ? { ipc: 'host' } : {}),
      // Docker gives every other type, `bridge` too, a namespace without a way out.
      ...(config.Network.Type === 'host' ? {} : { network: 'private' }),
    },
  };
}

/** Errors: failed_precondition. */
export function renderPluginSpec(input: PluginSpecInput): OciSpec {
  const { record, settings, devices, info, cgroupParent } = input;
  const base = renderSpec({
    request: requestOf(input),
    image: { entrypoint: [], cmd: [], env: [], workingDirectory: '', user: '', stopSignal: '' },
    users: emptyUserDatabase,
    info,
    cgroupParent,
  });
  const mounts = settings.Mounts.filter((mount) => !isBind(mount)).map(otherMount);
  const spec = applyEdits(base, { devices, mounts });
  if (!record.config.Linux.AllowAllDevices) return spec;
  const resources = { ...spec.linux.resources, devices: [{ allow: true, access: 'rwm' }] };
  return { ...spec, linux: { ...spec.linux, resources } };
}
