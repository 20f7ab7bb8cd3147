/**
 * The command line of shoald, with dockerd's names for options of the same meaning. Options may
 * also be in the JSON file of --config-file; an option in both places is an error, as for dockerd.
 */

import { parseArgs } from 'node:util';
import { type RegistrySettings, registrySettings } from '#agent/containerd/registry/settings';
import { proxyUrl } from '#agent/containerd/registry/transport/proxy';
import { explain, ShoalError } from '#lib/errors';
import type { LogLevel } from '#lib/log';
import { parseDuration } from '#lib/text/duration';
import { jsonProblem } from '#lib/text/json-problem';
import { restartMsMax } from '#proto/model/limits';
import type { NetworkOptions } from '#services/api/access/tls/options';
import {
  type NatsSettings,
  natsOptions,
  natsSettingsOf,
  natsUsage,
} from '#services/events/settings';
import { parseMetricsAddress } from '#services/metrics/address';
import type { HostPort } from '#services/node/address';
import { isTcpHost, networkOptionsOf } from './network-flags.ts';

const nsPerMs = 1_000_000;
const msPerSecond = 1_000;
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
  /** Socket of a running containerd; if empty, the daemon starts its own. */
  readonly containerd: string;
  readonly logLevel: LogLevel;
  /** `key=value` labels of this engine, matched by `engine.labels.*` constraints. */
  readonly labels: readonly string[];
  readonly defaultAdvertiseAddr: string;
  readonly metricsAddr: HostPort | undefined;
  readonly cgroupParent: string;
  readonly registries: RegistrySettings;
  /** Undefined without `--nats-url`. */
  readonly nats: NatsSettings | undefined;
}

export const options = {
  'data-root': { type: 'string' },
  group: { type: 'string', short: 'G' },
  'restart-timeout': { type: 'string' },
  'shutdown-timeout': { type: 'string' },
  'prune-threshold': { type: 'string' },
  'exec-root': { type: 'string' },
  pidfile: { type: 'string', short: 'p' },
  host: { type: 'string', short: 'H', multiple: true },
  'tls-san': { type: 'string', multiple: true },
  tls: { type: 'boolean' },
  tlsverify: { type: 'boolean' },
  tlscacert: { type: 'string' },
  tlscert: { type: 'string' },
  tlskey: { type: 'string' },
  containerd: { type: 'string' },
  'config-file': { type: 'string' },
  debug: { type: 'boolean', short: 'D' },
  'log-level': { type: 'string', short: 'l' },
  label: { type: 'string', multiple: true },
  'swarm-default-advertise-addr': { type: 'string' },
  'metrics-addr': { type: 'string' },
  'cgroup-parent': { type: 'string' },
  'insecure-registry': { type: 'string', multiple: true },
  'registry-mirror': { type: 'string', multiple: true },
  'http-proxy': { type: 'string' },
  'https-proxy': { type: 'string' },
  'no-proxy': { type: 'string' },
  ...natsOptions,
  help: { type: 'boolean', short: 'h' },
  version: { type: 'boolean', short: 'v' },
} as const;

type OptionName = keyof typeof options;
type Values = Partial<Record<OptionName, string | boolean | readonly string[]>>;

/** Keys that are plural in the config file, as in dockerd's daemon.json. */
const plurals: Readonly<Record<string, OptionName>> = {
  hosts: 'host',
  labels: 'label',
  'tls-sans': 'tls-san',
  'insecure-registries': 'insecure-registry',
  'registry-mirrors': 'registry-mirror',
};
/** Options that are numbers in the config file. */
const numeric = new Set<OptionName>(['shutdown-timeout', 'prune-threshold', 'nats-replicas']);
/** Keys of daemon.json for which this daemon supports only one value. */
const fixedSettings: Readonly<Record<string, string | boolean>> = {
  'live-restore': true,
  'storage-driver': 'overlay2',
  'userland-proxy': false,
  experimental: false,
};
const proxyOptions: readonly string[] = ['http-proxy', 'https-proxy', 'no-proxy'];
/** Options that are valid on the command line only. */
const commandLineOnly = new Set<OptionName>(['config-file', 'help', 'version']);

