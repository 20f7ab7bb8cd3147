/**
 * The `Config` and `HostConfig` that `docker inspect` shows: what was requested, completed from the
 * image and the defaults. Clients can send them back to create the same container again.
 */

import type { ShownContainer, StandaloneRequest } from '#machine/containers/standalone/types';
import type { Healthcheck } from '#machine/images/registry-client/image-config';
import type { ImageInfo } from '#machine/images/types';
import { maskedPaths, readonlyPaths } from '#machine/oci/spec';
import type { ContainerRequest } from '#machine/runtime/types';
import { clearsEntrypoint } from '#model/base/entrypoint';
import { fileLogDriver } from '#model/logging/log-driver';
import type { Reader } from '../reader.ts';
import { isolationJson } from './access.ts';
import { cgroupModeOf, isUnset, withoutUnset } from './unsupported.ts';

export type JsonObject = Readonly<Record<string, unknown>>;
type ImageDefaults = Pick<ImageInfo, 'config' | 'labels' | 'volumes' | 'healthcheck'>;

/** The part of a request that the image may complete. Empty values were not set. */
export type RequestedConfig = Pick<
  ContainerRequest,
  'hostname' | 'user' | 'env' | 'command' | 'args' | 'workingDirectory' | 'labels' | 'stopSignal'
>;

const keyOf = (entry: string): string => entry.split('=', 1)[0] ?? '';
export const listOrNull = (values: readonly string[]) => (values.length === 0 ? null : values);

/** A set as Go writes it: `{"80/tcp": {}}`. */
export function keySet(keys: readonly string[]): JsonObject {
  return Object.fromEntries(keys.map((key) => [key, {}]));
}

/** A variable without a value removes the image's variable of that name. */
function environmentOf(
  env: readonly string[],
  image: ImageDefaults | undefined,
): readonly string[] {
  const own = new Set(env.map(keyOf));
  return [...env, ...(image?.config.env ?? []).filter((entry) => !own.has(keyOf(entry)))];
}

export function configWithImage(requested: RequestedConfig, image: ImageDefaults | undefined) {
  const { command, args } = requested;
  // A new entrypoint drops the image's command, which was written for the old one.
  const inherited = command.length === 0 ? (image?.config.cmd ?? []) : [];
  const entrypoint = command.length > 0 ? command : (image?.config.entrypoint ?? []);
  const stopSignal = requested.stopSignal || image?.config.stopSignal;
  const exposed = image?.config.exposedPorts ?? [];
  return {
    Hostname: requested.hostname,
    Domainname: '',
    User: requested.user || (image?.config.user ?? ''),
    AttachStdin: false,
    AttachStdout: false,
    AttachStderr: false,
    ...(exposed.length === 0 ? {} : { ExposedPorts: keySet(exposed) }),
    Tty: false,
    OpenStdin: false,
    StdinOnce: false,
    Env: environmentOf(requested.env, image),
    Cmd: listOrNull(args.length > 0 ? args : inherited),
    Volumes: image === undefined || image.volumes.length === 0 ? null : keySet(image.volumes),
    WorkingDir: requested.workingDirectory || (image?.config.workingDirectory ?? ''),
    Entrypoint: clearsEntrypoint(command) ? null : listOrNull(entrypoint),
    OnBuild: null,
    Labels: { ...image?.labels, ...requested.labels },
    ...(stopSignal ? { StopSignal: stopSignal } : {}),
  };
}

/** Fields that are shown as they were sent. The image has no part in them. */
const echoedFields = [
  ...['Domainname', 'AttachStdin', 'AttachStdout', 'AttachStderr', 'StdinOnce', 'Image'],
  ...['StopTimeout', 'Tty', 'OpenStdin', 'NetworkDisabled', 'MacAddress'],
] as const;

/** Whether the body asks to run without the image's entrypoint. */
export function resetsEntrypoint(config: Reader): boolean {
  const sent = config.raw('Entrypoint');
  return Array.isArray(sent) && sent.length <= 1 && !sent[0];
}

/** The healthcheck as Docker shows it, with durations in nanoseconds. */
export function healthcheckJson(check: Healthcheck) {
  return {
    Test: check.test,
    Interval: check.intervalMs * 1e6,
    Timeout: check.timeoutMs * 1e6,
    StartPeriod: check.startPeriodMs * 1e6,
    StartInterval: check.startIntervalMs * 1e6,
    Retries: check.retries,
  };
}

const healthFields = ['Test', 'Interval', 'Timeout', 'StartPeriod', 'StartInterval', 'Retries'];

/** The image's check completes the requested one field by field. */
function mergedHealthcheck(config: Reader, image: ImageDefaults | undefined): JsonObject {
  const inherited = image?.healthcheck && withoutUnset(healthcheckJson(image.healthcheck));
  return withoutUnset({
    Healthcheck: { ...inherited, ...sentFields(config.object('Healthcheck'), healthFields) },
  });
}

