/** The tags by which Shoal tells its snapshots apart. They are a stored format. */
import type { Snapshot } from './types.ts';

/** Of all snapshots. With the node's name, restic would take a moved volume for a new series. */
export const snapshotHost = 'shoal';
/** The only file in a snapshot of the cluster's state. */
export const stateFileName = 'cluster.backup';

/** In place of a volume's id, for blobs of images. Versions before 0.6.0 ignore such snapshots. */
export const imagesSeries = 'images';

const stateTag = 'state';
/** The volume had files with holes. */
const holesTag = 'holes';
const manualTag = 'manual';
/** A filter cannot ask for a missing tag, so the empty lineage has a name. */
const firstLineage = 'first';

export interface StoredSnapshot {
  readonly snapshot: Snapshot;
  readonly hasHoles: boolean;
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
  return [
    volumeId === '' ? stateTag : ofData,
    tag('cluster', clusterId),
    tag('lineage', lineage || firstLineage),
  ];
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

/** Reads an entry of `restic snapshots --json`. Returns undefined unless Shoal has made it. */
export function storedSnapshotOf(entry: unknown): StoredSnapshot | undefined {
  const { id, time, hostname, tags: list } = (entry ?? {}) as Record<string, unknown>;
  const timeMs = Date.parse(String(time));
  if (typeof id !== 'string' || !/^[0-9a-f]{64}$/.test(id) || Number.isNaN(timeMs))
    return undefined;
  if (hostname !== snapshotHost || !Array.isArray(list)) return undefined;
  const tags = list.map(String);
  const clusterId = valueIn(tags, 'cluster');
  const volumeId = tags.includes(imagesSeries) ? imagesSeries : valueIn(tags, 'volume-id');
  if (clusterId === '' || tags.includes(stateTag) === (volumeId !== '')) return undefined;
  const [lineage, bytes] = [valueIn(tags, 'lineage'), valueIn(tags, 'bytes')];
  const snapshot: Snapshot = {
    ...{ id, timeMs, clusterId, volumeId },
    volumeName: valueIn(tags, 'volume'),
    hostname: valueIn(tags, 'node'),
    operationId: valueIn(tags, 'operation'),
    lineage: lineage === firstLineage ? '' : lineage,
    sizeBytes: /^\d{1,15}$/.test(bytes) ? Number(bytes) : 0,
    ...(tags.includes(manualTag) && { isManual: true }),
  };
  return { snapshot, hasHoles: tags.includes(holesTag) };
}
