/** Turns work that reports its progress through a callback into a stream for the leader. */
import { type Clock, pause } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { withEither } from '#lib/signal';
import type { OnProgress } from '#machine/volumes/work/types';
import { createVolumeProgress, type VolumeProgress } from '#proto/gen/shoal';

/** Often enough for a progress bar. */
const reportPeriodMs = 500;
/** The state is repeated this often, so that the leader can tell slow work from a lost node. */
const repeatPeriodMs = 5_000;
/** Of those that wait to be sent. */
const notesMax = 100;

export type ReportingWork = (
  signal: AbortSignal,
  onProgress: OnProgress,
) => Promise<Partial<VolumeProgress>>;

/** The last message has the result of `work`. The stream ends only after `work` has. */
export async function* progressOf(
  clock: Clock,
  signal: AbortSignal,
  work: ReportingWork,
): AsyncIterable<VolumeProgress> {
  let bytes = { doneBytes: 0, totalBytes: 0 };
  let sent = { bytes, atMs: clock.monotonic() };
  const notes: string[] = [];
  const onProgress: OnProgress = ({ doneBytes, totalBytes = 0, note }) => {
    if (doneBytes !== undefined) bytes = { doneBytes, totalBytes };
    if (note !== undefined && notes.length < notesMax) notes.push(note);
  };
  const [left, ended] = [new AbortController(), new AbortController()];
  const result = withEither([signal, left.signal], (either) => work(either, onProgress));
  const settled = Promise.allSettled([result]).then(() => ended.abort());
  try {
    while (!ended.signal.aborted) {
      await pause(clock, reportPeriodMs, ended.signal);
      for (const note of notes.splice(0)) yield createVolumeProgress({ ...bytes, note });
      const isDue = bytes !== sent.bytes || clock.monotonic() - sent.atMs >= repeatPeriodMs;
      if (!isDue || ended.signal.aborted) continue;
      sent = { bytes, atMs: clock.monotonic() };
      yield createVolumeProgress(bytes);
    }
    for (const note of notes.splice(0)) yield createVolumeProgress({ ...bytes, note });
    yield createVolumeProgress({ ...bytes, ...(await result) });
  } finally {
    left.abort(new ShoalError('cancelled', 'the leader has ended the call'));
    await settled;
  }
}
