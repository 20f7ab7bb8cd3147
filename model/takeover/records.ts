/**
 * The takeover of a Docker Swarm, as the store has it. While a service runs in Docker, Shoal
 * reserves its addresses and ports, and runs no task of it.
 */

import {
  type Resource,
  type Service,
  type ServiceSpec,
  type StoreSnapshot,
  Takeover,
  TakeoverGroup,
  type TakeoverPlace,
} from '#proto/gen/swarm';
import { invalid, validateCount, validateLine } from '../base/validate.ts';
import { attachmentsOf } from '../network/network.ts';
import { isJob } from '../service/iteration.ts';
import { type ResourceLookup, StoredKind } from '../stored/stored-kind.ts';

/** There is one, and its key is the kind. */
export const takeovers = new StoredKind('shoal.takeover', Takeover, { isKeyId: true });
/** The key is the name. */
export const takeoverGroups = new StoredKind('shoal.takeover-group', TakeoverGroup);

const takeoverPhases: readonly string[] = ['moving', 'finishing', 'finished'];
const groupPhases: readonly string[] = [
  'leaving-docker',
  'entering-shoal',
  'shoal',
  'leaving-shoal',
  'entering-docker',
];

const takeoverDetailsBytesMax = 64 * 1024;
/** The deflated specs of a group travel in one call of 4 MiB, with the ids of its members. */
const groupDetailsBytesMax = 3 * 1024 * 1024;
const groupMembersMax = 5_000;
/** They must fit into the record's log entry. Any further replicas may start on any node. */
export const groupPlacesMax = 10_000;
const groupNameLengthMax = 255;
const memberLengthMax = 64;

function validatePhase(phase: string, known: readonly string[]): void {
  if (!known.includes(phase)) throw invalid('phase', `the phase must be ${known.join(', or ')}`);
}

export function validateTakeover({ phase, details }: Takeover): void {
  validatePhase(phase, takeoverPhases);
  if (details.length <= takeoverDetailsBytesMax) return;
  throw invalid('takeover', `the record is larger than ${takeoverDetailsBytesMax} bytes`);
}

export function validateGroup(group: TakeoverGroup): void {
  const { name, phase, serviceIds, networks, details, places } = group;
  validatePhase(phase, groupPhases);
  if (name === '' || name.length > groupNameLengthMax || /\p{Cs}/u.test(name)) {
    throw invalid('group.name', `a group needs a name of 1 to ${groupNameLengthMax} characters`);
  }
  validateLine('group.name', 'the name', name);
  for (const [path, list] of Object.entries({ services: serviceIds, networks })) {
    validateCount(`group.${path}`, list, groupMembersMax);
    if (list.every(({ length }) => length > 0 && length <= memberLengthMax)) continue;
    throw invalid(`group.${path}`, `an entry needs an id of 1 to ${memberLengthMax} characters`);
  }
  validateCount('formerNodes', places, groupPlacesMax);
  const isValid = ({ serviceId, slot, nodeId }: TakeoverPlace): boolean =>
    serviceId.length <= memberLengthMax &&
    nodeId.length <= memberLengthMax &&
    Number.isSafeInteger(slot) &&
    slot >= 0;
  if (!places.every(isValid)) {
    throw invalid('formerNodes', 'an entry needs the id of a service, a slot and the id of a node');
  }
  if (details.length <= groupDetailsBytesMax) return;
  throw invalid(
    'specs',
    `the compressed specs of group ${name} are larger than ${groupDetailsBytesMax} bytes: ` +
      'move large values from environments into configs',
  );
}

/** A record of the takeover has the version of its resource. */
export function versioned<T>(kind: StoredKind<T>, resource: Resource): T {
  return { ...kind.of(resource), version: resource.meta?.version?.index ?? 0 };
}

export function takeoverOf(view: ResourceLookup): Takeover | undefined {
  const resource = view.resource.get(takeovers.kind);
  return resource && versioned(takeovers, resource);
}

/** Whether Docker may still run beside Shoal. */
export function isTakingOver(view: ResourceLookup): boolean {
  const takeover = takeoverOf(view);
  return takeover !== undefined && takeover.phase !== 'finished';
}

/** Whether Shoal runs the services of a group in this phase. */
export function isReleasedIn(phase: string): boolean {
  return phase === 'entering-shoal' || phase === 'shoal';
}

export interface Reference {
  readonly table: 'network' | 'secret' | 'config';
  readonly id: string;
}

export function referencesOf(spec: ServiceSpec | undefined): Reference[] {
  const { secrets = [], configs = [] } = spec?.task?.container ?? {};
  return [
    ...attachmentsOf(spec?.task, spec).map(
      ({ target: id }): Reference => ({ table: 'network', id }),
    ),
    ...secrets.map(({ secretId: id }): Reference => ({ table: 'secret', id })),
    ...configs.map(({ configId: id }): Reference => ({ table: 'config', id })),
  ];
}

/** Their ids must fit into the service. The slots of any further ones run once more. */
const endedTasksMax = 10_000;

/** The services of Docker's state, each with its ended tasks. */
export function withDockerFacts({ services, tasks }: StoreSnapshot): Service[] {
  const tasksByService = Map.groupBy(tasks, ({ serviceId }) => serviceId);
  return services.map((given) => {
    const ended = isJob(given.spec) ? [] : (tasksByService.get(given.id) ?? []);
    const dockerTaskIds = ended
      .map(({ id }) => id)
      .sort()
      .slice(0, endedTasksMax);
    return { ...given, dockerTaskIds };
  });
}