export const usage = `Usage: shoald [OPTIONS]

The daemon of a Shoal node

Options:
      --config-file string                   JSON file with the same options
      --containerd string                    Socket of a containerd to use
                                             (default: start one)
  -D, --debug                                Same as --log-level debug
  -l, --log-level string                     Logging level (debug, info, warn,
                                             error) (default "info")
      --label list                           key=value labels of this engine
      --metrics-addr string                  host:port to serve Prometheus
                                             metrics on
      --swarm-default-advertise-addr string  Default address or interface to
                                             advertise in a swarm
  -h, --help                                 Print usage
  -v, --version                              Print version information and quit

API sockets:
  -H, --host list                            Sockets to listen on: unix:///path,
                                             tcp://host:port for users with TLS,
                                             or fd:// for those of systemd
                                             (default
                                             "unix:///run/shoal/docker.sock",
                                             and unix:///run/docker.sock if no
                                             other engine uses it)
  -G, --group string                         Group for the unix sockets
                                             (default "docker")

TLS for tcp://:
      --tls-san list                         More names and addresses for the
                                             daemon's certificate
      --tlscert string                       Your own certificate for the daemon
      --tlskey string                        Its private key
      --tlscacert string                     Also admit the clients of this
                                             authority, by default as admins
      --tls                                  Use TLS (always on)
      --tlsverify                            Verify clients (always on)

Files and cgroups:
      --data-root string                     Directory of persistent state
                                             (default "/var/lib/shoal")
      --exec-root string                     Directory of runtime files
                                             (default "/run/shoal")
  -p, --pidfile string                       Path of the PID file
                                             (default "/run/shoal/shoald.pid")
      --prune-threshold percent              Remove build cache and unused
                                             images when the disk is fuller;
                                             0 never does (default 85)
      --cgroup-parent string                 Parent cgroup of all containers
                                             (default "/shoal")

Registries:
      --registry-mirror list                 URLs to try first for images of
                                             Docker Hub
      --insecure-registry list               Registries (host[:port] or CIDR)
                                             that may be used without TLS
      --http-proxy string                    Proxy for plain HTTP registries
                                             (default $HTTP_PROXY)
      --https-proxy string                   Proxy for all other registries
                                             (default $HTTPS_PROXY)
      --no-proxy string                      Comma-separated hosts, domains and
                                             networks to reach without a proxy
                                             (default $NO_PROXY)

${natsUsage}
Restarts:
      --restart-timeout duration             Time that tasks wait for a restart
                                             of the daemon; 0 moves them at once
                                             (default 2m0s)
      --shutdown-timeout seconds             Time for containers to stop when
                                             the machine shuts down (default 90)

Example:
  shoald --data-root /srv/shoal --label disk=ssd
`;

function invalid(message: string): ShoalError {
  return new ShoalError('invalid_argument', `${message}\nSee 'shoald --help'.`);
}

/** Parses the command line. Throws `invalid_argument` for an unknown option. */
export function parseCommandLine(args: readonly string[]): Values {
  try {
    const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
    if (positionals.length > 0) throw invalid(`unexpected argument: ${positionals[0]}`);
    return values;
  } catch (error) {
    if (error instanceof ShoalError) throw error;
    throw invalid(error instanceof Error ? error.message : String(error));
  }
}

/** Parses the text of a config file. Errors name `path`. */
export function parseConfigFile(text: string, path: string): Values {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (cause) {
    // The cause stays out of the error: it quotes the file, which may hold a proxy's password.
    const problem = jsonProblem(cause as SyntaxError);
    throw new ShoalError('invalid_argument', `config file ${path} is not JSON: ${problem}`);
  }
  if (typeof json !== 'object' || json === null || Array.isArray(json)) {
    throw new ShoalError('invalid_argument', `config file ${path} must hold a JSON object`);
  }
  const values: Values = {};
  for (const [key, value] of entriesOf(json, path)) {
    if (key in fixedSettings) {
      requireAlways(key, value, path);
      continue;
    }
    const name = (plurals[key] ?? key) as OptionName;
    if (!(name in options) || commandLineOnly.has(name)) {
      throw new ShoalError('invalid_argument', `config file ${path}: unknown option "${key}"`);
    }
    values[name] = checkedValue(name, value, path);
  }
  return values;
}

function requireAlways(key: string, value: unknown, path: string): void {
  if (value === fixedSettings[key]) return;
  const message = `config file ${path}: "${key}" must be ${JSON.stringify(fixedSettings[key])}: shoald supports no other value`;
  throw new ShoalError('invalid_argument', message);
}

/** As in daemon.json, proxy options are in an object of their own. */
function entriesOf(json: object, path: string): readonly (readonly [string, unknown])[] {
  return Object.entries(json).flatMap(([key, value]) => {
    if (proxyOptions.includes(key)) {
      const message = `config file ${path}: "${key}" belongs in "proxies"`;
      throw new ShoalError('invalid_argument', message);
    }
    if (key !== 'proxies') return [[key, value]];
    const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
    const inner = isObject ? Object.entries(value) : [];
    if (isObject && inner.every(([name]) => proxyOptions.includes(name))) return inner;
    const message = `config file ${path}: "proxies" must be an object with ${proxyOptions.join(', ')}`;
    throw new ShoalError('invalid_argument', message);
  });
}

function checkedValue(name: OptionName, value: unknown, path: string): string | boolean | string[] {
  const option: { type: string; multiple?: boolean } = options[name];
  if (option.multiple === true) {
    if (Array.isArray(value) && value.every((item) => typeof item === 'string')) return value;
    const message = `config file ${path}: "${name}" must be a list of strings`;
    throw new ShoalError('invalid_argument', message);
  }
  if (numeric.has(name)) {
    if (typeof value === 'number') return String(value);
    throw new ShoalError('invalid_argument', `config file ${path}: "${name}" must be a number`);
  }
  if (option.type === 'boolean' && typeof value === 'boolean') return value;
  if (option.type === 'string' && typeof value === 'string') return value;
  throw new ShoalError(
    'invalid_argument',
    `config file ${path}: "${name}" must be a ${option.type}`,
  );
}

