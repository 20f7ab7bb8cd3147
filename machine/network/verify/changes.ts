/** Judges the kernel's notifications: what may they mean for our networks? Pure. */
import type { NamespaceName } from '../kernel/objects.ts';
import type { KernelEvent } from '../kernel/watch.ts';

/**
 * `broken`: something is gone that we do not delete while we need it, such as a table or a tunnel.
 * `deleted`: an entry of ours is gone, perhaps by a write of our own. `other`: any other change.
 */
export type Change = 'broken' | 'deleted' | 'other';

const worstFirst: readonly Change[] = ['broken', 'deleted', 'other'];

const lastingLink = /^(?:vx\d+|up0|upl|shoal-wg)$/;
/** Our devices and addresses in the node's namespace. Everything in a sandbox is ours. */
const ownDevice = /^(?:up0|shoal-wg|br-[\da-f]{12})$/;
const ownAddress = /^(?:169\.254\.|fd73:686f:616c:)/;

const routineKinds: readonly KernelEvent['kind'][] = [
  'changed',
  'linkUp',
  'neighbour',
  'tablePart',
];

/** In a sandbox, we change rules and add entries all the time. */
export function isRoutine(namespace: NamespaceName, { kind }: KernelEvent): boolean {
  return namespace !== undefined && routineKinds.includes(kind);
}

/** Sums up the events of a short time. */
export class ChangeGroup {
  readonly #changes = new Set<Change>();
  /** We replace a table by deleting and adding it, so only its last event counts. */
  readonly #deletedTables = new Set<string>();

  add(namespace: NamespaceName, event: KernelEvent): void {
    if (isRoutine(namespace, event)) return;
    const isOnNode = namespace === undefined;
    if ('table' in event && isOnNode && !event.table.startsWith('shoal')) return;
    if (event.kind !== 'table') {
      this.#changes.add(judge(event, isOnNode));
      return;
    }
    const key = `${namespace} ${event.family} ${event.table}`;
    if (event.isDeleted) this.#deletedTables.add(key);
    else this.#deletedTables.delete(key);
  }

  get worst(): Change | undefined {
    if (this.#deletedTables.size > 0) return 'broken';
    return worstFirst.find((change) => this.#changes.has(change));
  }
}

function judge(event: KernelEvent, isOnNode: boolean): Change {
  if (event.kind === 'overflow') return 'deleted';
  if ('device' in event) {
    const { kind, device = '' } = event;
    const hasOwnAddress = 'addresses' in event && event.addresses.some((a) => ownAddress.test(a));
    if (isOnNode && !ownDevice.test(device) && !hasOwnAddress) return 'other';
    return kind === 'linkDeleted' && lastingLink.test(device) ? 'broken' : 'deleted';
  }
  return event.kind === 'tablePart' && event.isDeleted ? 'deleted' : 'other';
}
