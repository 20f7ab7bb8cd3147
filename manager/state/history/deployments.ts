/** Relates the deployments of a stack to its services: what they have removed, and what tasks run. */

import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { msOfTimestamp } from '#model/base/time';
import { isClientActor } from '#model/events/actor';
import { followedStacks, paused } from '#model/git/followed';
import {
  type DeploymentMark,
  GitStatusState,
  ReleaseStatusState,
  type Service,
  type ServiceRevision,
} from '#proto/gen/swarm';
import {
  allDeployments,
  putDeployment,
  removeDeployment,
  storedDeployment,
  storedDeployments,
} from './records.ts';
import { listRevisions } from './revisions.ts';
import { putRevision, removeRevisions, serviceRevisions, storedRevisions } from './storage.ts';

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
  if (followed?.status?.state === GitStatusState.DEPLOYED) {
    const error = `${tx.actor} has removed service ${spec?.annotations?.name}`;
    const status = { ...followed.status, state: GitStatusState.OVERRIDDEN, error };
    followedStacks.put(tx, stack, { ...followed, status });
  }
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

/** A change outside a deployment after which a service runs another version than the stack's. */
export interface Departure {
  /** For an abort, that of the deployment which began the release. */
  readonly commit?: string | undefined;
  readonly atMs: number;
  readonly reason: string;
}

/** The last release that a deployment began, if it was aborted outside a deployment. */
function abortIn(view: ReadTx, stack: string, revisions: readonly ServiceRevision[]): Departure[] {
  const { mark, release } = revisions.findLast((one) => one.mark && one.release) ?? {};
  if (mark === undefined || release?.state !== ReleaseStatusState.ABORTED) return [];
  const end = revisions.find((one) => one.specVersion >= (release.abortSpecVersion?.index ?? 0));
  if (end === undefined || end.mark !== undefined) return [];
  const commit = storedDeployment(view, stack, mark.number)?.commit;
  return [{ commit, atMs: msOfTimestamp(end.createdAt), reason: 'its release was aborted' }];
}

/** A rollback or another image by a user. Scaling and a followed tag are no other version. */
function changeIn(name: string, revisions: readonly ServiceRevision[]): Departure[] {
  const deployed = revisions.findLastIndex(({ mark }) => mark);
  const version = versionOf(revisions, deployed);
  const change =
    revisions[revisions.findLastIndex((_, at) => versionOf(revisions, at) === version) + 1];
  if (deployed < 0 || change === undefined || !isClientActor(change.actor)) return [];
  return [
    {
      atMs: msOfTimestamp(change.createdAt),
      reason: `${change.actor} has given service ${name} another version`,
    },
  ];
}

export function departuresOf(view: ReadTx, stack: string): Departure[] {
  return servicesOf(view, stack).flatMap((service) => {
    // Most services have had no change since their deployment, and their revisions need not be read.
    const last = storedRevisions(view, service.id).at(-1);
    if (service.release === undefined && (!last || serviceRevisions.of(last).mark)) return [];
    const revisions = listRevisions(view, service);
    return [
      ...abortIn(view, stack, revisions),
      ...changeIn(service.spec?.annotations?.name ?? '', revisions),
    ];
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
