/**
 * The state of one node's stream: remembers what was sent and builds the messages that bring the
 * node up to date. All streams share the same row and change objects.
 */
import type { Clock } from '#lib/clock';
import { Pacer } from '#lib/pacer';
import type { StreamWaiter } from '#lib/rpc/stream-waiter';
import { rowsOfChange, rowsOfTable } from '#model/network/table-rows';
import {
  type NetworkTable,
  type TableChange,
  type TablePatch,
  TablesMessage,
  type WatchTablesRequest,
} from '#proto/gen/shoal';
import { messageCostMs, messagePace, rowsPerMessageMax, tableRowsPerMessageMax } from './limits.ts';
import type { CheckState } from './primary/results.ts';
import type { Sight } from './sight.ts';
import type { Table } from './table.ts';

export class Watcher {
  readonly nodeId: string;
  readonly stream: StreamWaiter;
  /** The node's last results, by task id. They count only while this stream lasts. */
  primaryChecks: ReadonlyMap<string, CheckState> = new Map();
  /** From the node's last report on this stream. */
  sight: Sight | undefined;
  readonly #pacer: Pacer;
  readonly #changed = new Set<string>();
  readonly #sent = new Map<string, number>();
  /** Networks of which the node still has tables from an earlier stream, in unknown versions. */
  readonly #known: Set<string>;
  /** Digests of these tables. Each is valid until the first message about its network. */
  readonly #digests: Map<string, Uint8Array>;
  readonly #drainedSent = new Set<string>();

  constructor(nodeId: string, request: WatchTablesRequest, stream: StreamWaiter, clock: Clock) {
    this.nodeId = nodeId;
    this.stream = stream;
    this.#pacer = new Pacer(messagePace, clock);
    this.#known = new Set(request.known);
    this.#digests = new Map(Object.entries(request.digests));
    this.markChanged(request.known);
  }

  markChanged(networkIds: Iterable<string>): void {
    for (const id of networkIds) this.#changed.add(id);
    this.stream.wake();
  }

  /** Makes the stream send without a pause. */
  hurry(): void {
    this.#pacer.hurry();
    this.stream.wake();
  }

  /** Resolves when it is time to send the next messages. */
  async wait(): Promise<void> {
    this.#pacer.spend(messageCostMs);
    await this.stream.wait();
    await this.#pacer.turn();
  }

  /** The messages that the node needs now. Empty if it is up to date. */
  messages(
    tableOf: (id: string) => Table | undefined,
    drained: readonly string[],
  ): TablesMessage[] {
    const tables: NetworkTable[] = [];
    const changes: TableChange[] = [];
    const patches: TablePatch[] = [];
    const gone: string[] = [];
    for (const id of this.#changed) {
      const table = tableOf(id);
      const before = this.#sent.get(id);
      const digests = this.#digests.get(id);
      this.#digests.delete(id);
      if (table === undefined || !(table.isGateway || table.nodes.has(this.nodeId))) {
        const wasKnown = this.#known.delete(id);
        if (this.#sent.delete(id) || wasKnown) gone.push(id);
        continue;
      }
      const since = before === undefined ? undefined : table.changesSince(before);
      const patch = digests && table.patchFor(digests);
      if (patch !== undefined) patches.push(patch);
      else if (since === undefined) tables.push(table.toMessage());
      else changes.push(...since);
      this.#sent.set(id, table.version);
    }
    this.#changed.clear();
    const newlyDrained = this.#newlyDrained(drained);
    const hasOthers = gone.length + newlyDrained.length > 0;
    return [
      ...splitByRows(tables, rowsOfTable, tableRowsPerMessageMax).map((part) =>
        TablesMessage.create({ tables: part }),
      ),
      ...splitByRows(patches, rowsOfPatch, tableRowsPerMessageMax).map((part) =>
        TablesMessage.create({ patches: part }),
      ),
      ...splitByRows(changes, rowsOfChange, rowsPerMessageMax).map((part) =>
        TablesMessage.create({ changes: part }),
      ),
      ...(hasOthers ? [TablesMessage.create({ gone, drained: newlyDrained })] : []),
    ];
  }

  #newlyDrained(drained: readonly string[]): string[] {
    const unsent = drained.filter((id) => !this.#drainedSent.has(id));
    if (this.#drainedSent.size > 0) this.#drainedSent.clear();
    for (const id of drained) this.#drainedSent.add(id);
    return unsent;
  }
}

export function rowsOfMessage({ tables, changes, patches }: TablesMessage): number {
  const counts = [
    ...tables.map(rowsOfTable),
    ...changes.map(rowsOfChange),
    ...patches.map(rowsOfPatch),
  ];
  return counts.reduce((a, b) => a + b, 0);
}

function rowsOfPatch({ table }: TablePatch): number {
  return table === undefined ? 0 : rowsOfTable(table);
}

/** Splits items into messages of at most `rowsMax` rows, with at least one item each. */
function splitByRows<T>(items: readonly T[], rowsOf: (item: T) => number, rowsMax: number): T[][] {
  const parts: T[][] = [];
  let part: T[] = [];
  let rows = 0;
  for (const item of items) {
    if (part.length > 0 && rows + rowsOf(item) > rowsMax) {
      parts.push(part);
      part = [];
      rows = 0;
    }
    part.push(item);
    rows += rowsOf(item);
  }
  return part.length === 0 ? parts : [...parts, part];
}
