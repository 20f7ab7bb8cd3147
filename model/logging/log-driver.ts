/**
 * The log settings of a container, from the driver's name and options. Whatever the driver, nodes
 * keep the output in files of limited size: `docker logs` reads them, and the drivers that send it
 * elsewhere use them as their buffer.
 */
import { isShoalError, ShoalError } from '#lib/errors';
import type { Driver } from '#proto/gen/swarm';
import { fluentdOptionNames, parseFluentdOptions } from './fluentd-options.ts';
import { gelfOptionNames, parseGelfOptions } from './gelf-options.ts';
import { checkOriginOptions, originOptionNames } from './log-origin.ts';
import {
  booleanOf,
  integerOf,
  invalidOption,
  isTrue,
  type LogOptions,
  sizeOf,
} from './option-values.ts';
import { parseSyslogOptions, syslogOptionNames } from './syslog-options.ts';

export const fileLogDriver = 'json-file';
/** Whether the driver keeps logs in files on the node, which every node supports. */
export function isFileLogDriver(name = ''): boolean {
  return ['', fileLogDriver, 'local'].includes(name);
}

/** With this driver, no log is kept. */
export const noLogDriver = 'none';

interface RemoteDriver {
  readonly optionNames: readonly string[];
  /** Throws for an invalid value. */
  check(options: LogOptions): void;
}

/** The drivers that send lines to a log server. */
const remoteDrivers = {
  fluentd: { optionNames: fluentdOptionNames, check: parseFluentdOptions },
  gelf: { optionNames: gelfOptionNames, check: parseGelfOptions },
  journald: { optionNames: [], check: () => {} },
  syslog: { optionNames: syslogOptionNames, check: parseSyslogOptions },
} as const satisfies Record<string, RemoteDriver>;

export type RemoteLogDriver = keyof typeof remoteDrivers;

export function isRemoteLogDriver(name: string): name is RemoteLogDriver {
  return Object.hasOwn(remoteDrivers, name);
}

/** All drivers with a log, as `docker info` lists them. */
export const logDrivers: readonly string[] = [
  ...Object.keys(remoteDrivers),
  ...[fileLogDriver, 'local'],
].sort();

/** Docker's error for a log that `hasReadableLog` denies. */
export const unreadableLogText = 'configured logging driver does not support reading';

/** The path of a socket on the node that must exist before a container starts; else undefined. */
export function localLogSocket(
  { driver, options = {} }: LogSettings,
  journalSocket: string,
): string | undefined {
  if (driver === 'journald') return journalSocket;
  const target = driver === 'syslog' ? parseSyslogOptions(options).target : undefined;
  return target !== undefined && 'path' in target ? target.path : undefined;
}

/** Whether nodes show the log of a container with this driver. */
export function hasReadableLog(name = '', options: LogOptions = {}): boolean {
  if (name === noLogDriver) return false;
  return !isRemoteLogDriver(name) || !isTrue(options['cache-disabled'] ?? '');
}

/** Throws `invalid_argument` for a driver that nodes do not have, such as a plugin. */
export function requireLogDriver(name: string): void {
  if (name === noLogDriver || isFileLogDriver(name) || isRemoteLogDriver(name)) return;
  const message = `logger: no log driver named '${name}' is registered`;
  const known = [...logDrivers, noLogDriver].join(', ');
  throw new ShoalError('invalid_argument', `${message} (available are ${known})`);
}

export interface LogSettings {
  readonly driver: string;
  /** The size at which the next file begins. */
  readonly fileBytesMax?: number;
  /** The number of files, including the current one. */
  readonly filesMax?: number;
  /** Whether to compress all files but the current one. */
  readonly isCompressed?: true;
  /** The options that say what to add to each line and where to send it. */
  readonly options?: LogOptions;
}

/** Whether these settings, and not the swarm's retention, limit the log of an existing container. */
export function hasOwnSize(settings: LogSettings | undefined): boolean {
  const { driver = '', fileBytesMax, filesMax } = settings ?? {};
  return isRemoteLogDriver(driver) || fileBytesMax !== undefined || filesMax !== undefined;
}

/** Options of every driver. */
const modes = ['', 'blocking', 'non-blocking'];
const bufferOption = 'max-buffer-size';
const cacheSizes = ['cache-max-size', 'cache-max-file', 'cache-compress'];
const commonOptionNames = ['mode', bufferOption, 'cache-disabled', ...cacheSizes];

const filesMaxMax = 9_999;

