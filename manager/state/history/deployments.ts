/** Relates the deployments of a stack to its services: what they have removed, and what tasks run. */

import type { ReadTx, WriteTx } from '#manager/state/store/types';
import {
  type DeploymentMark,
  ReleaseStatusState,
  type Service,
  type ServiceRevision,
} from '#proto/gen/swarm';
import { stackOf } from '#proto/model/access/roles';
import { followedStacks, paused } from '#proto/model/git/followed';
import { msOfTimestamp } from '#proto/model/time';
import {
  allDeployments,
  putDeployment,
  removeDeployment,
  storedDeployment,
  storedDeployments,
} from './records.ts';
import { listRevisions } from './revisions.ts';
import { putRevision, removeRevisions } from './storage.ts';

/**
 * Call after the removal of a service. If a deployment has removed it, its revisions stay for a
 * rollback. Otherwise they go, and the records of the stack go with its last service.
 */
export function recordRemoval(tx: WriteTx, service: Service, mark?: DeploymentMark): void {
  const { id, spec } = service;
  const stack = stackOf(spec?.annotations);
  const record = mark && storedDeployment(tx, stack, mark.number);
  if (record !== undefined) {
    // Only the last two, and the state of the last release, can be missing from the store.
    const unsaved = listRevisions(tx, service).filter(
      ({ number }, at, all) => at >= all.length - 2 || number === service.release?.revision,
    );
    for (const revision of unsaved) putRevision(tx, id, revision);
    const removed = { ...record.removed, [id]: spec?.annotations?.name ?? '' };
    putDeployment(tx, { ...record, removed });
    return;
  }
  removeRevisions(tx, id);
  const records = allDeployments(tx, stack);
  const followed = followedStacks.get(tx, stack);
  if ((records.length === 0 && !followed) || servicesOf(tx, stack).length > 0) return;
  // The next commit must not bring back what `docker stack rm` has removed.
  followedStacks.put(tx, stack, followed && paused(followed, 'its services were removed'));
  for (const each of records) removeDeployment(tx, each);
}

/** Whether a rollback of the stack would undo the service's last change. */
export function isOfLastDeployment(view: ReadTx, service: Service): boolean {
  const last = storedDeployments(view, stackOf(service.spec?.annotations)).at(-1);
  return last?.restored === 0 && listRevisions(view, service).at(-1)?.mark?.number === last.number;
}

export interface ReleaseAbort {
  /** Of the deployment that began the release. */
  readonly commit: string | undefined;
  readonly atMs: number;
}

/** For each service, the last release that a deployment began, if it was aborted outside a deployment. */
export function releaseAborts(view: ReadTx, stack: string): ReleaseAbort[] {
  return servicesOf(view, stack).flatMap((service) => {
    if (service.release === undefined) return [];
    const revisions = listRevisions(view, service);
    const { mark, release } = revisions.findLast((one) => one.mark && one.release) ?? {};
    if (mark === undefined || release?.state !== ReleaseStatusState.ABORTED) return [];
    const end = revisions.find((one) => one.specVersion >= (release.abortSpecVersion?.index ?? 0));
    if (end === undefined || end.mark !== undefined) return [];
    const commit = storedDeployment(view, stack, mark.number)?.commit;
    return { commit, atMs: msOfTimestamp(end.createdAt) };
  });
}

export function servicesOf(view: ReadTx, stack: string): Service[] {
  return view.service.all().filter(({ spec }) => stackOf(spec?.annotations) === stack);
}

/** The deployment that a revision stems from. Undefined if its image was set in another way. */
function versionOf(revisions: readonly ServiceRevision[], at: number): number | undefined {
  const [revision, before] = [revisions[at], revisions[at - 1]];
  if (revision === undefined) return undefined;
  const { mark, restored, spec } = revision;
  if (mark !== undefined) return mark.restored || mark.number;
  const origin = revisions.slice(0, at).findIndex(({ number }) => number === restored);
  if (origin >= 0) return versionOf(revisions, origin);
  const hasSameImage = spec?.task?.container?.image === before?.spec?.task?.container?.image;
  return hasSameImage ? versionOf(revisions, at - 1) : undefined;
}

/** The numbers of the deployments whose versions the tasks of a stack run, by task id. */
export function versionsOfTasks(view: ReadTx, stack: string): Record<string, number> {
  const versions: Record<string, number> = {};
  for (const service of servicesOf(view, stack)) {
    const revisions = listRevisions(view, service);
    for (const { id, specVersion } of view.task.where('service', service.id)) {
      const at = revisions.findLastIndex((one) => one.specVersion <= (specVersion?.index ?? 0));
      const number = versionOf(revisions, at);
      if (number !== undefined) versions[id] = number;
    }
  }
  return versions;
}
