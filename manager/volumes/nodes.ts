/** What operations on volumes need from nodes, and how their messages name nodes and volumes. */
import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/store/types';
import { type Node, NodeRole, NodeStatusState } from '#proto/gen/swarm';
import { predatesHolds } from '#proto/model/older-manager';

export type Program = 'rsync' | 'restic';

export function isReady(node: Node | undefined): node is Node {
  return node?.status?.state === NodeStatusState.READY;
}

/** A node that only looks for a new leader is neither ready nor lost. */
export function isLost(node: Node | undefined): boolean {
  return node === undefined || node.status?.state === NodeStatusState.DOWN;
}

export function hostnameOf({ id, description }: Node): string {
  return description?.hostname || id;
}

/** `volume db` or `volumes db, wal`. */
export function volumesText(names: readonly string[]): string {
  return `${names.length === 1 ? 'volume' : 'volumes'} ${names.join(', ')}`;
}

/** Throws `failed_precondition` unless the node can take part. `what` begins the message. */
export function requireAble(
  view: ReadTx,
  nodeId: string,
  programs: readonly Program[],
  what: string,
): Node {
  const refuse = (why: string): ShoalError =>
    new ShoalError('failed_precondition', `${what}: ${why}`);
  const node = view.node.get(nodeId);
  if (node === undefined) throw refuse(`node ${nodeId} is not in the swarm`);
  const name = `node ${hostnameOf(node)}`;
  if (isLost(node)) throw refuse(`${name} is down`);
  const support = node.description?.volumeSupport;
  if (support === undefined) {
    throw refuse(`${name} does not run Shoal 0.3.0 or later: upgrade it`);
  }
  const missing = programs.filter((program) => support[`${program}Version`] === '');
  if (missing.length === 0) return node;
  const command = `apt-get install ${missing.join(' ')}`;
  throw refuse(`${name} does not have ${missing.join(' and ')}: run "${command}" there`);
}

/** As the leader, an older manager would start tasks with volumes that are on their way. */
export function requireNewManagers(view: ReadTx, what: string): void {
  const older = view.node
    .all()
    .filter(({ role, spec }) => role === NodeRole.MANAGER || spec?.desiredRole === NodeRole.MANAGER)
    .filter(predatesHolds)
    .map(hostnameOf);
  if (older.length === 0) return;
  throw new ShoalError(
    'failed_precondition',
    `${what} while managers run a version before 0.3.0: upgrade or demote ${older.join(', ')}`,
  );
}
