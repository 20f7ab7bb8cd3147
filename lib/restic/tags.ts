/** The tags by which Shoal tells its snapshots apart. They are a stored format. */
import { basename } from 'node:path';
import type { Snapshot } from './types.ts';

/** Of all snapshots. With the node's name, restic would take a moved volume for a new series. */
export const snapshotHost = 'shoal';
/** The only file in a snapshot of the cluster's state. */
export const stateFileName = 'cluster.backup';
/** The only directory in a snapshot of a volume, unless `Snapshot.root` names another. */
export const usualRoot = '/_data';
/** The only file in a receipt. */
export const receiptFileName = 'receipt.txt';

/** In place of a volume's id, for blobs of images. Versions before 0.6.0 ignore such snapshots. */
export const imagesSeries = 'images';

const stateTag = 'state';
/** The volume had files with holes. */
const holesTag = 'holes';
const manualTag = 'manual';
/** The snapshot counts as whole only with a receipt. Nodes before 0.6.0 write neither. */
const needsReceiptTag = 'needs-receipt';
/** A filter cannot ask for a missing tag, so the empty lineage has a name. */
const firstLineage = 'first';

export interface StoredSnapshot {
  readonly snapshot: Snapshot;
  readonly hasHoles: boolean;
  /** The id that its receipt must name, if it needs one. */
  readonly receiptFor?: string;
}

/** Says that a snapshot has all files of its volume. Versions before 0.6.0 ignore receipts. */
export interface Receipt extends Pick<Snapshot, 'id' | 'clusterId' | 'lineage' | 'timeMs'> {
  readonly backupId: string;
}

export interface Listing {
  /** Oldest first. */
  readonly snapshots: readonly StoredSnapshot[];
  readonly receipts: readonly Receipt[];
  /** Of all snapshots, also those that Shoal has not made. */
  readonly ids: ReadonlySet<string>;
}

/** restic splits tags at commas and trims them. */
function tag(name: string, value: string): string {
  const escaped = value.replace(/[%,\s\p{Cc}]/gu, (character) => encodeURIComponent(character));
  return `${name}=${escaped}`;
}

/** The tags that all snapshots of a series have, and no others. */
export function seriesTags({
  clusterId,
  lineage,
  volumeId,
}: Pick<Snapshot, 'clusterId' | 'lineage' | 'volumeId'>): string[] {
  const ofData = volumeId === imagesSeries ? imagesSeries : tag('volume-id', volumeId);
  return [volumeId === '' ? stateTag : ofData, ...authorTags({ clusterId, lineage })];
}

function authorTags({ clusterId, lineage }: Pick<Snapshot, 'clusterId' | 'lineage'>): string[] {
  return [tag('cluster', clusterId), tag('lineage', lineage || firstLineage)];
}

/** The state is a single file, and only a state that is saved after their upload names images. */
export function needsReceipt({ volumeId }: Pick<Snapshot, 'volumeId'>): boolean {
  return volumeId !== '' && volumeId !== imagesSeries;
}

export function receiptTags(receipt: Omit<Receipt, 'id'>): string[] {
  return [tag('receipt', receipt.backupId), ...authorTags(receipt)];
}

/** The beginning of the command that makes a snapshot. */
export function backupArgs(timeMs: number, tags: readonly string[]): string[] {
  const time = new Date(timeMs).toISOString().replace('T', ' ').replace('Z', '');
  return ['backup', '--json', '--host', snapshotHost, '--time', time, '--tag', tags.join(',')];
}

export function tagsOf(snapshot: Omit<Snapshot, 'id'>, hasHoles: boolean): string[] {
  const { volumeName, hostname, operationId, sizeBytes } = snapshot;
  return [
    ...(volumeName === '' ? [] : [tag('volume', volumeName)]),
    ...seriesTags(snapshot),
    tag('node', hostname),
    ...(operationId === '' ? [] : [tag('operation', operationId)]),
    tag('bytes', String(sizeBytes)),
    ...(hasHoles ? [holesTag] : []),
    ...(snapshot.isManual === true ? [manualTag] : []),
    ...(needsReceipt(snapshot) ? [needsReceiptTag] : []),
  ];
}

function valueIn(tags: readonly string[], name: string): string {
  const text = tags.find((each) => each.startsWith(`${name}=`))?.slice(name.length + 1) ?? '';
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

type Json = Record<string, unknown>;

/** Reads an entry of `restic snapshots --json`. Returns undefined unless Shoal has made it. */
function entryOf(entry: unknown) {
  const { id, original, time, hostname, paths, tags: list } = (entry ?? {}) as Json;
  const timeMs = Date.parse(String(time));
  if (typeof id !== 'string' || !/^[0-9a-f]{64}$/.test(id) || Number.isNaN(timeMs))
    return undefined;
  if (hostname !== snapshotHost || !Array.isArray(list)) return undefined;
  const tags = list.map(String);
  const [clusterId, lineage] = [valueIn(tags, 'cluster'), valueIn(tags, 'lineage')];
  if (clusterId === '') return undefined;
  const head = { id, timeMs, clusterId, lineage: lineage === firstLineage ? '' : lineage };
  // `restic copy` and `restic tag` give a snapshot a new id, and keep its first one.
  const firstId = typeof original === 'string' ? original : id;
  return { head, tags, firstId, root: Array.isArray(paths) ? `/${basename(`${paths[0]}`)}` : '' };
}

export function receiptOf(entry: unknown): Receipt | undefined {
  const { head, tags = [] } = entryOf(entry) ?? {};
  const backupId = valueIn(tags, 'receipt');
  return head === undefined || backupId === '' ? undefined : { ...head, backupId };
}

/** Returns undefined unless the entry is a backup of a volume, of images or of the state. */
export function storedSnapshotOf(entry: unknown): StoredSnapshot | undefined {
  const read = entryOf(entry);
  if (read === undefined) return undefined;
  const { head, tags, firstId, root } = read;
  const volumeId = tags.includes(imagesSeries) ? imagesSeries : valueIn(tags, 'volume-id');
  if (tags.includes(stateTag) === (volumeId !== '')) return undefined;
  const bytes = valueIn(tags, 'bytes');
  const snapshot: Snapshot = {
    ...head,
    volumeId,
    volumeName: valueIn(tags, 'volume'),
    hostname: valueIn(tags, 'node'),
    operationId: valueIn(tags, 'operation'),
    sizeBytes: /^\d{1,15}$/.test(bytes) ? Number(bytes) : 0,
    ...(tags.includes(manualTag) && { isManual: true }),
    ...(needsReceipt({ volumeId }) && ![usualRoot, ''].includes(root) && { root }),
  };
  const hasHoles = tags.includes(holesTag);
  return { snapshot, hasHoles, ...(tags.includes(needsReceiptTag) && { receiptFor: firstId }) };
}
