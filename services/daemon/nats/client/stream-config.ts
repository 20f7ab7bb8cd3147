/** The names and limits of a cluster's streams. */

import type { StreamConfig } from '@nats-io/jetstream';
import { nsPerMs } from '#lib/time-units';
import type { StreamKind } from '../broker.ts';
import { token } from '../messages.ts';
import { ageMsMaxOf, bytesMaxOf, type NatsOptions } from '../options.ts';

/** How long the server remembers message ids. Its default; it must not exceed the age limit. */
const duplicateWindowMs = 120_000;
const unlimitedBytes = -1;

type Limits = Pick<StreamConfig, 'max_age' | 'duplicate_window' | 'max_bytes' | 'num_replicas'>;

export function streamName(clusterId: string, kind: StreamKind): string {
  return `shoal-${token(clusterId)}-${kind}`;
}

export function subjectPrefix(clusterId: string, kind: StreamKind): string {
  return `shoal.${token(clusterId)}.${kind}.`;
}

export function limitsOf(settings: NatsOptions, kind: StreamKind): Limits {
  const ageMs = ageMsMaxOf(settings, kind);
  return {
    max_age: ageMs * nsPerMs,
    duplicate_window: Math.min(duplicateWindowMs, ageMs || duplicateWindowMs) * nsPerMs,
    max_bytes: bytesMaxOf(settings, kind) || unlimitedBytes,
    num_replicas: settings.replicas ?? 1,
  };
}

/** The limits that the user has set and the stream does not have. */
export function changedLimits(
  settings: NatsOptions,
  kind: StreamKind,
  current: Limits,
): Partial<Limits> {
  const wanted = limitsOf(settings, kind);
  const { max_age, duplicate_window, max_bytes, num_replicas } = wanted;
  const differs = (given: number | undefined, field: keyof Limits): boolean =>
    given !== undefined && wanted[field] !== current[field];
  return {
    ...(differs(settings.ageMsMax[kind], 'max_age') && { max_age, duplicate_window }),
    ...(differs(settings.bytesMax[kind], 'max_bytes') && { max_bytes }),
    ...(differs(settings.replicas, 'num_replicas') && { num_replicas }),
  };
}
