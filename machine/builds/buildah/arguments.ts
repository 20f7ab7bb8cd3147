/** The command line of `buildah build`. */

import type { LentNetwork } from '../../containers/standalone/types.ts';
import { platformText } from '../../images/registry-client/platform.ts';
import type { BuildahCall } from '../dockerfile/host.ts';
import type { BuildRequest, StepLimits } from '../types.ts';
import type { SharedPath } from './sandbox.ts';

/** Where the parts of one build are on the node. */
export interface BuildPlaces
  extends Pick<BuildahCall, 'context' | 'directories' | 'secrets' | 'agents' | 'runtime'> {
  readonly dockerfile: string;
  readonly runtimeState: string;
  readonly cgroup: string;
  /** Undefined if no step runs a command. */
  readonly network: LentNetwork | undefined;
}

const always = [
  // The OCI format has no HEALTHCHECK, SHELL and ONBUILD.
  '--format=docker',
  '--isolation=oci',
  '--pull=never',
  '--force-rm',
  '--identity-label=false',
  '--skip-unused-stages=false',
  // The client has applied .dockerignore.
  '--ignorefile=/dev/null',
  // Steps get the proxies in the client's build arguments, not the daemon's.
  '--http-proxy=false',
  // Docker's default set has these, too.
  '--cap-add=AUDIT_WRITE,MKNOD,NET_RAW,SYS_CHROOT',
];

function limitArguments(limits: StepLimits): readonly string[] {
  const values = {
    memory: limits.memoryBytes,
    'memory-swap': limits.memorySwapBytes,
    'cpu-shares': limits.cpuShares,
    'cpu-period': limits.cpuPeriodUs,
    'cpu-quota': limits.cpuQuotaUs,
    'cpuset-cpus': limits.cpusetCpus,
    'cpuset-mems': limits.cpusetMems,
    'shm-size': limits.shmBytes,
  };
  return [
    ...Object.entries(values).flatMap(([name, value]) => (value ? `--${name}=${value}` : [])),
    ...limits.ulimits.map(({ name, soft, hard }) => `--ulimit=${name}=${soft}:${hard}`),
  ];
}

function networkArguments(network: LentNetwork | undefined): readonly string[] {
  if (network === undefined) return ['--network=none'];
  return [
    `--network=${network.netnsPath || 'host'}`,
    '--no-hosts',
    '--dns=none',
    ...['/etc/hosts', '/etc/resolv.conf'].map((path) => `--volume=${network.files[path]}:${path}`),
  ];
}

/** What buildah must see of these places. */
export function sharedPaths(places: BuildPlaces): readonly SharedPath[] {
  const { context, directories, dockerfile, secrets, agents, network, runtime, runtimeState } =
    places;
  const named = [directories, secrets, agents].flatMap((paths) => [...paths.values()]);
  const read = [context, dockerfile, ...named, ...(runtime.startsWith('/') ? [runtime] : [])];
  const written = [runtimeState, network?.netnsPath || [], Object.values(network?.files ?? {})];
  return [
    ...read.map((path): SharedPath => ({ path, access: 'ro' })),
    ...written.flat().map((path): SharedPath => ({ path, access: 'rw' })),
  ];
}

export function buildArguments(
  request: Pick<BuildRequest, 'platform' | 'squashes' | 'limits'>,
  places: BuildPlaces,
): readonly string[] {
  return [
    'build',
    ...always,
    `--layers=${!request.squashes}`,
    ...(request.platform === undefined ? [] : [`--platform=${platformText(request.platform)}`]),
    ...[...places.directories].map(([name, path]) => `--build-context=${name}=${path}`),
    ...[...places.agents].map(([id, path]) => `--ssh=${id}=${path}`),
    ...[...places.secrets].map(([id, path]) => `--secret=id=${id},src=${path}`),
    ...limitArguments(request.limits),
    ...networkArguments(places.network),
    `--cgroup-parent=${places.cgroup}`,
    `--runtime=${places.runtime}`,
    `--runtime-flag=root=${places.runtimeState}`,
    `--file=${places.dockerfile}`,
    places.context,
  ];
}
