/** An update does not stop a member of a database while another one has no place. */
import { stackOf } from '#model/access/roles';
import { listensAsDatabase } from '#model/edge/upstreams';
import { hostnameOf, isDown } from '#model/node/basics';
import { hasPrimaryCheck } from '#model/probes/primary';
import { hasReadyCheck } from '#model/probes/ready';
import type { Reason } from '#model/reasons/sentences';
import { isGlobal } from '#model/service/defaults';
import { hasIdentity, servesRequests } from '#model/updates/order';
import { hasNoPlace } from '#model/updates/vacancy';
import { isDrained } from '#model/volumes/drain';
import { localDataOf, staysTogether } from '#model/volumes/local-data';
import type { Node, Service, ServiceSpec } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { placementCheck } from '../placement.ts';
import { activeTasks, type Slot } from '../slot.ts';

/**
 * Whether the replicas may be members of one database, which needs most of them. A ready check speaks
 * for that, unless the service only answers requests. Data alone does not: replicas that know nothing
 * of one another have no quorum.
 */
export function hasMembers({ spec, upstream }: Service): boolean {
  if (hasPrimaryCheck(spec?.task)) return true;
  const hasData = !staysTogether(spec) && localDataOf(spec?.task, spec).length > 0;
  if (hasReadyCheck(spec?.task)) {
    return hasData || hasIdentity(spec) || !servesRequests(spec, upstream);
  }
  return hasData && (namesReplicas(spec) || listensAsDatabase(upstream));
}

/** Whether the program is told its own slot or node, or the name that leads to all replicas. */
function namesReplicas(spec: ServiceSpec | undefined): boolean {
  const name = spec?.annotations?.name ?? '';
  const stack = stackOf(spec?.annotations);
  const shortName = stack === '' ? name : name.replace(`${stack}_`, '');
  const marks = ['.Task.Slot', '.Node.', 'tasks.{{', `tasks.${name}`, `tasks.${shortName}`];
  const { hostname = '', env = [], command = [], args = [] } = spec?.task?.container ?? {};
  const texts = [hostname, ...env, ...command, ...args];
  return texts.some((text) => marks.some((mark) => text.includes(mark)));
}

function isPlaceless(slot: Slot): boolean {
  const tasks = activeTasks(slot);
  return tasks.length > 0 && tasks.every(hasNoPlace);
}

/** A global service has no task for a node that is down, but its database misses that member. */
export function lostMemberNodes(draft: Draft): Node[] {
  const { service, info } = draft;
  if (!isGlobal(service) || !hasMembers(service)) return [];
  const fits = placementCheck(service.spec?.task?.placement);
  return info.nodes().filter((node) => isDown(node) && !isDrained(node) && fits(node));
}

/** The number of members that have no place. */
export function missingMembers(draft: Draft): number {
  if (!hasMembers(draft.service)) return 0;
  return draft.slots().filter(isPlaceless).length + lostMemberNodes(draft).length;
}

/** Names a member without a place, and why. Undefined if there is none. */
export function missingMember(draft: Draft): string | undefined {
  if (!hasMembers(draft.service)) return undefined;
  const [node] = lostMemberNodes(draft);
  if (node !== undefined) return `the replica on node ${hostnameOf(node)}, which is down`;
  const [task] = draft.slots().filter(isPlaceless).flatMap(activeTasks);
  if (task === undefined) return undefined;
  const own = draft.info.nodeOf(task.nodeId);
  const name =
    task.slot === 0 && own ? `the replica on node ${hostnameOf(own)}` : `replica ${task.slot}`;
  return `${name}: ${task.status?.err}`;
}

/** `parallelism` is the lowest with which the update would go on, one member at a time. */
export function memberWait({ service }: Draft, member: string, parallelism: number): Reason {
  const name = service.spec?.annotations?.name;
  const command = `shoal service update --update-parallelism ${parallelism} ${name}`;
  const detail =
    `${member}. The replicas may be members of one database, which would lose its quorum if ` +
    `another one stopped. The update goes on when that replica is back. To go on now, run ` +
    `"${command}", and set the value back afterwards`;
  return { code: 'member-missing', detail };
}