function sentConfig(config: Reader, request: StandaloneRequest, image: ImageDefaults | undefined) {
  const shown: JsonObject = configWithImage(
    { ...request, hostname: request.place.hostname },
    image,
  );
  const union = (name: 'ExposedPorts' | 'Volumes'): JsonObject => {
    const sent = config.raw(name);
    if (isUnset(sent)) return {};
    return { [name]: { ...(shown[name] as JsonObject | undefined), ...(sent as JsonObject) } };
  };
  return {
    ...shown,
    ...sentFields(config, echoedFields),
    ...(resetsEntrypoint(config) ? { Entrypoint: [], Cmd: request.command } : {}),
    ...mergedHealthcheck(config, image),
    ...union('ExposedPorts'),
    ...union('Volumes'),
  };
}

/** Fields in which zero or false is a choice. */
const optionalFields = new Set(['StopTimeout', 'Init']);

/** The given fields, as far as they were set. */
function sentFields(reader: Reader, names: readonly string[]): JsonObject {
  const sent = names.map((name) => [name, reader.raw(name)] as const);
  return Object.fromEntries(
    sent.filter(([name, value]) =>
      optionalFields.has(name) ? value !== undefined : !isUnset(value),
    ),
  );
}

/** What `docker inspect` shows of a new container for as long as it exists. */
export function inspectConfigOf(
  config: Reader,
  host: Reader,
  request: StandaloneRequest,
  { image, cgroupVersion }: { image: ImageDefaults | undefined; cgroupVersion: string },
): ShownContainer {
  return {
    config: sentConfig(config, request, image),
    hostConfig: {
      ...defaultHostConfig(cgroupVersion),
      ...sentFields(host, hostFields),
      ...resolvedHostFields(host, request),
      ...isolationJson(request.access ?? {}),
    },
  };
}

/** Fields of which Docker shows the resulting value, not the requested one. */
function resolvedHostFields(host: Reader, { resources, restart }: StandaloneRequest): JsonObject {
  const { memoryBytes, memorySwapBytes } = resources;
  const log = host.object('LogConfig');
  const swappiness = host.raw('MemorySwappiness');
  return {
    LogConfig: {
      Type: log.text('Type') || fileLogDriver,
      Config: log.raw('Config') ?? {},
    },
    RestartPolicy: { Name: restart.name, MaximumRetryCount: restart.retriesMax },
    MemorySwap: memorySwapBytes === 0 ? memoryBytes * 2 : memorySwapBytes,
    MemorySwappiness: swappiness === -1 || swappiness === undefined ? null : swappiness,
  };
}

/**
 * The `HostConfig` of a container for which only an image was given. Some empty lists are null and
 * some are not, as in Docker.
 */
const hostDefaults = {
  Binds: null,
  ContainerIDFile: '',
  LogConfig: { Type: 'json-file', Config: {} },
  NetworkMode: 'default',
  PortBindings: {},
  RestartPolicy: { Name: 'no', MaximumRetryCount: 0 },
  AutoRemove: false,
  VolumeDriver: '',
  VolumesFrom: null,
  ConsoleSize: [0, 0],
  CapAdd: null,
  CapDrop: null,
  Dns: [],
  DnsOptions: [],
  DnsSearch: [],
  ExtraHosts: null,
  GroupAdd: null,
  IpcMode: 'private',
  Cgroup: '',
  Links: null,
  OomScoreAdj: 0,
  PidMode: '',
  Privileged: false,
  PublishAllPorts: false,
  ReadonlyRootfs: false,
  SecurityOpt: null,
  UTSMode: '',
  UsernsMode: '',
  ShmSize: 67_108_864,
  Runtime: 'runc',
  Isolation: '',
  CpuShares: 0,
  Memory: 0,
  NanoCpus: 0,
  CgroupParent: '',
  BlkioWeight: 0,
  BlkioWeightDevice: [],
  BlkioDeviceReadBps: [],
  BlkioDeviceWriteBps: [],
  BlkioDeviceReadIOps: [],
  BlkioDeviceWriteIOps: [],
  CpuPeriod: 0,
  CpuQuota: 0,
  CpuRealtimePeriod: 0,
  CpuRealtimeRuntime: 0,
  CpusetCpus: '',
  CpusetMems: '',
  Devices: [],
  DeviceCgroupRules: null,
  DeviceRequests: null,
  KernelMemory: 0,
  KernelMemoryTCP: 0,
  MemoryReservation: 0,
  MemorySwap: 0,
  MemorySwappiness: null,
  OomKillDisable: false,
  PidsLimit: null,
  Ulimits: [],
  CpuCount: 0,
  CpuPercent: 0,
  IOMaximumIOps: 0,
  IOMaximumBandwidth: 0,
  MaskedPaths: maskedPaths,
  ReadonlyPaths: readonlyPaths,
} as const;

const hostFields = [
  ...Object.keys(hostDefaults),
  ...['Mounts', 'Tmpfs', 'Sysctls', 'Init'],
  'Annotations',
];

export function defaultHostConfig(cgroupVersion: string) {
  return { ...hostDefaults, CgroupnsMode: cgroupModeOf(cgroupVersion) };
}
