/** The options of shoald, checked and converted. Pure. */

import type { LogLevel } from '#lib/log';
import { parseDuration } from '#lib/text/duration';
import { msPerSecond, nsPerMs } from '#lib/time-units';
import type { NodeDefaults } from '#machine/containers/defaults';
import { type RegistrySettings, registrySettings } from '#machine/images/registry-client/settings';
import { proxyUrl } from '#machine/images/registry-client/transport/proxy';
import { cgroupPathOf } from '#machine/runtime/access';
import { restartMsMax } from '#model/base/limits';
import type { NetworkOptions } from '#services/daemon/api/access/tls/options';
import { parseMetricsAddress } from '#services/daemon/metrics/address';
import { type NatsOptions, natsOptionsOf } from '#services/daemon/nats/options';
import type { HostPort } from '#services/shared/host/address';
import { parseHelperRule } from './credential-helpers.ts';
import { isTcpHost, networkOptionsOf } from './network-flags.ts';
import { type ReadFile, readNodeDefaults } from './node-defaults.ts';
import { type OptionReader, unusable, withCode } from './option-reader.ts';

const restartDefaultMs = 120_000;
const shutdownDefaultMs = 90_000;
const pruneDefaultPercent = 85;
export const ownSocket = 'unix:///run/shoal/docker.sock';
/** Where other programs expect the API by default. */
export const dockerSocket = 'unix:///run/docker.sock';
/** Docker's name for sockets that systemd passes to the daemon. */
export const inheritedSockets = 'fd://';

export interface Flags {
  readonly dataRoot: string;
  readonly execRoot: string;
  readonly pidfile: string;
  /** Sockets of the API: `unix:///path`, or `fd://` for those that systemd passes. */
  readonly hosts: readonly string[];
  /** Served as well, unless another engine uses them. */
  readonly optionalHosts: readonly string[];
  /** The API on `tcp://` addresses; undefined for none. */
  readonly network: NetworkOptions | undefined;
  /** Name or id of the group that may use the sockets; empty means Docker's group, if it exists. */
  readonly group: string;
  /** How long the node keeps its tasks while the daemon restarts. */
  readonly restartMs: number;
  /** How long containers have to stop when the machine shuts down. */
  readonly shutdownMs: number;
  /** Above this use of the disk, unused images and build cache are removed; 0 for never. */
  readonly pruneThresholdPercent: number;
  /** Turns the condition `disk-filling` off. */
  readonly ignoresFilling: boolean;
  /** Socket of a running containerd; if empty, the daemon starts its own. */
  readonly containerd: string;
  readonly logLevel: LogLevel;
  /** `key=value` labels of this engine, matched by `engine.labels.*` constraints. */
  readonly labels: readonly string[];
  readonly defaultAdvertiseAddr: string;
  readonly metricsAddr: HostPort | undefined;
  readonly cgroupParent: string;
  readonly registries: RegistrySettings;
  readonly defaults: NodeDefaults;
  /** Undefined without `--nats-url`. */
  readonly nats: NatsOptions | undefined;
}

/** Environment variables of the process. */
export type Environment = Readonly<Record<string, string | undefined>>;

export interface FlagsDeps {
  readonly environment: Environment;
  readonly readFile: ReadFile;
}

