/**
 * The steps that give a node's files today's form, oldest first. docs/internals/formats.md says what
 * a step must guarantee.
 */
import { isDeepStrictEqual } from 'node:util';
import { parseTables, renderTables } from '#agent/tables/table-file';
import { completeTable } from './complete-table.ts';

export interface FileStep {
  /** Below the data directory. */
  readonly folder: string;
  /** The names of the files in that folder. */
  readonly names: RegExp;
  /** Returns undefined if the text needs no change. Throws if it is damaged. */
  migrate(text: string): string | undefined;
}

/** Version 0.1.0 put a container of `docker run` on the network `bridge` if it had no other one. */
const defaultBridge: FileStep = {
  folder: 'standalone',
  names: /\.json$/,
  migrate(text) {
    const record = JSON.parse(text);
    const { place } = record;
    if (place.isOnBridge !== undefined) return undefined;
    const isOnBridge = place.kind === 'own' && place.networks.length === 0;
    return `${JSON.stringify({ ...record, place: { ...place, isOnBridge } }, null, 2)}\n`;
  },
};

const tablesFile = { folder: 'network', names: /^tables\.json$/ };

/** Versions up to 0.2.0 saved the network tables without a checksum. */
const tablesChecksum: FileStep = {
  ...tablesFile,
  migrate(text) {
    const { version, checksum, tables } = JSON.parse(text);
    if (version !== 1 || checksum !== undefined) return undefined;
    return renderTables(new Map(tables.entries()));
  },
};

/** Each release adds fields to the network tables. */
const tablesFields: FileStep = {
  ...tablesFile,
  migrate(text) {
    const saved = parseTables(text);
    const next = renderTables(new Map([...saved].map(([id, table]) => [id, completeTable(table)])));
    // The texts also differ if only the order of the fields does.
    return isDeepStrictEqual(parseTables(next), saved) ? undefined : next;
  },
};

export const steps: readonly FileStep[] = [defaultBridge, tablesChecksum, tablesFields];
