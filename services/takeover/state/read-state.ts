/**
 * Reads all objects of a Docker Swarm from the folder of a manager, also while its Engine runs. It
 * writes nothing, and keeps what it decrypts in memory.
 */
import { systemDisk } from '#lib/disk/system-disk';
import type { StoreSnapshot } from '#proto/gen/swarm';
import { Folder, type NumberedFile, names, type ReadDisk } from './folder.ts';
import { logBytesMax, sizeText } from './limits.ts';
import { LogFile } from './log-file.ts';
import { Objects } from './objects.ts';
import { damaged, fipsMode, problemOf, stateError, tooLarge } from './problems.ts';
import { readIdentity } from './read-member.ts';
import { Replay } from './replay.ts';
import { type DockerSnapshot, readSnapshots } from './snapshot.ts';
import type { DockerState } from './types.ts';

type Content = Omit<DockerState, 'member'>;

/** Returns the files of the log from the one that contains the entry `index`. */
async function logFilesFrom(folder: Folder, index: number): Promise<NumberedFile[]> {
  const all = await folder.numbered(names.log, 'wal');
  if (all.length === 0) throw damaged(folder.pathOf(names.log), 'the log is missing');
  const first = all.findLastIndex((file) => file.index <= index);
  const files = all.slice(Math.max(0, first));
  let bytes = 0;
  for (const [at, { name, order }] of files.entries()) {
    if (at > 0 && files[at - 1]?.order !== order - 1) {
      throw damaged(folder.pathOf(name), 'the file of the log before it is missing');
    }
    bytes += (await folder.withFile(name, (file) => file.size())) ?? 0;
  }
  if (bytes <= logBytesMax) return files;
  const what = `${folder.pathOf(names.log)} has ${sizeText(bytes)} since the last snapshot`;
  const remedy = 'let Docker take one, with a lower `docker swarm update --snapshot-interval`';
  throw tooLarge(what, sizeText(logBytesMax), remedy);
}

/** Returns whether the last record is cut. */
async function replayLog(folder: Folder, index: number, replay: Replay): Promise<boolean> {
  let previous: LogFile | undefined;
  for (const { name } of await logFilesFrom(folder, index)) {
    const path = folder.pathOf(name);
    if (previous?.isCut) throw damaged(path, 'the file of the log before it is cut off');
    const checksum = previous?.checksum;
    previous = await folder.withFile(name, async (file) => {
      const log = new LogFile(file, path, checksum);
      let records = 0;
      for (let record = await log.next(); record !== undefined; record = await log.next()) {
        replay.add(record);
        records++;
      }
      // Docker gives a file its name only after it has written the first records.
      if (records === 0) throw damaged(path, 'it is empty');
      return log;
    });
    if (previous === undefined) throw folder.missing(name);
  }
  return previous?.isCut === true;
}

async function readAfter(
  folder: Folder,
  snapshot: DockerSnapshot | undefined,
  keys: readonly Uint8Array[],
): Promise<Content> {
  const objects = new Objects();
  if (snapshot !== undefined) objects.load(snapshot.data, snapshot.path);
  const { index, term } = snapshot ?? { index: 0, term: 0 };
  const replay = new Replay(objects, keys, { index, term });
  const isCut = await replayLog(folder, index, replay);
  return { store: objects.decode(replay.finish(folder.pathOf(names.log)), folder.path), isCut };
}

/** Reads the snapshot and the log. */
export async function readContent(folder: Folder, keys: readonly Uint8Array[]): Promise<Content> {
  const { newest, cutPath } = await readSnapshots(folder, keys);
  try {
    return await readAfter(folder, newest, keys);
  } catch (error) {
    if (cutPath === undefined || problemOf(error) !== 'damaged') throw error;
    throw damaged(cutPath, 'it is cut off, and the log cannot replace it', error);
  }
}

function checkCluster({ clusters }: StoreSnapshot, clusterId: string, path: string): void {
  const cluster = clusters.find(({ id }) => id === clusterId);
  if (cluster === undefined) throw damaged(path, 'its log lacks the swarm of its certificate');
  if (cluster.fips) throw fipsMode(path);
}

/** Throws one of the errors of problems.ts if the folder cannot be used. */
export function readDockerState(
  swarmDir: string,
  unlockKey: Uint8Array | undefined,
  disk: ReadDisk = systemDisk,
): Promise<DockerState> {
  const folder = new Folder(swarmDir, disk);
  return folder.steadily(async () => {
    const { member, logKeys } = await readIdentity(folder, unlockKey);
    if (!member.isManager) {
      const why = 'only managers have the state of the swarm, so use the leader';
      throw stateError('worker', `${swarmDir} is the folder of a worker: ${why}`);
    }
    const content = await readContent(folder, logKeys);
    checkCluster(content.store, member.clusterId, swarmDir);
    return { member, ...content };
  });
}
