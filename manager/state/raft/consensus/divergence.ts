/**
 * Finds out whether a leader's log contradicts what this member has committed. Raft rules that out
 * while every disk keeps what it has acknowledged, so it means that one has gone back in time.
 */
import { checksumOf, landmarkFor } from './landmarks.ts';
import type { Log } from './log.ts';
import type { Append, Landmark, SnapshotOffer } from './types.ts';

/** `theirs` has the term of the leader's entry at its index, and the checksum that goes with it. */
function contradicts(log: Log, theirs: Landmark): boolean {
  const own = theirs.index <= log.lastIndex ? log.landmarks.for(theirs.index) : undefined;
  if (own?.term === theirs.term) {
    return own.checksum !== 0 && theirs.checksum !== 0 && own.checksum !== theirs.checksum;
  }
  if (own !== undefined && theirs.index <= log.commit) return true;
  // Terms never fall along a log.
  const { term } = log.positionAt(log.commit);
  return theirs.index <= log.commit ? theirs.term > term : theirs.term < term;
}

function shownByAppend(log: Log, { previous, checksum = 0, entries }: Append): Landmark[] {
  const overlap = entries.slice(0, Math.max(0, log.lastIndex - previous.index)).map((entry) => {
    const isLandmark = log.landmarks.for(entry.index)?.index === entry.index;
    return { index: entry.index, term: entry.term, checksum: isLandmark ? checksumOf(entry) : 0 };
  });
  return [{ index: previous.index, term: previous.term, checksum }, ...overlap];
}

function shownBySnapshot(log: Log, { snapshot }: SnapshotOffer): Landmark[] {
  const { index, term, landmarks = [] } = snapshot;
  const shared = Math.min(index, log.commit);
  const last = landmarkFor(landmarks, shared);
  return [
    ...landmarks,
    ...(last ? [{ ...last, index: shared }] : []),
    { index, term, checksum: 0 },
  ];
}

/** Whether this member must not take the message of its leader, nor any later one. */
export function hasDiverged(log: Log, message: Append | SnapshotOffer): boolean {
  // A crash can leave a received snapshot on disk without its term. A deposed leader may then call.
  if (message.term < log.positionAt(log.commit).term) return false;
  const shown =
    message.kind === 'append' ? shownByAppend(log, message) : shownBySnapshot(log, message);
  return shown.some((theirs) => contradicts(log, theirs));
}
