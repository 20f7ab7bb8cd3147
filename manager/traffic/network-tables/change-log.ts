/**
 * The latest changes of a table, for streams that lag. An endpoint changes several times while its
 * task starts, so a stream gets blocks of changes merged into one. Blocks begin at fixed positions,
 * so that all streams share them and their encodings.
 */
import { sum } from '#lib/collections';
import { endpointKey, nodeKey, rowsOfChange, serviceKey } from '#model/network/table-rows';
import { EndpointState, TableChange, type TableEndpoint } from '#proto/gen/shoal';
import { changesKeptMax, changesKeptPerRow } from './limits.ts';

const blockSizes = [64, 16, 4];

interface Entry {
  readonly change: TableChange;
  /** The merged blocks that begin with this change, by size. */
  blocks?: Map<number, readonly TableChange[]>;
}

export class ChangeLog {
  readonly #entries: Entry[] = [];
  #dropped = 0;
  #rows = 0;

  add(change: TableChange, tableRows: number): void {
    this.#entries.push({ change });
    this.#rows += rowsOfChange(change);
    const rowsMax = changesKeptPerRow * tableRows;
    while (this.#entries.length > (this.#rows > rowsMax ? 1 : changesKeptMax)) {
      const oldest = this.#entries.shift();
      this.#rows -= oldest === undefined ? 0 : rowsOfChange(oldest.change);
      this.#dropped++;
    }
  }

  /** Undefined if the version is unknown, or if several changes have more rows than the table. */
  since(version: number, tableRows: number): TableChange[] | undefined {
    const entries = this.#entries;
    let at = entries.findLastIndex(({ change }) => change.fromVersion === version);
    if (at < 0) return undefined;
    const changes: TableChange[] = [];
    for (let entry = entries[at]; entry !== undefined; entry = entries[at]) {
      const fits = (size: number): boolean =>
        (this.#dropped + at) % size === 0 && at + size <= entries.length;
      const size = blockSizes.find(fits) ?? 1;
      changes.push(...(size === 1 ? [entry.change] : this.#block(entry, at, size)));
      at += size;
    }
    return changes.length > 1 && sum(changes.map(rowsOfChange)) > tableRows ? undefined : changes;
  }

  #block(first: Entry, at: number, size: number): readonly TableChange[] {
    first.blocks ??= new Map();
    const block =
      first.blocks.get(size) ??
      runsOf(this.#entries.slice(at, at + size).map(({ change }) => change)).map(merged);
    first.blocks.set(size, block);
    return block;
  }
}

export function isDraining(endpoint: TableEndpoint): boolean {
  return endpoint.state === EndpointState.ENDPOINT_DRAINING;
}

/**
 * Splits changes into runs that may be merged. A node must see that an endpoint has served between
 * two drains; otherwise it would take the end of the first drain for that of the second.
 */
function runsOf(changes: readonly TableChange[]): TableChange[][] {
  const runs: TableChange[][] = [];
  const serving = new Set<string>();
  for (const change of changes) {
    const run = runs.at(-1);
    const drains = change.setEndpoints.some((row) => isDraining(row) && serving.has(row.taskId));
    if (drains) serving.clear();
    if (run === undefined || drains) runs.push([change]);
    else run.push(change);
    for (const row of change.setEndpoints) if (!isDraining(row)) serving.add(row.taskId);
  }
  return runs;
}

function merged(run: readonly TableChange[]): TableChange {
  const net = <T>(
    keyOf: (row: T) => string,
    stepOf: (change: TableChange) => [set: readonly T[], removed: readonly string[]],
  ): [set: T[], removed: string[]] => {
    const set = new Map<string, T>();
    const removed = new Set<string>();
    for (const [rows, keys] of run.map(stepOf)) {
      for (const key of keys) {
        set.delete(key);
        removed.add(key);
      }
      for (const row of rows) set.set(keyOf(row), row);
    }
    return [[...set.values()], [...removed].filter((key) => !set.has(key))];
  };
  const [setNodes, removedNodes] = net(nodeKey, (each) => [each.setNodes, each.removedNodes]);
  const [setEndpoints, removedEndpoints] = net(endpointKey, (each) => [
    each.setEndpoints,
    each.removedEndpoints,
  ]);
  const [setServices, removedServices] = net(serviceKey, (each) => [
    each.setServices,
    each.removedServices,
  ]);
  return TableChange.create({
    ...run[0],
    toVersion: run.at(-1)?.toVersion ?? 0,
    ...{ setNodes, removedNodes, setEndpoints, removedEndpoints, setServices, removedServices },
  });
}
