/**
 * The record of each role's last change: of the leader, of the floating address's holder, and of
 * each primary. The event, the line in the log and the metric all come from this record.
 */
import {
  type Node,
  type Resource,
  RoleChange,
  type RoleOwner,
  type Service,
  type StoreRecord,
  type Task,
} from '#proto/gen/swarm';
import { stackOf } from '../access/roles.ts';
import { deepEqual } from '../base/equal.ts';
import { allFaults } from '../node/fitness.ts';
import { type ResourceWriter, StoredKind } from '../stored/stored-kind.ts';

/** The key is `leader`, `address`, or the id of a service. */
export const roleChanges = new StoredKind('shoal.role-change', RoleChange);

/** Each text follows the name of the former owner. */
const reasonTexts = {
  election: 'did not answer, so the managers held an election',
  handover: 'handed over, as a manager does before it stops or is demoted',
  'disk-stalled': 'has a disk that does not answer',
  'disk-slow': 'has a disk that is much slower than those of the others',
  'node-down': 'is down',
  unreachable: 'is silent, or its VRRP packets are lost',
  'closed-ports': 'has a firewall that closes port 80 or 443',
  'restricted-ports': 'has a firewall that admits only some clients',
  'cut-off': 'has lost its tunnels to most nodes',
  'misses-primary': 'does not reach a primary',
  'packet-loss': 'loses packets',
  'broken-link': 'does not reach all nodes',
  'vrrp-blocked': 'receives no VRRP packets',
  unfit: 'cannot serve the routes',
  leaving: 'is leaving the edge, as a node does before a reboot',
  released: 'released the address',
  'check-failed': 'failed the primary check',
  'no-answer': 'has no result of the primary check',
  stopped: 'was stopped or has ended',
} as const;

export type RoleReason = keyof typeof reasonTexts;

/** The reasons for which each role can move. */
export const reasonsByRole: Readonly<Record<string, readonly RoleReason[]>> = {
  leader: ['election', 'handover', 'disk-stalled', 'disk-slow', 'broken-link'],
  address: [
    'node-down',
    'unreachable',
    'unfit',
    'leaving',
    'released',
    'vrrp-blocked',
    ...allFaults,
  ],
  primary: ['node-down', 'check-failed', 'no-answer', 'stopped'],
};

export interface RoleMove extends Partial<Pick<RoleChange, 'serviceId' | 'claimantIds'>> {
  readonly role: 'leader' | 'address' | 'primary';
  readonly from: RoleOwner | undefined;
  readonly to: RoleOwner;
  /** Why `from` has lost the role. */
  readonly reason: RoleReason | undefined;
}

interface RoleView {
  readonly node: { get(id: string): Node | undefined };
  readonly task: { get(id: string): Task | undefined };
  readonly service: { get(id: string): Service | undefined };
}

export function roleOwner(view: RoleView, nodeId: string, taskId = ''): RoleOwner {
  const nodeName = view.node.get(nodeId)?.description?.hostname || nodeId;
  const task = view.task.get(taskId);
  const taskName = task ? `${task.serviceAnnotations?.name}.${task.slot || nodeId}` : taskId;
  return { nodeId, nodeName, taskId, taskName };
}

function ownerText({ nodeName, taskName }: RoleOwner): string {
  return taskName === '' ? nodeName : `${taskName} on ${nodeName}`;
}

const roleTexts: Readonly<Record<RoleMove['role'], string>> = {
  leader: 'is the leader',
  address: 'holds the floating address',
  primary: 'is the primary',
};

export function recordRoleMove(tx: ResourceWriter, move: RoleMove): void {
  const key = move.serviceId ?? move.role;
  const before = roleChanges.get(tx, key);
  // The record still has the names of a node or task that was removed.
  const isRecorded =
    before?.to?.nodeId === move.from?.nodeId && before?.to?.taskId === move.from?.taskId;
  const from = isRecorded ? before?.to : move.from;
  const reason = (from && move.reason) ?? 'first';
  const cause = from && move.reason ? `: ${ownerText(from)} ${reasonTexts[move.reason]}` : '';
  const message = `${ownerText(move.to)} ${roleTexts[move.role]}${cause}`;
  const counts = { ...before?.counts, [reason]: (before?.counts[reason] ?? 0) + 1 };
  roleChanges.put(tx, key, RoleChange.create({ ...move, from, reason, message, counts }));
}

interface RecordChange {
  readonly kind: 'create' | 'update' | 'remove';
  readonly object: Resource;
  readonly previous?: Resource | undefined;
}

/** Undefined if the write of the record has moved no role. */
export function roleEvent(
  { kind, object, previous }: RecordChange,
  view: RoleView,
): StoreRecord | undefined {
  const { role, serviceId, from, to, reason, message, counts } = roleChanges.of(object);
  if (kind === 'remove' || to === undefined) return undefined;
  if (previous && deepEqual(roleChanges.of(previous).counts, counts)) return undefined;
  const service = view.service.get(serviceId)?.spec?.annotations;
  const entries = Object.entries({
    name: service?.name ?? role,
    reason,
    message,
    'service.id': serviceId,
    'service.name': service?.name ?? '',
    'node.id': to.nodeId,
    'node.name': to.nodeName,
    'task.id': to.taskId,
    'task.name': to.taskName,
    'from.id': from?.nodeId ?? '',
    'from.name': from?.nodeName ?? '',
    'from.task.id': from?.taskId ?? '',
    'from.task.name': from?.taskName ?? '',
  });
  const attributes = Object.fromEntries(entries.filter(([, value]) => value !== ''));
  const id = serviceId || to.nodeId;
  return { type: 'role', action: role, id, attributes, stack: stackOf(service) };
}
