/** The options of log driver `syslog`. */
import { type LogTarget, parseLogTarget } from './log-target.ts';
import { invalidOption, type LogOptions } from './option-values.ts';

export const syslogOptionNames: readonly string[] = [
  ...['syslog-address', 'syslog-facility', 'syslog-format'],
  ...['syslog-tls-ca-cert', 'syslog-tls-cert', 'syslog-tls-key', 'syslog-tls-skip-verify'],
];

/** Numbered from 0, as in the priority of a message. Those from 12 to 15 have no name. */
const facilities: readonly string[] = [
  ...['kern', 'user', 'mail', 'daemon', 'auth', 'syslog', 'lpr', 'news', 'uucp', 'cron'],
  ...['authpriv', 'ftp', '12', '13', '14', '15'],
  ...['local0', 'local1', 'local2', 'local3', 'local4', 'local5', 'local6', 'local7'],
];

const formats = ['', 'rfc3164', 'rfc5424', 'rfc5424micro'] as const;
export type SyslogFormat = (typeof formats)[number];

export interface SyslogSettings {
  readonly target: LogTarget;
  readonly facility: number;
  /** Empty for the format of local messages, without a host name. */
  readonly format: SyslogFormat;
  /** Paths of files on the node; empty if not given. */
  readonly tls: {
    readonly caFile: string;
    readonly certificateFile: string;
    readonly keyFile: string;
    readonly isUnverified: boolean;
  };
}

/** Where the C library's `syslog` sends messages. */
const localTarget: LogTarget = { kind: 'unixgram', path: '/dev/log' };

const schemes = {
  udp: 'udp',
  tcp: 'tcp',
  'tcp+tls': 'tls',
  unix: 'unix',
  unixgram: 'unixgram',
} as const;

export function parseSyslogOptions(options: LogOptions): SyslogSettings {
  const { 'syslog-address': address = '', 'syslog-format': format = '' } = options;
  const rules = { option: 'syslog-address', schemes, defaultPort: 514 };
  const known = formats.find((each) => each === format);
  if (known === undefined) {
    const wants = formats.slice(1).join(', ');
    throw invalidOption('syslog-format', `invalid syslog format "${format}" (known are ${wants})`);
  }
  return {
    target: address === '' ? localTarget : parseLogTarget(address, rules),
    facility: facilityOf(options['syslog-facility'] ?? ''),
    format: known,
    tls: {
      caFile: options['syslog-tls-ca-cert'] ?? '',
      certificateFile: options['syslog-tls-cert'] ?? '',
      keyFile: options['syslog-tls-key'] ?? '',
      // Any value counts, as in Docker.
      isUnverified: options['syslog-tls-skip-verify'] !== undefined,
    },
  };
}

function facilityOf(text: string): number {
  if (text === '') return facilities.indexOf('daemon');
  const number = /^\d{1,2}$/.test(text) ? Number(text) : facilities.indexOf(text);
  if (number >= 0 && number < facilities.length) return number;
  throw invalidOption('syslog-facility', `invalid syslog facility "${text}"`);
}
