/** The record of a swarm that is rebuilt from a backup target, and what it keeps the swarm from doing. */
import { Rebuild, RebuildPhase, type RebuildVolume } from '#proto/gen/swarm';
import { type ResourceLookup, type ResourceWriter, StoredKind } from '../stored/stored-kind.ts';

export const rebuilds = new StoredKind('shoal.rebuild', Rebuild);
export const rebuildKey = 'swarm';
/** How `cluster restore --replace` names the machine that restores the state. */
export const ownMachine = 'self';

export function rebuildIn(view: ResourceLookup): Rebuild | undefined {
  return rebuilds.get(view, rebuildKey);
}

export function putRebuild(tx: ResourceWriter, rebuild: Rebuild): void {
  rebuilds.put(tx, rebuildKey, rebuild);
}

/** Names a load in requests. Replicas may have volumes of one name, and a task may have two dumps. */
export function loadKeyOf({ nodeId, name }: RebuildVolume): string {
  return `${nodeId}/${name}`;
}

/** Whether no task may start, because the volumes are not back yet. */
export function defersTasks(view: ResourceLookup): boolean {
  return rebuildIn(view)?.phase === RebuildPhase.RESTORING;
}

export function isRehearsal(view: ResourceLookup): boolean {
  return rebuildIn(view)?.isRehearsal === true;
}

/** Whether the swarm must not act on the world: `manager/model/rehearsal/` says what that closes. */
export function isRestricted(view: ResourceLookup): boolean {
  const rebuild = rebuildIn(view);
  return rebuild !== undefined && (rebuild.isRehearsal || rebuild.phase !== RebuildPhase.FINISHED);
}
