/** The options of log driver `gelf`. */

import { ShoalError } from '#lib/errors';
import { msPerSecond } from '#lib/time-units';
import { parseLogTarget, type TargetOf } from './log-target.ts';
import { integerOf, invalidOption, type LogOptions } from './option-values.ts';

export const gelfOptionNames: readonly string[] = [
  ...['gelf-address', 'gelf-compression-level', 'gelf-compression-type'],
  ...['gelf-tcp-max-reconnect', 'gelf-tcp-reconnect-delay'],
];

const compressions = ['gzip', 'zlib', 'none'] as const;

export interface GelfSettings {
  readonly target: TargetOf<'tcp' | 'udp'>;
  /** Only for UDP: messages over TCP end with a null byte and cannot be compressed. */
  readonly compression: (typeof compressions)[number];
  /** From 0 for none to 9 for the smallest; -1 for zlib's default. */
  readonly compressionLevel: number;
  /** How often to try again before a message over TCP is given up. */
  readonly retriesMax: number | undefined;
  readonly retryMs: number | undefined;
}

const integerMax = 2 ** 31 - 1;

export function parseGelfOptions(options: LogOptions): GelfSettings {
  const address = options['gelf-address'] ?? '';
  if (address === '') {
    throw new ShoalError('invalid_argument', 'gelf-address is a required parameter');
  }
  const rules = {
    option: 'gelf-address',
    schemes: { udp: 'udp', tcp: 'tcp' } as const,
    defaultPort: undefined,
  };
  const target = parseLogTarget(address, rules);
  const ofUdp = ['gelf-compression-level', 'gelf-compression-type'];
  const ofTcp = ['gelf-tcp-max-reconnect', 'gelf-tcp-reconnect-delay'];
  const foreign = (target.kind === 'udp' ? ofTcp : ofUdp).find((name) => name in options);
  if (foreign !== undefined) {
    const wants = target.kind === 'udp' ? 'TCP' : 'UDP';
    throw invalidOption(foreign, `only supported on ${wants}, and gelf-address is ${address}`);
  }
  const type = options['gelf-compression-type'] ?? 'gzip';
  const compression = compressions.find((each) => each === type);
  if (compression === undefined) {
    const reason = `unknown value "${type}" (known are ${compressions.join(', ')})`;
    throw invalidOption('gelf-compression-type', reason);
  }
  const delayS = integerOf('gelf-tcp-reconnect-delay', options, [0, integerMax / msPerSecond]);
  return {
    target,
    compression,
    compressionLevel: integerOf('gelf-compression-level', options, [-1, 9]) ?? 1,
    retriesMax: integerOf('gelf-tcp-max-reconnect', options, [0, integerMax]),
    retryMs: delayS === undefined ? undefined : delayS * msPerSecond,
  };
}
