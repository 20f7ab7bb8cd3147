/** The flags that `swarm init` and `swarm update` share, and the settings that they change. */

import type { Command } from 'commander';
import { parseDuration } from '#lib/text/duration';
import { parseInteger } from '#lib/text/units';
import type { Finding } from '#model/base/finding';
import { readStored } from '#model/settings/read';
import { permissions, settings, settingsOn } from '#model/settings/table';
import { mayKeepLess, retentionText } from '#model/settings/types/log-retention';
import { plainList } from '#model/settings/values';
import type { ClusterSpecJson } from '#services/shared/api-types/specs';
import type { ConsentFlags } from '#services/workflows/deploy/gate';
import { collect } from '../collect.ts';
import { readCertificates } from './read-certificates.ts';
import { flaggedLabels } from './setting-flags.ts';

export interface ClusterFlags extends ConsentFlags {
  readonly publicTraffic?: string;
  readonly defaultUserns?: string;
  readonly allow?: readonly string[];
  /** A path, until `withAuthorityRoots` has put the file's certificates in its place. */
  readonly acmeCa?: string;
  readonly dashboardHost?: string;
  readonly autolock?: boolean;
  readonly taskHistoryLimit?: string;
  readonly dispatcherHeartbeat?: string;
  readonly certExpiry?: string;
  readonly maxSnapshots?: string;
  readonly snapshotInterval?: string;
}

type Section = Exclude<keyof ClusterSpecJson, 'Name' | 'Labels'>;

export function addClusterFlags(command: Command): void {
  command
    .option(settings.allow.flag, settings.allow.help, collect)
    .option('--autolock', 'Keep managers locked after a restart until they get the unlock key');
  for (const { flag, help, type } of settingsOn('cluster')) {
    if (flag === undefined || flag === settings.allow.flag) continue;
    if (type.separator === undefined) command.option(flag, help);
    else command.option(flag, help, collect);
  }
  command
    .option('--task-history-limit <int>', 'Number of ended tasks to retain per slot')
    .option('--cert-expiry <duration>', 'How long the certificate of a node is valid')
    .option('--dispatcher-heartbeat <duration>', 'Heartbeat period; a node is down after three')
    .option('--max-snapshots <uint>', "No effect: only stored in the swarm's settings")
    .option('--snapshot-interval <uint>', "No effect: only stored in the swarm's settings")
    .option(
      '-y, --yes',
      'Go on without asking if traffic would not be encrypted, or logs be removed',
    );
}

/** A new swarm has no logs yet, so this is only for an update. */
export function retentionFindings(
  ...specs: readonly [ClusterSpecJson, ClusterSpecJson]
): Finding[] {
  const [before, after] = specs.map(({ Labels }) => readStored(Labels, settings.logRetention));
  if (!before || !after || !mayKeepLess(before, after)) return [];
  const Text = `Nodes would keep logs for ${retentionText(after)} instead of ${retentionText(before)}, and remove at once what no longer fits`;
  return [
    { Kind: 'logs-removed', Name: settings.logRetention.name, Text, Remedy: '', Harm: 'data' },
  ];
}

/** The harm that the change of the settings does. */
export function findingsOf(before: ClusterSpecJson, after: ClusterSpecJson): Finding[] {
  const isClear = ({ Labels }: ClusterSpecJson): boolean =>
    readStored(Labels, settings.publicTraffic) === 'clear';
  if (isClear(before) || !isClear(after)) return [];
  return [
    {
      Kind: 'clear-text',
      Name: settings.publicTraffic.name,
      Text:
        "Containers' traffic would cross public addresses of nodes in clear text. Others on the " +
        'way could read it, and send packets to any container',
      Remedy:
        'Choose this only if those addresses belong to a network that you trust, such as a VPN',
      Harm: 'access',
    },
  ];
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

/** Returns the flags with the file of `--acme-ca` read. An empty path removes the setting. */
export async function withAuthorityRoots<F extends ClusterFlags>(flags: F): Promise<F> {
  return flags.acmeCa ? { ...flags, acmeCa: await readCertificates(flags.acmeCa) } : flags;
}

/** Returns `before` with the flags applied; other settings stay. */
export function applyClusterFlags(before: ClusterSpecJson, flags: ClusterFlags): ClusterSpecJson {
  const changed: Partial<Record<Section, object>> = {};
  for (const [flag, section, key, parse] of setters) {
    const text = flags[flag];
    if (typeof text !== 'string') continue;
    changed[section] = { ...before[section], ...changed[section], [key]: parse(text) };
  }
  if (flags.autolock !== undefined) {
    changed.EncryptionConfig = { ...before.EncryptionConfig, AutoLockManagers: flags.autolock };
  }
  // Empty values are sent, because managers keep the settings that a request does not mention.
  const allow = flags.allow && policyOf(plainList(flags.allow.join(',').toLowerCase()));
  const labels = flaggedLabels(settingsOn('cluster'), { ...flags, allow });
  if (Object.keys(labels).length === 0) return { ...before, ...changed };
  return { ...before, ...changed, Labels: { ...before.Labels, ...labels } };
}

function policyOf(text: string): string {
  const named = text === 'none' ? [] : settings.allow.type.parse(text);
  return permissions.filter((permission) => named.includes(permission)).join(',');
}
