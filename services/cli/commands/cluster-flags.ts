/** The flags that `swarm init` and `swarm update` share, and the settings that they change. */
import type { Command } from 'commander';
import { parseDuration } from '#lib/text/duration';
import { parseInteger } from '#lib/text/units';
import { allowLabel, parsePermissions, permissions } from '#proto/model/host-access/policy';
import { prometheusLabels } from '#proto/model/scaling/labels';
import { collect } from '../collect.ts';

export interface ClusterFlags {
  readonly allow?: readonly string[];
  readonly prometheusUrl?: string;
  readonly prometheusSecret?: string;
  readonly autolock?: boolean;
  readonly taskHistoryLimit?: string;
  readonly dispatcherHeartbeat?: string;
  readonly certExpiry?: string;
  readonly maxSnapshots?: string;
  readonly snapshotInterval?: string;
}

export interface ClusterSpecJson {
  readonly Labels?: Readonly<Record<string, string>>;
  readonly Orchestration?: Readonly<Record<string, unknown>>;
  readonly Raft?: Readonly<Record<string, unknown>>;
  readonly Dispatcher?: Readonly<Record<string, unknown>>;
  readonly CAConfig?: Readonly<Record<string, unknown>>;
  readonly EncryptionConfig?: { readonly AutoLockManagers?: boolean };
}

type Section = Exclude<keyof ClusterSpecJson, 'Labels'>;

export function addClusterFlags(command: Command): void {
  command
    .option(
      '--allow <list>',
      `All that services may use of their nodes: ${permissions.join(', ')}, or none`,
      collect,
    )
    .option('--autolock', 'Require an unlock key to start a stopped manager')
    .option('--prometheus-url <url>', 'Prometheus server for --scale-query of services')
    .option('--prometheus-secret <name>', 'Secret with USER:PASSWORD or a token for that server')
    .option('--task-history-limit <int>', 'Number of ended tasks to retain per slot')
    .option('--cert-expiry <duration>', 'Validity period for node certificates')
    .option('--dispatcher-heartbeat <duration>', 'Heartbeat period; a node is down after three')
    .option('--max-snapshots <uint>', 'Additional Raft snapshots to retain (no effect)')
    .option('--snapshot-interval <uint>', 'Log entries between Raft snapshots (no effect)');
}

/** A negative number means no limit, as for docker. */
function historyLimit(text: string): number {
  return parseInteger(text, 'task history limit', Number.MIN_SAFE_INTEGER);
}

const setters: readonly (readonly [
  keyof ClusterFlags,
  Section,
  string,
  (text: string) => number,
])[] = [
  ['taskHistoryLimit', 'Orchestration', 'TaskHistoryRetentionLimit', historyLimit],
  ['dispatcherHeartbeat', 'Dispatcher', 'HeartbeatPeriod', parseDuration],
  ['certExpiry', 'CAConfig', 'NodeCertExpiry', parseDuration],
  ['maxSnapshots', 'Raft', 'KeepOldSnapshots', (text) => parseInteger(text, 'snapshots')],
  ['snapshotInterval', 'Raft', 'SnapshotInterval', (text) => parseInteger(text, 'interval', 1)],
];

/** Returns `before` with the flags applied; other settings stay. */
export function applyClusterFlags(before: ClusterSpecJson, flags: ClusterFlags): ClusterSpecJson {
  const changed: Partial<Record<Section, Readonly<Record<string, unknown>>>> = {};
  for (const [flag, section, key, parse] of setters) {
    const text = flags[flag];
    if (typeof text !== 'string') continue;
    changed[section] = { ...before[section], ...changed[section], [key]: parse(text) };
  }
  if (flags.autolock !== undefined) {
    changed.EncryptionConfig = { ...before.EncryptionConfig, AutoLockManagers: flags.autolock };
  }
  const labels = [
    [allowLabel, flags.allow && policyOf(flags.allow.join(','))],
    [prometheusLabels.url, flags.prometheusUrl],
    [prometheusLabels.secret, flags.prometheusSecret],
  ].filter(([, value]) => value !== undefined);
  if (labels.length === 0) return { ...before, ...changed };
  return { ...before, ...changed, Labels: { ...before.Labels, ...Object.fromEntries(labels) } };
}

function policyOf(named: string): string {
  return named === 'none' ? '' : parsePermissions(named).join(',');
}
