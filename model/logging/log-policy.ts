/** What the swarm tells its nodes about their logs. */
import type { Cluster, LogPolicy } from '#proto/gen/swarm';
import { readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import type { LogRetention } from '../settings/types/log-retention.ts';

/** A node that is away while more logs are erased misses the oldest requests. */
export const logErasuresMax = 100;

export function logPolicyOf(cluster: Cluster | undefined): LogPolicy {
  const retention = cluster?.spec?.annotations?.labels[settings.logRetention.name] ?? '';
  return { retention, erasures: cluster?.logErasures ?? [] };
}

export function retentionOf({ retention }: Pick<LogPolicy, 'retention'>): LogRetention {
  return readStored({ [settings.logRetention.name]: retention }, settings.logRetention);
}
