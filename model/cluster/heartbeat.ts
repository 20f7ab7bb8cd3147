/** The heartbeat period in the settings of a cluster. */
import type { Duration } from '#proto/gen/google';
import { type Cluster, type ClusterSpec, DispatcherConfig } from '#proto/gen/swarm';
import { durationOfMs, msOfDuration } from '../base/time.ts';

/** With this setting the leader chooses the period, and lengthens it as the cluster grows. */
export const defaultHeartbeatMs = 1_000;

export function heartbeatSettingMs(spec: ClusterSpec | undefined): number {
  const heartbeatPeriod = spec?.dispatcher?.heartbeatPeriod;
  const ms = heartbeatPeriod === undefined ? 0 : msOfDuration(heartbeatPeriod);
  return ms === 0 ? defaultHeartbeatMs : ms;
}

/** The longer period of an earlier setting that nodes may still use; 0 if there is none. */
export function formerHeartbeatMs(cluster: Cluster | undefined): number {
  const period = cluster?.formerHeartbeatPeriod;
  return period === undefined ? 0 : msOfDuration(period);
}

/** The cluster's `formerHeartbeatPeriod` after it gets this spec. */
export function formerHeartbeatAfter(cluster: Cluster, spec: ClusterSpec): Duration | undefined {
  const longestMs = Math.max(formerHeartbeatMs(cluster), heartbeatSettingMs(cluster.spec));
  return longestMs > heartbeatSettingMs(spec) ? durationOfMs(longestMs) : undefined;
}

export function dispatcherConfigOf(periodMs: number): DispatcherConfig {
  return DispatcherConfig.create({ heartbeatPeriod: durationOfMs(periodMs), isObeyed: true });
}

/** The settings as a client sent them: the period counts, whatever its value. */
export function requestedDispatcherConfig({ dispatcher }: Partial<ClusterSpec>): DispatcherConfig {
  const period = dispatcher?.heartbeatPeriod;
  return dispatcherConfigOf(period === undefined ? defaultHeartbeatMs : msOfDuration(period));
}
