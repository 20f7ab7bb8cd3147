/** The answers to `docker info` and `docker version`. */

import { builtInDefaults, type NodeDefaults } from '#machine/containers/defaults';
import type { RegistrySettings } from '#machine/images/registry-client/settings';
import { maskPassword } from '#machine/images/registry-client/transport/proxy';
import type { DamagedImage } from '#machine/images/types';
import { cdiDirectories } from '#machine/runtime/access';
import type { OciRuntimes } from '#machine/runtime/oci-runtimes';
import type { RuntimeFeatures } from '#machine/runtime/types';
import { logDrivers } from '#model/logging/log-driver';
import type { CodedWarning } from '#model/reasons/lacks';
import { slowRuntimeCode } from '#model/service/runtimes';
import type { Cluster } from '#proto/gen/swarm';
import type { EngineInfo, SwarmMembership } from '../backend.ts';
import { apiVersion, dockerRelease, minApiVersion } from '../http/versions.ts';
import { clusterInfoJson } from './cluster.ts';
import { damageText } from './image.ts';
import { ifSet } from './meta.ts';
import { genericResource } from './spec/common.ts';

export interface RuntimeVersions {
  readonly containerd: string;
  readonly runc: string;
}

interface ContainerCounts extends Readonly<Record<'running' | 'paused' | 'stopped', number>> {
  /** Those other than runc that the containers were created with. */
  readonly runtimes: ReadonlySet<string>;
}

/** Information from the container runtime. Parts that did not arrive in time are undefined. */
export interface RuntimeInfo {
  readonly features: RuntimeFeatures;
  readonly ociRuntimes: Omit<OciRuntimes, 'look'>;
  readonly versions: RuntimeVersions | undefined;
  readonly containers: ContainerCounts | undefined;
  readonly images: number | undefined;
  readonly damagedImages: readonly DamagedImage[];
}

export function swarmInfoJson(info: SwarmMembership, cluster: Cluster | undefined) {
  const managers = info.remoteManagers.map(({ nodeId, addr }) => ({ NodeID: nodeId, Addr: addr }));
  return {
    NodeID: info.nodeId,
    NodeAddr: info.nodeAddr,
    LocalNodeState: info.state,
    ControlAvailable: info.controlAvailable,
    Error: info.error,
    RemoteManagers: managers.length === 0 ? null : managers,
    ...ifSet('GatewayRange', info.gatewayRange ?? ''),
    ...ifSet('Nodes', info.nodes),
    ...ifSet('Managers', info.managers),
    ...(cluster === undefined ? {} : { Cluster: clusterInfoJson(cluster) }),
    ...(info.warnings.length === 0 ? {} : { Warnings: info.warnings }),
  };
}

function runtimeWarnings({ ociRuntimes: { fallbackReason } }: RuntimeInfo): CodedWarning[] {
  const message = `Containers start more slowly with runc, the default because ${fallbackReason}`;
  return fallbackReason === '' ? [] : [{ code: slowRuntimeCode, subject: '', message }];
}

function missingRuntimes({ containers, ociRuntimes }: RuntimeInfo): string[] {
  const missing = [...(containers?.runtimes ?? [])].filter((name) => ociRuntimes.isMissing(name));
  return missing.map(
    (name) =>
      `WARNING: containers need the runtime ${name}, which is missing: ` +
      'they cannot run commands, start or be removed until you install it again',
  );
}

function warningsOf(machine: EngineInfo, runtime: RuntimeInfo): readonly string[] | null {
  const noAnswer =
    runtime.containers === undefined || runtime.images === undefined
      ? ['WARNING: the container runtime does not answer: counts of containers are missing']
      : [];
  const damaged = runtime.damagedImages.map((image) => `WARNING: ${damageText(image)}`);
  // A default that does not work is a condition of the node, and a crun that was only found is unasked.
  const { configured = [] } = machine.defaults?.runtimes ?? {};
  const broken = runtime.ociRuntimes.known
    .filter(
      (one) => one.problem && !one.isDefault && configured.some(({ name }) => name === one.name),
    )
    .map(({ name, problem }) => `WARNING: the runtime ${name} does not work: ${problem}`);
  const warnings = [
    ...machine.warnings,
    ...runtime.features.warnings,
    ...broken,
    ...missingRuntimes(runtime),
    ...runtimeWarnings(runtime).map(({ message }) => `WARNING: ${message}`),
    ...damaged,
    ...noAnswer,
  ];
  return warnings.length === 0 ? null : warnings;
}

