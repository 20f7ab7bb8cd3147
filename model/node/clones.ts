/**
 * How the leader refuses a machine that has the identity of another one, because its disk is a copy.
 * `manager/nodes/dispatcher/clones.ts` decides, and `agent/session/session.ts` acts on the refusal.
 */
import { isShoalError, ShoalError } from '#lib/errors';
import { createNodeCondition, type Node, type NodeCondition } from '#proto/gen/swarm';

function cloneText(nodeId: string, nodeAddress: string, cloneAddress: string): string {
  return `the machine at ${cloneAddress} is a clone of node ${nodeId}, which is at ${nodeAddress}`;
}

export function cloneConditions({ id, status, cloneAddrs }: Node): readonly NodeCondition[] {
  return cloneAddrs.map((address) => {
    const advice = 'run "docker swarm leave" on the clone, then join it as a new node';
    const message = `${cloneText(id, status?.addr ?? '', address)}: ${advice}`;
    return createNodeCondition({ type: 'clone', summary: `has a clone at ${address}`, message });
  });
}

/** With this code, an agent does not start its saved tasks. */
export function cloneRefusal(nodeId: string, nodeAddress: string, address: string): ShoalError {
  const details = { clone: 'certain' };
  return new ShoalError('permission_denied', cloneText(nodeId, nodeAddress, address), { details });
}

/** The caller may be a clone, or the node itself after a reboot with another address. */
export function suspectRefusal(nodeId: string, nodeAddress: string, address: string): ShoalError {
  const message =
    `node ${nodeId} was last at ${nodeAddress} and is not down: the machine at ${address} ` +
    'may be a clone, and waits until the leader can tell';
  return new ShoalError('unavailable', message, { details: { clone: 'suspected' } });
}

export function isCloneRefusal(error: unknown): error is ShoalError {
  return isShoalError(error) && error.details.clone === 'certain';
}

export function isSuspectRefusal(error: unknown): boolean {
  return isShoalError(error) && error.details.clone === 'suspected';
}
