/** What operations on volumes need from nodes, and how their messages name nodes and volumes. */
import { ShoalError } from '#lib/errors';
import { installAdviceFor } from '#lib/process/packages';
import { printable } from '#lib/text/printable';
import type { ReadTx } from '#manager/state/store/types';
import { hostnameOf, isLost } from '#model/node/basics';
import { type Node, NodeStatusState } from '#proto/gen/swarm';

export type Program = 'rsync' | 'restic';

export function isReady(node: Node | undefined): node is Node {
  return node?.status?.state === NodeStatusState.READY;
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
  const node = view.node.get(nodeId);
  if (node === undefined) throw refusal(what, `node ${nodeId} is not in the swarm`);
  const name = `node ${hostnameOf(node)}`;
  if (isLost(node)) throw refusal(what, `${name} is down`);
  const lack = lackOf(node, programs);
  if (lack !== undefined) throw refusal(what, `${name} ${lack}`);
  return node;
}

/** Completes "the node …". Undefined if it has all that it needs. */
export function lackOf({ description }: Node, programs: readonly Program[]): string | undefined {
  const support = description?.volumeSupport;
  if (support === undefined) return 'does not run Shoal';
  const missing = programs.filter((program) => support[`${program}Version`] === '');
  if (missing.length === 0) return undefined;
  return `does not have ${missing.join(' and ')}: ${installAdviceFor(description?.packageManager, ...missing)} there`;
}

/** Finds a node by its id, its name, its hostname or a prefix of its id, as the API does. */
export function findNode(view: ReadTx, wanted: string): Node {
  const exact = view.node.get(wanted);
  if (exact !== undefined) return exact;
  const named = view.node
    .all()
    .filter(({ spec, description }) =>
      [spec?.annotations?.name, description?.hostname].includes(wanted),
    );
  const [first, ...others] = named.length > 0 ? named : view.node.withIdPrefix(wanted);
  const subject = `node ${printable(wanted, 80)}`;
  if (first === undefined) throw new ShoalError('not_found', `${subject} not found`);
  if (others.length === 0) return first;
  throw new ShoalError(
    'invalid_argument',
    `${subject} is ambiguous (${others.length + 1} matches found): use its id`,
  );
}

export function refusal(what: string, why: string): ShoalError {
  return new ShoalError('failed_precondition', `${what}: ${why}`);
}
