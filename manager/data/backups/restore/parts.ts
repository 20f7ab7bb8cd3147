/** What the plans of all kinds of restores are made of. Pure. */
import { installAdviceFor } from '#lib/process/packages';
import type { Node } from '#proto/gen/swarm';
import { requireNode } from '../places.ts';
import { backupOf } from '../snapshots.ts';
import type { RestoredVolume, RestoreRequest } from './begin.ts';
import type { Found } from './doubts.ts';
import type { RestoreFacts } from './source.ts';

export interface RestorePlan {
  readonly request: RestoreRequest;
  /** Sentences that the user should read before agreeing. */
  readonly notes: readonly string[];
}

export function restored(name: string, backup: Found | undefined): RestoredVolume {
  return { name, backup: backup && backupOf(backup, backup.target) };
}

export function lacksRestic({ description }: Node): string | undefined {
  const { resticVersion, resticError } = description?.volumeSupport ?? {};
  if (resticVersion !== '') return undefined;
  return (
    resticError ||
    `it does not have restic: ${installAdviceFor(description?.packageManager, 'restic')} there`
  );
}

export function wantedNode({ view, request }: RestoreFacts): string | undefined {
  return request.toNode === '' ? undefined : requireNode(view, request.toNode).id;
}