/** Returns the flags with defaults. `read` keeps the problems: call its `finish` before any use. */
export function flagsOf(read: OptionReader, { environment, readFile }: FlagsDeps): Flags {
  // With only tcp:// the usual sockets stay: the first user is added there.
  const sockets = read.each('host', hostOf).filter((host) => !isTcpHost(host));
  const areHostsGiven = sockets.length > 0;
  const level = read.parse('log-level', levelOf) ?? 'info';
  return {
    dataRoot: read.text('data-root', '/var/lib/shoal'),
    execRoot: read.text('exec-root', '/run/shoal'),
    pidfile: read.text('pidfile', '/run/shoal/shoald.pid'),
    hosts: areHostsGiven ? sockets : [ownSocket],
    optionalHosts: areHostsGiven ? [] : [dockerSocket],
    network: read.check(undefined, () => networkOptionsOf(read)),
    group: read.text('group'),
    restartMs: read.parse('restart-timeout', restartMsOf) ?? restartDefaultMs,
    shutdownMs: read.parse('shutdown-timeout', shutdownMsOf) ?? shutdownDefaultMs,
    pruneThresholdPercent: read.parse('prune-threshold', pruneThresholdOf) ?? pruneDefaultPercent,
    ignoresFilling: environment.SHOAL_DISK_FILLING === 'ignore',
    containerd: read.text('containerd'),
    logLevel: read.flag('debug') === true ? 'debug' : level,
    labels: read.each('label', labelOf),
    defaultAdvertiseAddr: read.text('swarm-default-advertise-addr'),
    metricsAddr: read.check(undefined, () => parseMetricsAddress(read.text('metrics-addr'))),
    cgroupParent: read.parse('cgroup-parent', cgroupParentOf) ?? '/shoal',
    nats: read.check(undefined, () => natsOptionsOf((name) => read.text(name))),
    registries: registriesOf(read, environment),
    defaults: readNodeDefaults(read, readFile),
  };
}

function hostOf(host: string): string {
  if (host === 'unix://') return dockerSocket;
  if (host.startsWith('unix:///') || host === inheritedSockets || isTcpHost(host)) return host;
  throw unusable(`${host}: only unix:///path, tcp://host:port and fd:// are supported`);
}

function registriesOf(read: OptionReader, environment: Environment): RegistrySettings {
  // Proxy variables exist in both cases; upper case takes precedence, as for dockerd.
  const variable = (name: string): string =>
    environment[name] || environment[name.toLowerCase()] || '';
  return registrySettings({
    insecure: read.list('insecure-registry'),
    mirrors: read
      .each('registry-mirror', (mirror) => registrySettings({ mirrors: [mirror] }).mirrors)
      .flat(),
    credentialHelpers: read.each('registry-credential-helper', parseHelperRule),
    proxies: {
      http: read.parse('http-proxy', proxyUrl) ?? variable('HTTP_PROXY'),
      https: read.parse('https-proxy', proxyUrl) ?? variable('HTTPS_PROXY'),
      none: read.text('no-proxy', variable('NO_PROXY')),
    },
    authoritiesFile: environment.SSL_CERT_FILE ?? '',
  });
}

function labelOf(label: string): string {
  if (/^[^=\s]+=.*$/.test(label)) return label;
  throw unusable(`${label} must be key=value`);
}

/** Converts the name of a slice, as dockerd takes it with systemd, and leaves paths as they are. */
function cgroupParentOf(parent: string): string {
  return /^[^/]+\.slice$/.test(parent) ? cgroupPathOf(parent) : parent;
}

function restartMsOf(value: string): number {
  const ms = withCode(() => parseDuration(value)) / nsPerMs;
  if (ms <= restartMsMax) return ms;
  throw unusable(`${value} must be at most 1h: drain the node for longer work`);
}

function shutdownMsOf(value: string): number {
  if (/^\d{1,6}$/.test(value)) return Number(value) * msPerSecond;
  throw unusable(`${value} must be a number of seconds`);
}

function pruneThresholdOf(value: string): number {
  const percent = /^(\d{1,2}|100)%?$/.exec(value)?.[1];
  if (percent !== undefined) return Number(percent);
  throw unusable(`${value} must be a whole percentage such as 85, or 0 for never`);
}

/** Levels of dockerd that shoald does not have, and the nearest one. */
const otherLevels: ReadonlyMap<string, LogLevel> = new Map([
  ['trace', 'debug'],
  ['warning', 'warn'],
  ['fatal', 'error'],
  ['panic', 'error'],
]);

function levelOf(value: string): LogLevel {
  const level = otherLevels.get(value.toLowerCase()) ?? value.toLowerCase();
  if (level === 'debug' || level === 'info' || level === 'warn' || level === 'error') return level;
  throw unusable(`${value} must be debug, info, warn or error`);
}
