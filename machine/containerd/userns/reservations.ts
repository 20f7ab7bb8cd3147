/**
 * Gives each container with a user namespace its ids. They are in the container's record, but its
 * network namespace needs them before that exists.
 */
import { readFile } from 'node:fs/promises';
import { ShoalError, unlessMissing } from '#lib/errors';
import type { RecordStore } from '../containers/record-store.ts';
import { chooseRange, delegatedRanges, rangesMax } from './ranges.ts';

const delegationFiles = ['/etc/subuid', '/etc/subgid'];

export class IdReservations {
  readonly #records: Pick<RecordStore, 'observeAll'>;
  /** By container id, until its removal. */
  readonly #reserved = new Map<string, number>();

  constructor(records: Pick<RecordStore, 'observeAll'>) {
    this.#records = records;
  }

  /** Returns the first id. Idempotent. Errors: resource_exhausted. */
  async reserve(id: string): Promise<number> {
    const texts = delegationFiles.map((path) => unlessMissing(readFile(path, 'utf8')));
    const delegated = delegatedRanges((await Promise.all(texts)).join('\n'));
    const all = (await this.#records.observeAll()).map(({ record }) => record.request);
    const own = all.find((request) => request.id === id)?.firstId ?? this.#reserved.get(id);
    const used = [...all.flatMap(({ firstId }) => firstId ?? []), ...this.#reserved.values()];
    const firstId = own ?? chooseRange(id, new Set([...delegated, ...used]));
    if (firstId === undefined) {
      throw new ShoalError(
        'resource_exhausted',
        `all ${rangesMax} ranges of ids for user namespaces on this node belong to containers, or ` +
          `are in ${delegationFiles.join(' or ')}: remove containers that have ended`,
      );
    }
    this.#reserved.set(id, firstId);
    return firstId;
  }

  release(id: string): void {
    this.#reserved.delete(id);
  }
}
