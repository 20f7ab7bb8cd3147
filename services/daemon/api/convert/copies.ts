/** Copies of stacks as the API shows them. */

import { must } from '#lib/assert';
import { rfc3339 } from '#model/base/time';
import { type CopiedData, StackCopyPhase as Phase, type StackCopyStatus } from '#proto/gen/swarm';
import { ifSet } from './meta.ts';
import { loadJson, volumeJson } from './rebuild.ts';
import { operationJson } from './volume-operations.ts';

const phaseTexts = {
  [Phase.CLONING]: 'creating',
  [Phase.RESTORING]: 'restoring',
  [Phase.STARTING]: 'starting',
  [Phase.READY]: 'ready',
  [Phase.REMOVING]: 'removing',
} as const;

function namesJson(all: readonly CopiedData[]): Record<string, string> {
  return Object.fromEntries(all.map(({ sourceName, name }) => [sourceName, name]));
}

export function copyJson(status: StackCopyStatus) {
  const copy = must(status.copy, 'control returns the copy');
  return {
    ID: copy.id,
    Stack: copy.stack,
    Source: copy.source,
    Phase: phaseTexts[copy.phase],
    Drill: copy.drillJobId !== '',
    Creator: copy.creator,
    CreatedAt: rfc3339(copy.createdAt),
    ExpiresAt: rfc3339(copy.expiresAt),
    Services: copy.serviceNames,
    Volumes: copy.volumes.map((volume) => ({
      ...volumeJson(volume),
      // The volume that gets the backup, and its node.
      ...ifSet('To', volume.toName),
      ...ifSet('Hostname', status.hostnames[volume.toNodeId]),
    })),
    Operations: status.operations.map(operationJson),
    // The commands of `shoal.backup.load` that have yet to run.
    Loads: status.loads.map(loadJson),
    // The names in the copy, by those in the source.
    Secrets: namesJson(copy.secrets),
    Configs: namesJson(copy.configs),
    // The secrets of the source whose data the copy still uses.
    SourceSecrets: status.sourceSecrets,
    // The source's, for which the copy can have no routes.
    SourceHosts: copy.hosts,
    Notes: copy.notes,
  };
}
