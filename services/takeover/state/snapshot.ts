/** Reads the newest snapshot of a Docker manager. A young swarm has none. */
import { Reader, readUint64 } from '#proto/codec/runtime';
import { SnapshotMetadata } from '#proto/gen/raft';
import { crc32c } from './crc32c.ts';
import { type Folder, names, type ReadFile } from './folder.ts';
import { sizeText, stateBytesMax } from './limits.ts';
import { damaged, decoded, tooLarge } from './problems.ts';
import { unsealData } from './sealed.ts';
import { fieldOf, noBytes } from './wire.ts';

/** The last entry that a snapshot contains. */
export interface Position {
  readonly index: number;
  readonly term: number;
}

export interface DockerSnapshot extends Position {
  readonly path: string;
  /** Decrypted. */
  readonly data: Uint8Array;
}

export interface Snapshots {
  readonly newest: DockerSnapshot | undefined;
  /** The path of a newer one that Docker has not written to its end. */
  readonly cutPath: string | undefined;
}

async function contentOf(file: ReadFile, path: string): Promise<Uint8Array> {
  const size = await file.size();
  if (size <= stateBytesMax) return file.read(0, size);
  const remedy = 'remove what you do not need, and wait for the next snapshot';
  throw tooLarge(`${path} has ${sizeText(size)}`, sizeText(stateBytesMax), remedy);
}

/** Whether the file ends before the end of its checksum (1) and its data (2). */
function isCut(content: Uint8Array): boolean {
  const reader = Reader.create(content);
  try {
    const [checksumTag, , dataTag, length = 0] = Array.from({ length: 4 }, () =>
      readUint64(reader),
    );
    return checksumTag === 0x08 && dataTag === 0x12 && reader.pos + length > content.length;
  } catch (error) {
    if (error instanceof RangeError) return true;
    throw error;
  }
}

/** The data is a snapshot of Raft, with the encrypted state (1) and its position (2). */
function parse(content: Uint8Array, keys: readonly Uint8Array[], path: string): DockerSnapshot {
  const raft = fieldOf(content, 2)?.bytes ?? noBytes;
  if (raft.length === 0 || crc32c(raft) !== fieldOf(content, 1)?.value) {
    throw damaged(path, 'its checksum is wrong');
  }
  const { index, term } = SnapshotMetadata.decode(fieldOf(raft, 2)?.bytes ?? noBytes);
  return { path, index, term, data: unsealData(fieldOf(raft, 1)?.bytes ?? noBytes, keys, path) };
}

/** Docker writes a snapshot in place, and removes the older one and its log only afterwards. */
export async function readSnapshots(
  folder: Folder,
  keys: readonly Uint8Array[],
): Promise<Snapshots> {
  let cutPath: string | undefined;
  for (const { name } of (await folder.numbered(names.snapshots, 'snap')).reverse()) {
    const path = folder.pathOf(name);
    const content = await folder.withFile(name, (file) => contentOf(file, path));
    if (content === undefined) throw folder.missing(name);
    if (!isCut(content))
      return { newest: decoded(path, () => parse(content, keys, path)), cutPath };
    cutPath ??= path;
  }
  return { newest: undefined, cutPath };
}