/** Options without effect, because output waits in files and never in memory. */
export function ignoredLogOptions(driver: Driver | undefined): readonly string[] {
  const ignored = [bufferOption, 'fluentd-buffer-limit'];
  if (isFileLogDriver(driver?.name)) ignored.push('cache-disabled', ...cacheSizes);
  return Object.keys(driver?.options ?? {}).filter((option) => ignored.includes(option));
}

/** Throws `invalid_argument` with the name of the option. */
export function logSettingsOf(driver: Driver | undefined): LogSettings {
  const name = driver?.name || fileLogDriver;
  const options = driver?.options ?? {};
  if (isFileLogDriver(name) && Object.keys(options).length === 0) return { driver: fileLogDriver };
  // As in Docker: without a log, options do nothing. Those of plugins are for the plugin.
  if (!isFileLogDriver(name) && !isRemoteLogDriver(name)) return { driver: name };
  const { optionNames, check }: RemoteDriver = isRemoteLogDriver(name)
    ? remoteDrivers[name]
    : { optionNames: ['max-size', 'max-file', 'compress'], check: () => {} };
  const known = [...optionNames, ...originOptionNames, ...commonOptionNames];
  const unknown = Object.keys(options).find((option) => !known.includes(option));
  if (unknown !== undefined) {
    const message = `unknown log opt '${unknown}' for ${name} log driver`;
    throw new ShoalError('invalid_argument', `${message}, which has ${known.join(', ')}`);
  }
  checkCommonOptions(options);
  checkOriginOptions(options);
  check(options);
  if (isRemoteLogDriver(name)) return { driver: name, ...filesOf(options, 'cache-'), options };
  const ofOrigin = Object.entries(options).filter(([option]) => originOptionNames.includes(option));
  return {
    driver: fileLogDriver,
    ...filesOf(name === 'local' ? withLocalSizes(options) : options, ''),
    ...(ofOrigin.length === 0 ? {} : { options: Object.fromEntries(ofOrigin) }),
  };
}

/**
 * The log settings that a node uses for a task. Managers refuse wrong options of files now, but
 * services that were stored before keep running, with the size that they asked for or the default.
 */
export function effectiveLogSettings(driver: Driver | undefined): LogSettings {
  requireLogDriver(driver?.name ?? '');
  const { 'max-size': size, 'max-file': files } = driver?.options ?? {};
  const sizes = { ...(size && { 'max-size': size }), ...(files && { 'max-file': files }) };
  for (const options of [driver?.options ?? {}, sizes]) {
    try {
      return logSettingsOf({ name: driver?.name ?? '', options });
    } catch (error) {
      if (!isFileLogDriver(driver?.name) || !isShoalError(error, 'invalid_argument')) throw error;
    }
  }
  return { driver: fileLogDriver };
}

function checkCommonOptions(options: LogOptions): void {
  booleanOf('cache-disabled', options);
  const { mode = '', [bufferOption]: buffer } = options;
  if (!modes.includes(mode)) {
    throw invalidOption('mode', `logging mode not supported: ${mode} (write non-blocking)`);
  }
  if (buffer === undefined) return;
  if (mode !== 'non-blocking') {
    throw invalidOption(bufferOption, "is only supported with 'mode=non-blocking'");
  }
  sizeOf(bufferOption, buffer);
}

/** Completes the sizes that a user has set for the driver `local` with Docker's defaults for it. */
function withLocalSizes(options: LogOptions): LogOptions {
  const setsSize = ['max-size', 'max-file', 'compress'].some((option) => option in options);
  return setsSize ? { 'max-size': '20m', 'max-file': '5', ...options } : options;
}

/** The size of the log. `prefix` is that of the options for a cache. */
function filesOf(options: LogOptions, prefix: '' | 'cache-'): Partial<LogSettings> {
  const [size, files, compress] = [
    `${prefix}max-size`,
    `${prefix}max-file`,
    `${prefix}compress`,
  ] as const;
  const sizeText = options[size];
  // -1 means "no limit" in Docker; here it keeps the node's default.
  const fileBytesMax =
    sizeText === undefined || sizeText === '-1' ? undefined : sizeOf(size, sizeText);
  if (fileBytesMax === 0) throw invalidOption(size, 'must be a positive number');
  const filesMax = integerOf(files, options, [1, filesMaxMax]);
  const isCompressed = booleanOf(compress, options);
  if (isCompressed && prefix === '' && (fileBytesMax === undefined || (filesMax ?? 1) < 2)) {
    const reason = `cannot be true when ${files} is less than 2 or ${size} is not set`;
    throw invalidOption(compress, reason);
  }
  return {
    ...(fileBytesMax === undefined ? {} : { fileBytesMax }),
    ...(filesMax === undefined ? {} : { filesMax }),
    ...(isCompressed ? { isCompressed } : {}),
  };
}