/** Only those that work. */
function runtimesJson({ ociRuntimes: { known, defaultName } }: RuntimeInfo) {
  const entries = known
    .filter(({ problem }) => problem === '')
    .map(({ name, path, runsWasm }) => {
      return [name, { path, ...(runsWasm && { status: { wasm: 'wasmedge' } }) }] as const;
    });
  return { Runtimes: Object.fromEntries(entries), DefaultRuntime: defaultName };
}

/** Resources that the kernel can limit. Clients warn about the others. */
function limitsJson({ controllers, hasSwapLimit, cgroupVersion }: RuntimeFeatures) {
  return {
    MemoryLimit: controllers.has('memory'),
    SwapLimit: hasSwapLimit,
    CpuCfsPeriod: controllers.has('cpu'),
    CpuCfsQuota: controllers.has('cpu'),
    CPUShares: controllers.has('cpu'),
    CPUSet: controllers.has('cpuset'),
    PidsLimit: controllers.has('pids'),
    IPv4Forwarding: true,
    OomKillDisable: cgroupVersion === 1 && controllers.has('memory'),
    CDISpecDirs: cdiDirectories,
    LiveRestoreEnabled: true,
    ExperimentalBuild: false,
  };
}

function securityOptions(
  { hasAppArmor, hasSeccomp, cgroupVersion }: RuntimeFeatures,
  { seccomp, noNewPrivileges }: NodeDefaults,
): string[] {
  return [
    ...(hasAppArmor ? ['name=apparmor'] : []),
    ...(hasSeccomp ? [`name=seccomp,profile=${seccomp.name}`] : []),
    ...(cgroupVersion === 2 ? ['name=cgroupns'] : []),
    ...(noNewPrivileges ? ['name=no-new-privileges'] : []),
  ];
}

/** The fields that the operator's defaults for containers and networks decide. */
function defaultsJson(features: RuntimeFeatures, defaults = builtInDefaults) {
  const pools = defaults.addressing.pools.map(({ base, size }) => ({ Base: base, Size: size }));
  const resources = defaults.genericResources.map((each) => genericResource.encode(each));
  return {
    LoggingDriver: defaults.log.name,
    GenericResources: resources.length === 0 ? null : resources,
    SecurityOptions: securityOptions(features, defaults),
    ...(pools.length === 0 ? {} : { DefaultAddressPools: pools }),
  };
}

/** Registries on loopback addresses may always use plain HTTP. */
const loopbackBlocks = ['127.0.0.0/8', '::1/128'];

function registriesJson({ insecure, mirrors }: RegistrySettings) {
  const indexJson = (Name: string, Mirrors: readonly string[], isHub: boolean) =>
    [Name, { Name, Mirrors, Secure: isHub, Official: isHub }] as const;
  const hosts = insecure.filter((entry) => !entry.includes('/'));
  return {
    AllowNondistributableArtifactsCIDRs: null,
    AllowNondistributableArtifactsHostnames: null,
    InsecureRegistryCIDRs: [...loopbackBlocks, ...insecure.filter((entry) => entry.includes('/'))],
    IndexConfigs: Object.fromEntries([
      indexJson('docker.io', mirrors, true),
      ...hosts.map((host) => indexJson(host, [], false)),
    ]),
    Mirrors: mirrors.length === 0 ? null : mirrors,
  };
}

/**
 * The version for tools that demand a recent Engine, such as `29.0.0+shoal-0-4-0`. Shoal's own has
 * dashes there, because cAdvisor refuses a text with two dotted versions.
 */
