/** What a member does to its log when the leader of its term writes, and what it answers. */
import { includes } from './configuration.ts';
import { hasDiverged } from './divergence.ts';
import type { Log } from './log.ts';
import type { Outbox } from './outbox.ts';
import type { Append, Heartbeat, Message, SnapshotOffer } from './types.ts';

function acknowledge(outbox: Outbox, { from, to, term }: Message, index: number): void {
  outbox.promise({ kind: 'acknowledgement', from: to, to: from, term, index });
}

function takeAppend(log: Log, outbox: Outbox, append: Append): void {
  const { from, to, term, previous, entries } = append;
  if (previous.index < log.commit) {
    // Only what the leader has sent was compared, so a higher index could hide a divergence.
    acknowledge(outbox, append, Math.min(log.commit, previous.index + entries.length));
    return;
  }
  if (!log.has(previous)) {
    const bound = log.agreementBound(previous);
    const hint = { index: bound, term: log.termAt(bound) ?? 0 };
    outbox.promise({ kind: 'mismatch', from: to, to: from, term, index: previous.index, hint });
    return;
  }
  const replaced = log.merge(entries);
  if (replaced !== undefined) {
    outbox.add({
      kind: 'event',
      event: { kind: 'entries-replaced', from: replaced, leader: from },
    });
  }
  // Entries behind those of the message may still be another leader's.
  const agreed = previous.index + entries.length;
  log.commitTo(Math.min(append.commit, agreed));
  acknowledge(outbox, append, agreed);
}

/** The answer promises nothing about the disk, so a slow disk costs the leader no quorum. */
function takeHeartbeat(log: Log, outbox: Outbox, heartbeat: Heartbeat): void {
  const { from, to, term, commit, context } = heartbeat;
  if (commit > log.lastIndex) {
    outbox.add({ kind: 'entries-lost', commit });
    return;
  }
  log.commitTo(commit);
  outbox.send({ kind: 'heartbeat-answer', from: to, to: from, term, context });
}

/** Returns true if the snapshot has replaced the log. */
function takeSnapshot(log: Log, outbox: Outbox, offer: SnapshotOffer): boolean {
  const { snapshot } = offer;
  const isUseful = snapshot.index > log.commit && includes(snapshot.configuration, offer.to);
  // A log that reaches the snapshot stays, because entries behind it may be acknowledged.
  const isNeeded = isUseful && !log.has(snapshot);
  if (isNeeded) log.restartAt(snapshot);
  else if (isUseful) log.commitTo(snapshot.index);
  acknowledge(outbox, offer, Math.min(log.commit, snapshot.index));
  return isNeeded;
}

/** Returns true if a snapshot has replaced the log. */
export function obey(
  log: Log,
  outbox: Outbox,
  message: Append | Heartbeat | SnapshotOffer,
): boolean {
  if (message.kind === 'heartbeat') takeHeartbeat(log, outbox, message);
  else if (hasDiverged(log, message)) outbox.stop({ kind: 'diverged' });
  else if (message.kind === 'append') takeAppend(log, outbox, message);
  else return takeSnapshot(log, outbox, message);
  return false;
}
