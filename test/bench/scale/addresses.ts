/**
 * The addresses of the simulated workers. They share a network namespace, but each needs an address
 * of its own, as real nodes have. So every manager answers a block of addresses, each worker dials
 * its own address in that block, and the route to it names the worker's source address.
 */

const workerPrefix = '10.78';
export const workerBlock = `${workerPrefix}.0.0/16`;

/** The lab's managers have the addresses 10.77.0.11, 10.77.0.12 and so on. */
function prefixOf(manager: string): string {
  return `10.${Number.parseInt(manager.split('.')[3] ?? '', 10) + 100}`;
}

function suffixOf(worker: number): string {
  return `${Math.floor(worker / 250)}.${(worker % 250) + 1}`;
}

export function blockOf(manager: string): string {
  return `${prefixOf(manager)}.0.0/16`;
}

/** What the worker dials for the manager at `HOST:PORT`. */
export function dialedBy(worker: number, address: string): string {
  return `${prefixOf(address)}.${suffixOf(worker)}:${address.split(':')[1]}`;
}

/** A command for `ip -batch`. */
export function routeOf(worker: number, manager: string): string {
  const suffix = suffixOf(worker);
  return `route add ${prefixOf(manager)}.${suffix} via ${manager} src ${workerPrefix}.${suffix}`;
}
