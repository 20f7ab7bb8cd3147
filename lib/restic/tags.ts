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
/** A receipt repeats the tags of its backup with this, so that it is not taken for a backup. */
const backupPrefix = 'of:';
/** A filter cannot ask for a missing tag, so the empty lineage has a name. */
const firstLineage = 'first';

export interface StoredSnapshot {
  readonly snapshot: Snapshot;
  readonly hasHoles: boolean;
  /** The id that its receipt must name, if it needs one. */
  readonly receiptFor?: string;
  /** The snapshot that restic has built it on. */
  readonly parentId?: string;
}

/** Says that a snapshot has all its files. Versions before 0.6.0 ignore receipts. */
export interface Receipt extends Pick<Snapshot, 'id' | 'clusterId' | 'lineage' | 'timeMs'> {
  readonly backupId: string;
  /** Absent in receipts of version 0.6.0. */
  readonly backup?: Omit<Snapshot, 'id'>;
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

/** Images need none: only a state that is saved after their upload names them. */
export function needsReceipt({ volumeId }: Pick<Snapshot, 'volumeId'>): boolean {
  return volumeId !== imagesSeries;
}

export function receiptTags(receipt: Omit<Receipt, 'id'>): string[] {
  const ofBackup = receipt.backup === undefined ? [] : tagsOf(receipt.backup, false);
  return [
    tag('receipt', receipt.backupId),
    ...authorTags(receipt),
    ...ofBackup.map((one) => backupPrefix + one),
  ];
}

/** The beginning of the command that makes a snapshot. */
export function backupArgs(timeMs: number, tags: readonly string[]): string[] {
  const time = new Date(timeMs).toISOString().replace('T', ' ').replace('Z', '');
  return ['backup', '--json', '--host', snapshotHost, '--time', time, '--tag', tags.join(',')];
}

export function tagsOf(snapshot: Omit<Snapshot, 'id'>, hasHoles: boolean): string[] {
  const { volumeName, hostname, operationId, sizeBytes, order } = snapshot;
  return [
    ...(volumeName === '' ? [] : [tag('volume', volumeName)]),
    ...seriesTags(snapshot),
    tag('node', hostname),
    ...(operationId === '' ? [] : [tag('operation', operationId)]),
    tag('bytes', String(sizeBytes)),
    ...(order === undefined ? [] : [tag('order', String(order))]),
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

function numberIn(tags: readonly string[], name: string): number | undefined {
  const text = valueIn(tags, name);
  return /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}

type Json = Record<string, unknown>;

/** Reads an entry of `restic snapshots --json`. Returns undefined unless Shoal has made it. */
function entryOf(entry: unknown) {
  const { id, original, parent, time, hostname, paths, tags: list } = (entry ?? {}) as Json;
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
  const root = Array.isArray(paths) ? `/${basename(`${paths[0]}`)}` : '';
  return { head, tags, firstId, root, parentId: typeof parent === 'string' ? parent : '' };
}

/** Returns undefined unless the tags are those of a backup of a volume, of images or of the state. */
function backupIn(
  tags: readonly string[],
  head: Pick<Snapshot, 'timeMs' | 'clusterId' | 'lineage'>,
): Omit<Snapshot, 'id'> | undefined {
  const volumeId = tags.includes(imagesSeries) ? imagesSeries : valueIn(tags, 'volume-id');
  if (tags.includes(stateTag) === (volumeId !== '')) return undefined;
  const order = numberIn(tags, 'order');
  return {
    ...head,
    volumeId,
    volumeName: valueIn(tags, 'volume'),
    hostname: valueIn(tags, 'node'),
    operationId: valueIn(tags, 'operation'),
    sizeBytes: numberIn(tags, 'bytes') ?? 0,
    ...(order !== undefined && { order }),
    ...(tags.includes(manualTag) && { isManual: true }),
  };
}

export function receiptOf(entry: unknown): Receipt | undefined {
  const { head, tags = [] } = entryOf(entry) ?? {};
  const backupId = valueIn(tags, 'receipt');
  if (head === undefined || backupId === '') return undefined;
  const { id, ...common } = head;
  const ofBackup = tags
    .filter((one) => one.startsWith(backupPrefix))
    .map((one) => one.slice(backupPrefix.length));
  const backup = backupIn(ofBackup, common);
  return { id, ...common, backupId, ...(backup && { backup }) };
}

/** Returns undefined unless the entry is a backup. */
export function storedSnapshotOf(entry: unknown): StoredSnapshot | undefined {
  const read = entryOf(entry);
  const backup = read && backupIn(read.tags, read.head);
  if (read === undefined || backup === undefined) return undefined;
  const { head, tags, firstId, root, parentId } = read;
  const hasRoot = !['', imagesSeries].includes(backup.volumeId) && ![usualRoot, ''].includes(root);
  return {
    snapshot: { ...backup, id: head.id, ...(hasRoot && { root }) },
    hasHoles: tags.includes(holesTag),
    parentId,
    ...(tags.includes(needsReceiptTag) && { receiptFor: firstId }),
  };
}
