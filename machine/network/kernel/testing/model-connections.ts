/** Models what operations and rules do to the open TCP connections that pass a sandbox. */
import type { NftTable } from '../../sandbox/nft-table.ts';
import type { Operation } from '../operations.ts';

export interface ModelConnection {
  /** The task at its far end. */
  readonly address: string;
  /** The address to which the near end sends: the task's own or a virtual one. */
  readonly dialled: string;
  /** A forgotten connection is broken, but an idle end does not learn that. */
  state: 'open' | 'forgotten' | 'reset';
}

export function applyToConnections(
  connections: Iterable<ModelConnection>,
  operation: Operation,
): void {
  const { kind } = operation;
  if (kind !== 'end-connections' && kind !== 'end-balanced' && kind !== 'delete-flows') return;
  for (const connection of connections) {
    const { state, address, dialled } = connection;
    if (state !== 'open' || !operation.addresses.includes(address)) continue;
    if (kind === 'end-balanced' && dialled === address) continue;
    connection.state = kind === 'delete-flows' ? 'forgotten' : 'reset';
  }
}

/** Whether a chain rejects the connection's packets. It knows the rules on sets of destinations. */
export function isRejected(
  { hooks, maps }: Pick<NftTable, 'hooks' | 'maps'>,
  { address, dialled }: ModelConnection,
): boolean {
  const decides = (rule: string): boolean => {
    if (rule === 'ct status dnat accept') return dialled !== address;
    const set = /^ip6? daddr @(\w+) (?:meta l4proto tcp )?reject/.exec(rule)?.[1];
    return set !== undefined && maps.get(set)?.elements.has(dialled) === true;
  };
  return [...hooks.values()].some((rules) => rules.find(decides)?.includes('reject'));
}