function engineVersionOf({ version }: EngineInfo): string {
  return `${dockerRelease}+shoal-${version.replaceAll(/[^a-z0-9]/gi, '-')}`;
}

export function infoJson(
  machine: EngineInfo,
  runtime: RuntimeInfo,
  swarm: ReturnType<typeof swarmInfoJson>,
  now: { readonly text: string; readonly eventListeners: number },
) {
  const { running = 0, paused = 0, stopped = 0 } = runtime.containers ?? {};
  return {
    ID: machine.daemonId,
    Containers: running + paused + stopped,
    ContainersRunning: running,
    ContainersPaused: paused,
    ContainersStopped: stopped,
    Images: runtime.images ?? 0,
    Driver: 'overlayfs',
    DriverStatus: [['driver-type', 'io.containerd.snapshotter.v1']],
    Plugins: {
      Volume: ['local', ...(machine.volumePlugins ?? [])],
      Network: ['bridge', 'host', 'macvlan', 'null', 'overlay'],
      Authorization: null,
      Log: logDrivers,
    },
    ...limitsJson(runtime.features),
    Debug: machine.debug,
    NFd: 0,
    NGoroutines: 0,
    SystemTime: now.text,
    ...defaultsJson(runtime.features, machine.defaults),
    CgroupDriver: 'cgroupfs',
    CgroupVersion: machine.cgroupVersion,
    NEventsListener: now.eventListeners,
    KernelVersion: machine.kernelVersion,
    OperatingSystem: machine.operatingSystem,
    OSVersion: '',
    OSType: 'linux',
    Architecture: machine.architecture,
    IndexServerAddress: 'https://index.docker.io/v1/',
    RegistryConfig: registriesJson(machine.registries),
    NCPU: machine.cpus,
    MemTotal: machine.memoryBytes,
    DockerRootDir: machine.dataRoot,
    HttpProxy: maskPassword(machine.registries.proxies.http),
    HttpsProxy: maskPassword(machine.registries.proxies.https),
    NoProxy: machine.registries.proxies.none,
    Name: machine.hostname,
    Labels: machine.labels,
    ServerVersion: engineVersionOf(machine),
    ShoalVersion: machine.version,
    ...runtimesJson(runtime),
    Swarm: swarm,
    Isolation: '',
    InitBinary: '',
    ContainerdCommit: { ID: runtime.versions?.containerd ?? '' },
    RuncCommit: { ID: runtime.versions?.runc ?? '' },
    InitCommit: { ID: '' },
    Warnings: warningsOf(machine, runtime),
    ShoalWarnings: [...(machine.codedWarnings ?? []), ...runtimeWarnings(runtime)].map(
      ({ code, subject, message }) => ({
        Code: code,
        Subject: subject,
        Message: message,
      }),
    ),
  };
}

/** Go's names for architectures, where they differ from the kernel's. */
const goArchitectures: Readonly<Record<string, string>> = {
  x86_64: 'amd64',
  aarch64: 'arm64',
  armv7l: 'arm',
};

export function versionJson(
  machine: EngineInfo,
  versions: RuntimeVersions | undefined,
  nodeVersion: string,
) {
  const arch = goArchitectures[machine.architecture] ?? machine.architecture;
  const engine = {
    ApiVersion: apiVersion,
    MinAPIVersion: minApiVersion,
    Arch: arch,
    GitCommit: machine.gitCommit,
    // The client prints this as the daemon's Go version.
    GoVersion: `node ${nodeVersion}`,
    KernelVersion: machine.kernelVersion,
    Os: 'linux',
    BuildTime: '',
  };
  const others = Object.entries({ Shoal: machine.version, ...versions });
  return {
    Platform: { Name: 'Shoal' },
    Components: [
      {
        Name: 'Engine',
        Version: engineVersionOf(machine),
        Details: { ...engine, Experimental: 'false' },
      },
      ...others.map(([name, version]) => ({ Name: name, Version: version, Details: {} })),
    ],
    Version: engineVersionOf(machine),
    ShoalVersion: machine.version,
    ...engine,
  };
}
