/**
 * What one client of the overview has yet to receive. The backlog holds ids and reads the rows when
 * they are sent. A slow client therefore skips states, and its backlog is bounded by the number of
 * objects, however often they change.
 */
import type { Commit, ReadTx } from '#manager/state/store/types';
import { type Kind, kinds, type OverviewMessage } from '#services/dashboard/overview';
import { concernsTasks, rowOf, type StackFilter } from './rows.ts';

interface Ids {
  /** The rest of the first picture. It goes first, so that a busy cluster cannot delay its end. */
  readonly initial: string[];
  readonly changed: Set<string>;
  /** The rows that the client has. It is not told about the removal of others. */
  readonly sent: Set<string>;
}

export class Backlog {
  readonly #sees: StackFilter;
  readonly #ids = new Map<string, Ids>();

  /** Begins with all objects. */
  constructor(view: ReadTx, sees: StackFilter) {
    this.#sees = sees;
    for (const kind of kinds) {
      const initial = view[kind].all().map(({ id }) => id);
      this.#ids.set(kind, { initial, changed: new Set(), sent: new Set() });
    }
  }

  get hasSentFirstPicture(): boolean {
    return [...this.#ids.values()].every(({ initial }) => initial.length === 0);
  }

  /** The number of changed objects. */
  get size(): number {
    return [...this.#ids.values()].reduce((sum, { changed }) => sum + changed.size, 0);
  }

  add({ changes }: Commit, view: ReadTx): void {
    for (const { table, kind, object, previous } of changes) {
      const ids = this.#ids.get(table);
      if (ids === undefined) continue;
      if (kind === 'remove' && !ids.sent.has(object.id)) ids.changed.delete(object.id);
      else ids.changed.add(object.id);
      if (table !== 'service') continue;
      if (kind === 'update' && previous !== undefined && !concernsTasks(previous, object)) continue;
      for (const { id } of view.task.where('service', object.id))
        this.#ids.get('task')?.changed.add(id);
    }
  }

  /** Removes up to `count` ids and returns their rows, if any. */
  take(view: ReadTx, count: number): OverviewMessage['Rows'] {
    const rows: Record<string, Record<string, unknown>> = {};
    const isFirst = !this.hasSentFirstPicture;
    let left = count;
    for (const [kind, { initial, changed, sent }] of this.#ids) {
      for (const id of isFirst ? initial.splice(0, left) : changed) {
        if (left === 0) break;
        left--;
        changed.delete(id);
        const row = rowOf(view, kind as Kind, id, this.#sees);
        if (row !== undefined) sent.add(id);
        else if (!sent.delete(id)) continue;
        // Without a prototype, V8 makes a hash table instead of a hidden class for each id.
        rows[kind] ??= Object.create(null) as Record<string, unknown>;
        rows[kind][id] = row ?? null;
      }
    }
    return Object.keys(rows).length === 0 ? undefined : rows;
  }
}
