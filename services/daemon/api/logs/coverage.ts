/** Says which times and nodes a read of earlier logs does not cover. Pure. */
import { msOfTimestamp } from '#model/base/time';
import { logPolicyOf, retentionOf } from '#model/logging/log-policy';
import { keepText } from '#model/settings/types/log-retention';
import { LogGapReason } from '#proto/gen/shoal';
import type { BlacklistedCertificate, Cluster, Task } from '#proto/gen/swarm';
import { keepsLog } from './cluster-logs.ts';
import { coverageNote } from './entries.ts';
import { hostnameOf, type NodeSurvey } from './survey.ts';
import type { LogEntry } from './types.ts';

export interface CoverageFacts {
  readonly cluster: Cluster | undefined;
  readonly surveys: readonly NodeSurvey[];
  /** The start of the time that the user has asked for; 0 for all. */
  readonly sinceMs: number;
  readonly nowMs: number;
  /** The tasks that the swarm lists. */
  readonly listed: readonly Task[];
  readonly hasArchive: boolean;
}

/** `--since 14d` is a little more than 14 days old when it arrives, and the clocks may differ. */
const slackMs = 60_000;

const reasons: Readonly<Record<LogGapReason, string>> = {
  [LogGapReason.GAP_AGE]: 'the swarm kept logs for a shorter time then',
  [LogGapReason.GAP_ROOM]: 'the logs had no room on the disk ("swarm update --log-retention")',
  [LogGapReason.GAP_OPTIONS]: 'the log options of the service limit its size',
  [LogGapReason.GAP_ERASED]: 'an admin has erased them',
  [LogGapReason.GAP_SPEED]: 'some were written too fast to keep',
};

/** Rounds up, so that all is covered from the time that it shows. */
function timeText(timeMs: number): string {
  return new Date(Math.ceil(timeMs / 1_000) * 1_000).toISOString().replace('.000', '');
}

/** Nodes show no earlier lines of removed tasks. 0 if the swarm is younger than its retention. */
export function keptSinceMs(cluster: Cluster | undefined, nowMs: number): number {
  const sinceMs = Math.floor(nowMs - retentionOf(logPolicyOf(cluster)).keepMs);
  return sinceMs > msOfTimestamp(cluster?.meta?.createdAt) ? sinceMs : 0;
}

/** The nodes that were removed at or after a time, as far as the swarm knows their names. */
export function removedNodes(
  cluster: Cluster | undefined,
  fromMs: number,
): readonly BlacklistedCertificate[] {
  return Object.values(cluster?.blacklistedCertificates ?? {}).filter(
    ({ hostname, removedAtMs }) => removedAtMs >= fromMs && hostname !== '',
  );
}

/** The time up to which a node may lack lines of a service; infinite if it was not read. */
export function missingUntilMs(facts: CoverageFacts, nodeId: string, serviceId: string): number {
  const found = facts.surveys.find(({ node }) => node.id === nodeId);
  if (found === undefined || found.lack !== undefined) return Number.POSITIVE_INFINITY;
  const all = found.services.find(({ id }) => id === serviceId)?.gaps ?? [];
  const gaps = all.filter(({ reason }) => reason !== LogGapReason.GAP_ERASED);
  const keptMs = keptSinceMs(facts.cluster, facts.nowMs);
  return Math.max(keptMs, found.upgradedAtMs, ...gaps.map(({ untilMs }) => untilMs));
}

/**
 * The latest gap of each service and reason, with all nodes that have one. Erasures keep their own
 * times, because a later one would claim that lines are gone which are not.
 */
function gapsOf(
  surveys: readonly NodeSurvey[],
  fromMs: number,
): readonly { reason: LogGapReason; text: string }[] {
  const all = surveys.flatMap(({ node, services }) =>
    services.flatMap(({ id, name, gaps, visibleSinceMs }) =>
      gaps
        .filter(({ untilMs }) => untilMs >= Math.max(fromMs, visibleSinceMs))
        .map((gap) => ({ ...gap, service: name || id, host: hostnameOf(node) })),
    ),
  );
  const groups = Map.groupBy(all, ({ service, reason, untilMs }) =>
    [service, reason, reason === LogGapReason.GAP_ERASED ? timeText(untilMs) : ''].join(),
  );
  return [...groups.values()].flatMap((group) => {
    const hosts = [...new Set(group.map(({ host }) => host))].sort().join(', ');
    const time = timeText(Math.max(...group.map(({ untilMs }) => untilMs)));
    return group.slice(0, 1).map(({ service, reason }) => {
      const why = reasons[reason] ?? 'they were removed';
      return { reason, text: `lines of ${service} on ${hosts} before ${time}, because ${why}` };
    });
  });
}

/** What the nodes no longer have, or never had. NATS may have it. */
function lostTexts(
  { cluster, surveys, sinceMs, nowMs }: CoverageFacts,
  fromMs: number,
): readonly string[] {
  const keptMs = keptSinceMs(cluster, nowMs);
  const texts: string[] = [];
  if (sinceMs < keptMs - slackMs) {
    const kept = keepText(retentionOf(logPolicyOf(cluster)));
    texts.push(`the time before ${timeText(keptMs)}, because nodes keep logs for ${kept}`);
  }
  const upgradedMs = Math.max(0, ...surveys.map(({ upgradedAtMs }) => upgradedAtMs));
  if (upgradedMs >= fromMs) {
    const rest = 'except for the last lines of the last tasks';
    texts.push(`the time before the upgrade of ${timeText(upgradedMs)}, ${rest}`);
  }
  for (const { hostname, removedAtMs } of removedNodes(cluster, fromMs)) {
    texts.push(`node ${hostname}, which was removed from the swarm at ${timeText(removedAtMs)}`);
  }
  return texts;
}

/** What the user cannot read anywhere. */
function withheldTexts({ surveys, listed }: CoverageFacts, fromMs: number): readonly string[] {
  const unread = listed
    .filter((task) => !keepsLog(task))
    .map((task) => task.serviceAnnotations?.name);
  const texts = [...new Set(unread)].map(
    (name) => `tasks of ${name} whose log driver cannot be read`,
  );
  const grants = surveys.flatMap(({ services }) => services.map((one) => one.visibleSinceMs));
  const grantedMs = grants.reduce((latest, timeMs) => Math.max(latest, timeMs), 0);
  if (grantedMs <= fromMs) return texts;
  return [...texts, `removed services before ${timeText(grantedMs)}, when you got their stack`];
}

export function coverageNotes(facts: CoverageFacts): readonly LogEntry[] {
  const { cluster, surveys, sinceMs, nowMs, hasArchive } = facts;
  const fromMs = Math.max(sinceMs, keptSinceMs(cluster, nowMs), 1);
  const final = (text: string): LogEntry => coverageNote(text, nowMs, false);
  const ofNodes = (text: string, isFailure = false): LogEntry =>
    coverageNote(
      hasArchive ? `${text}; only what NATS has of that is shown` : text,
      nowMs,
      isFailure,
    );
  return [
    ...lostTexts(facts, fromMs).map((text) => ofNodes(text)),
    ...gapsOf(surveys, fromMs).map(({ reason, text }) => {
      return reason === LogGapReason.GAP_ERASED ? final(text) : ofNodes(text);
    }),
    ...withheldTexts(facts, fromMs).map(final),
    ...surveys.flatMap(({ lack, isAway }) => (lack === undefined ? [] : ofNodes(lack, isAway))),
  ];
}