/** Merges both sources. Throws if an option is set in both. */
export function mergeValues(commandLine: Values, file: Values): Values {
  const both = Object.keys(file).filter((name) => name in commandLine);
  if (both.length > 0) {
    throw invalid(`set both on the command line and in the config file: ${both.join(', ')}`);
  }
  return { ...file, ...commandLine };
}

/** Environment variables of the process. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** Proxy variables exist in both cases; upper case takes precedence, as for dockerd. */
function fromEnvironment(environment: Environment, name: string): string {
  return environment[name] || environment[name.toLowerCase()] || '';
}

/** Returns the flags with defaults. Throws `invalid_argument` for an invalid value. */
export function flagsOf(values: Values, environment: Environment = {}): Flags {
  const text = (name: OptionName, fallback: string): string => {
    const value = values[name];
    return typeof value === 'string' ? value : fallback;
  };
  const list = (name: OptionName): readonly string[] => {
    const value = values[name];
    return Array.isArray(value) ? value : [];
  };
  const proxy = (name: OptionName): string => text(name, '') && proxyUrl(text(name, ''));
  // With only tcp:// the usual sockets stay: the first user is added there.
  const sockets = list('host').filter((host) => !isTcpHost(host));
  const areHostsGiven = sockets.length > 0;
  for (const host of sockets) {
    if (host.startsWith('unix:///') || host === inheritedSockets) continue;
    const offered = 'only unix:///path, tcp://host:port and fd:// are supported';
    throw invalid(`-H ${host}: ${offered}`);
  }
  for (const label of list('label')) {
    if (!/^[^=\s]+=.*$/.test(label)) throw invalid(`--label ${label}: must be key=value`);
  }
  return {
    dataRoot: text('data-root', '/var/lib/shoal'),
    execRoot: text('exec-root', '/run/shoal'),
    pidfile: text('pidfile', '/run/shoal/shoald.pid'),
    hosts: areHostsGiven ? sockets : [ownSocket],
    optionalHosts: areHostsGiven ? [] : [dockerSocket],
    network: networkOptionsOf(
      {
        hosts: list('host'),
        names: list('tls-san'),
        caFile: text('tlscacert', ''),
        certFile: text('tlscert', ''),
        keyFile: text('tlskey', ''),
        isTurnedOff: values.tls === false || values.tlsverify === false,
      },
      invalid,
    ),
    group: text('group', ''),
    restartMs: restartMsOf(text('restart-timeout', '2m')),
    shutdownMs: shutdownMsOf(text('shutdown-timeout', '90')),
    pruneThresholdPercent: pruneThresholdOf(text('prune-threshold', '85')),
    containerd: text('containerd', ''),
    logLevel: levelOf(values),
    labels: list('label'),
    defaultAdvertiseAddr: text('swarm-default-advertise-addr', ''),
    metricsAddr: parseMetricsAddress(text('metrics-addr', '')),
    cgroupParent: text('cgroup-parent', '/shoal'),
    nats: natsSettingsOf((name) => text(name, '')),
    registries: registrySettings({
      insecure: list('insecure-registry'),
      mirrors: list('registry-mirror'),
      proxies: {
        http: proxy('http-proxy') || fromEnvironment(environment, 'HTTP_PROXY'),
        https: proxy('https-proxy') || fromEnvironment(environment, 'HTTPS_PROXY'),
        none: text('no-proxy', fromEnvironment(environment, 'NO_PROXY')),
      },
      authoritiesFile: environment.SSL_CERT_FILE ?? '',
    }),
  };
}

function restartMsOf(value: string): number {
  let ms: number;
  try {
    ms = parseDuration(value) / nsPerMs;
  } catch (error) {
    throw invalid(`--restart-timeout: ${explain(error)}`);
  }
  if (ms <= restartMsMax) return ms;
  throw invalid(`--restart-timeout ${value}: must be at most 1h: drain the node for longer work`);
}

function shutdownMsOf(value: string): number {
  if (/^\d{1,6}$/.test(value)) return Number(value) * msPerSecond;
  throw invalid(`--shutdown-timeout ${value}: must be a number of seconds`);
}

function pruneThresholdOf(value: string): number {
  const percent = /^(\d{1,2}|100)%?$/.exec(value)?.[1];
  if (percent !== undefined) return Number(percent);
  throw invalid(
    `--prune-threshold ${value}: must be a whole percentage such as 85, or 0 for never`,
  );
}

function levelOf(values: Values): LogLevel {
  const level = values.debug === true ? 'debug' : (values['log-level'] ?? 'info');
  if (level === 'debug' || level === 'info' || level === 'warn' || level === 'error') return level;
  throw invalid(`--log-level ${String(level)}: must be debug, info, warn or error`);
}
