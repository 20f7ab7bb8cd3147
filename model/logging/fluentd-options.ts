/** The options of log driver `fluentd`. */
import { parseLogTarget, type TargetOf } from './log-target.ts';
import {
  booleanOf,
  durationMsOf,
  integerOf,
  invalidOption,
  type LogOptions,
  sizeOf,
} from './option-values.ts';

export const fluentdOptionNames: readonly string[] = [
  ...['fluentd-address', 'fluentd-async', 'fluentd-async-reconnect-interval'],
  ...['fluentd-buffer-limit', 'fluentd-max-retries', 'fluentd-read-timeout'],
  ...['fluentd-request-ack', 'fluentd-retry-wait', 'fluentd-sub-second-precision'],
  'fluentd-write-timeout',
];

export interface FluentdSettings {
  readonly target: TargetOf<'tcp' | 'tls' | 'unix'>;
  readonly hasNanoseconds: boolean;
  readonly isAcknowledged: boolean;
  readonly retriesMax: number | undefined;
  /** The pause before the first retry. */
  readonly retryMs: number | undefined;
  /** How long to use a connection before a new one is opened; undefined for ever. */
  readonly reconnectMs: number | undefined;
  /** Undefined for the limit of all drivers. */
  readonly writeMsMax: number | undefined;
  /** How long to wait for an acknowledgement; undefined for the limit of all drivers. */
  readonly readMsMax: number | undefined;
}

const integerMax = 2 ** 31 - 1;
/** Docker's limits. */
const reconnectMsMin = 100;
const reconnectMsMax = 10_000;

export function parseFluentdOptions(options: LogOptions): FluentdSettings {
  const address = options['fluentd-address'] || '127.0.0.1';
  const rules = {
    option: 'fluentd-address',
    schemes: { tcp: 'tcp', tls: 'tls', unix: 'unix' } as const,
    defaultPort: 24_224,
  };
  // Without `fluentd-async` nothing else changes: the container never waits for the server.
  booleanOf('fluentd-async', options);
  // Output waits on the disk, not in memory.
  sizeOf('fluentd-buffer-limit', options['fluentd-buffer-limit'] || '0');
  const reconnectMs = durationMsOf('fluentd-async-reconnect-interval', options) || undefined;
  if (reconnectMs !== undefined && (reconnectMs < reconnectMsMin || reconnectMs > reconnectMsMax)) {
    throw invalidOption('fluentd-async-reconnect-interval', 'must be between 100ms and 10s');
  }
  return {
    target: parseLogTarget(address.includes('://') ? address : `tcp://${address}`, rules),
    hasNanoseconds: booleanOf('fluentd-sub-second-precision', options),
    isAcknowledged: booleanOf('fluentd-request-ack', options),
    retriesMax: integerOf('fluentd-max-retries', options, [0, integerMax]),
    retryMs: durationMsOf('fluentd-retry-wait', options),
    reconnectMs,
    writeMsMax: durationMsOf('fluentd-write-timeout', options) || undefined,
    readMsMax: durationMsOf('fluentd-read-timeout', options) || undefined,
  };
}
