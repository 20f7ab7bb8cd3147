/** Says which times and nodes a read of earlier logs does not cover. Pure. */
import { msOfTimestamp } from '#model/base/time';
import { logPolicyOf, retentionOf } from '#model/logging/log-policy';
import { keepText } from '#model/settings/types/log-retention';
import { type LogGap, LogGapReason } from '#proto/gen/shoal';
import type { Cluster } from '#proto/gen/swarm';
import { hostnameOf, type NodeSurvey } from './survey.ts';

export interface CoverageFacts {
  readonly cluster: Cluster | undefined;
  readonly surveys: readonly NodeSurvey[];
  /** The start of the time that the user has asked for; 0 for all. */
  readonly sinceMs: number;
  readonly nowMs: number;
}

/** `--since 14d` is a little more than 14 days old when it arrives, and the clocks may differ. */
const slackMs = 60_000;

const reasons: Readonly<Record<LogGapReason, string>> = {
  [LogGapReason.GAP_AGE]: 'the swarm kept logs for a shorter time then',
  [LogGapReason.GAP_ROOM]: 'the logs had no room on the disk ("swarm update --log-retention")',
  [LogGapReason.GAP_OPTIONS]: 'the log options of the service limit its size',
  [LogGapReason.GAP_ERASED]: 'an admin has erased these lines',
  [LogGapReason.GAP_SPEED]: 'some lines were written too fast to keep',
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

/** The time up to which a node may lack lines of a service; infinite if it was not read. */
export function missingUntilMs(facts: CoverageFacts, nodeId: string, serviceId: string): number {
  const found = facts.surveys.find(({ node }) => node.id === nodeId);
  if (found === undefined || found.lack !== undefined) return Number.POSITIVE_INFINITY;
  const gaps = found.services.find(({ id }) => id === serviceId)?.gaps ?? [];
  const keptMs = keptSinceMs(facts.cluster, facts.nowMs);
  return Math.max(keptMs, found.upgradedAtMs, ...gaps.map(({ untilMs }) => untilMs));
}

/** One text for each service and reason, with the latest time of all its nodes. */
function gapTexts(surveys: readonly NodeSurvey[], fromMs: number): readonly string[] {
  const all = surveys.flatMap(({ node, services }) =>
    services.flatMap(({ id, name, gaps, visibleSinceMs }) => {
      const latest = gaps.reduce<LogGap | undefined>((best, gap) => {
        return best === undefined || gap.untilMs > best.untilMs ? gap : best;
      }, undefined);
      if (latest === undefined || latest.untilMs < Math.max(fromMs, visibleSinceMs)) return [];
      return { ...latest, service: name || id, host: hostnameOf(node) };
    }),
  );
  const groups = Map.groupBy(all, ({ service, reason }) => `${service} ${reason}`);
  return [...groups.values()].flatMap((group) => {
    const hosts = [...new Set(group.map(({ host }) => host))].sort().join(', ');
    const time = timeText(Math.max(...group.map(({ untilMs }) => untilMs)));
    return group.slice(0, 1).map(({ service, reason }) => {
      const why = reasons[reason] ?? 'lines were removed';
      return `${service} on ${hosts} before ${time}, because ${why}`;
    });
  });
}

/** Each text completes "not covered:". */
export function uncovered({ cluster, surveys, sinceMs, nowMs }: CoverageFacts): readonly string[] {
  const keptMs = keptSinceMs(cluster, nowMs);
  const fromMs = Math.max(sinceMs, keptMs, 1);
  const texts: string[] = [];
  if (sinceMs < keptMs - slackMs) {
    const kept = keepText(retentionOf(logPolicyOf(cluster)));
    texts.push(`the time before ${timeText(keptMs)}, because nodes keep logs for ${kept}`);
  }
  const upgradedMs = Math.max(0, ...surveys.map(({ upgradedAtMs }) => upgradedAtMs));
  if (upgradedMs >= fromMs) {
    texts.push(
      `the time before the upgrade of ${timeText(upgradedMs)}, except for the last lines of the last tasks`,
    );
  }
  const grants = surveys.flatMap(({ services }) => services.map((one) => one.visibleSinceMs));
  const grantedMs = grants.reduce((latest, timeMs) => Math.max(latest, timeMs), 0);
  if (grantedMs > fromMs) {
    texts.push(`removed services before ${timeText(grantedMs)}, when you got their stack`);
  }
  for (const { hostname, removedAtMs } of Object.values(cluster?.blacklistedCertificates ?? {})) {
    if (removedAtMs < fromMs || hostname === '') continue;
    texts.push(`node ${hostname}, which was removed with its logs at ${timeText(removedAtMs)}`);
  }
  return [...texts, ...gapTexts(surveys, fromMs), ...surveys.flatMap(({ lack }) => lack ?? [])];
}
