/**
 * Keeps versions before 0.3.0 from leading a swarm that needs what they do not know: held services,
 * routes, releases, followed images, and backups and moves of volumes.
 */
import { ShoalError } from '#lib/errors';
import { type Node, NodeRole, type ServiceSpec } from '#proto/gen/swarm';
import { mountsWithBackups } from './backups/labels.ts';
import { backupTargets } from './backups/targets.ts';
import { hasRoutes, type ServicesView } from './edge/routes.ts';
import { releasePolicyOf } from './release/release.ts';
import { readStored } from './settings/read.ts';
import { settings } from './settings/table.ts';
import type { ResourceView } from './stored/stored-kind.ts';
import { isTakingOver } from './takeover.ts';
import { openOperations } from './volumes/operations.ts';
import { trackedVolumes } from './volumes/tracked.ts';

export function predatesHolds({ description }: Node): boolean {
  return /^0\.[12]\./.test(description?.engine?.engineVersion ?? '');
}

/** What the spec uses that such a version would ignore. */
function newerFeaturesOf(spec: ServiceSpec | undefined): string[] {
  const follows = readStored(spec?.annotations?.labels, settings.imageFollow);
  const drains = readStored(spec?.annotations?.labels, settings.volumesDrain);
  return [
    ...(hasRoutes(spec) ? ['routes'] : []),
    ...(releasePolicyOf(spec) ? ['release steps'] : []),
    ...(follows ? ['an image to follow'] : []),
    ...(mountsWithBackups(spec?.task).length > 0 ? ['backups'] : []),
    ...(drains === 'move' ? ['volumes that move in a drain'] : []),
  ];
}

/** The first such feature that the spec has, and did not have `before`. */
export function addedFeature(spec: ServiceSpec, before?: ServiceSpec): string | undefined {
  return newerFeaturesOf(spec).find((feature) => !newerFeaturesOf(before).includes(feature));
}

/** Refuses to give a service such a feature while an older manager could become the leader. */
export function refuseOlderManagers(
  view: { readonly node: { all(): readonly Node[] } },
  spec: ServiceSpec,
  before?: ServiceSpec,
): void {
  const feature = addedFeature(spec, before);
  if (feature === undefined) return;
  const older = view.node
    .all()
    .filter((node) => node.role === NodeRole.MANAGER || node.spec?.desiredRole === NodeRole.MANAGER)
    .filter(predatesHolds)
    .map(({ id, description }) => description?.hostname || id);
  if (older.length === 0) return;
  throw new ShoalError(
    'failed_precondition',
    `service ${spec.annotations?.name} cannot have ${feature} while managers run a version ` +
      `before 0.3.0: upgrade or demote ${older.join(', ')}`,
  );
}

/** For a node that predates holds. As the leader, it would start the services that Docker runs. */
export function refuseManagerWithoutHolds(
  view: Parameters<typeof isTakingOver>[0],
  nodeId: string,
): void {
  if (!isTakingOver(view)) return;
  throw new ShoalError(
    'failed_precondition',
    `node ${nodeId} cannot become a manager during a takeover: its version would start a second ` +
      'copy of the services that run in Docker; upgrade it first',
  );
}

/** What the swarm does with volumes that such a version would ignore. */
function volumeWorkOf(view: ResourceView): string | undefined {
  if (backupTargets.all(view).length > 0) return 'a backup target';
  if (openOperations(view).length > 0) return 'an operation on volumes under way';
  const copies = trackedVolumes.all(view).flatMap(({ formerCopies }) => formerCopies);
  const isOutdated = copies.some(({ asideName }) => asideName === '');
  return isOutdated ? 'an outdated copy of a volume that is not set aside yet' : undefined;
}

/**
 * For a node that predates holds. As the leader, it would take the routes off all nodes, make no
 * backups, and start tasks with volumes that have gone to another node.
 */
export function refuseManagerWithoutRoutes(
  view: ServicesView & ResourceView,
  nodeId: string,
): void {
  const work = volumeWorkOf(view);
  if (work !== undefined) {
    throw new ShoalError(
      'failed_precondition',
      `node ${nodeId} cannot become a manager: the swarm has ${work}, which its version would ` +
        'ignore; upgrade it first',
    );
  }
  for (const { spec } of view.service.all()) {
    const [feature] = newerFeaturesOf(spec);
    if (feature === undefined) continue;
    throw new ShoalError(
      'failed_precondition',
      `node ${nodeId} cannot become a manager: service ${spec?.annotations?.name} has ` +
        `${feature}, which its version would ignore; upgrade it first`,
    );
  }
}
