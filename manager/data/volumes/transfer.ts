/**
 * The leader's part in one pass of a move: it starts both ends, introduces them to each other, and
 * passes the data on if they cannot connect. It stores none of it.
 */
import { type Clock, within } from '#lib/clock';
import { sumOf } from '#lib/collections';
import { isShoalError, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Client } from '#lib/rpc/types';
import { withEither } from '#lib/signal';
import type { Store } from '#manager/state/store/types';
import { isBrokenLink } from '#model/volumes/transfer';
import {
  type AgentService,
  createTransferRequest,
  type TransferResult,
  type TransferStart,
  type VolumeRef,
  type VolumeWork,
} from '#proto/gen/shoal';

/** Volumes of one pass that are copied at the same time. */
const volumesAtOnceMax = 4;
/** How long the error of one end waits for its cause, which the other end reports. */
export const causeDeadlineMs = 3_000;

type Agent = Pick<Client<typeof AgentService>, 'sendVolume' | 'receiveVolume'>;
type Call = ReturnType<Agent['sendVolume']>;

export interface PassRequest {
  readonly work: VolumeWork;
  /** Node ids. */
  readonly from: string;
  readonly to: string;
  /** The volumes are fenced. The copies are equal to them when the pass has succeeded. */
  readonly isLast: boolean;
}

export interface TransferDeps {
  readonly store: Pick<Store, 'view'>;
  readonly clock: Clock;
  agentOf(nodeId: string): Agent;
}

export interface PassProgress {
  readonly doneBytes: number;
  readonly totalBytes: number;
}

export interface PassOutcome {
  readonly sentBytes: number;
  /** The size of the files that the pass had to read. The time of a pass depends on it. */
  readonly changedBytes: number;
  readonly notes: readonly string[];
}

/**
 * Copies what has changed in all volumes of the work. It may be repeated after any failure. It has no
 * deadline: `onProgress` is called about once a second while files are listed or copied.
 */
export async function copyPass(
  request: PassRequest,
  deps: TransferDeps,
  signal: AbortSignal,
  onProgress: (progress: PassProgress) => void,
): Promise<PassOutcome> {
  const limiter = new Limiter(volumesAtOnceMax);
  const failed = new AbortController();
  const progress = new Map<string, PassProgress>();
  const copy = (volume: VolumeRef, either: AbortSignal): Promise<TransferResult> => {
    const work = { ...request.work, volumes: [volume] };
    return copyVolume({ ...request, work }, deps, either, (latest) => {
      const all = [...progress.set(volume.name, latest).values()];
      onProgress({ doneBytes: sumOf(all, 'doneBytes'), totalBytes: sumOf(all, 'totalBytes') });
    });
  };
  try {
    const results = await withEither([signal, failed.signal], (either) =>
      Promise.all(
        request.work.volumes.map((volume) =>
          limiter
            .run(() => copy(volume, either), either)
            .catch((error: unknown) => {
              failed.abort(error);
              throw error;
            }),
        ),
      ),
    );
    return {
      sentBytes: sumOf(results, 'sentBytes'),
      changedBytes: sumOf(results, 'changedBytes'),
      notes: [...new Set(results.flatMap(({ notes }) => notes))],
    };
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  }
}

/** What the leader notices during a pass. */
interface Observer {
  isDirect: boolean;
  onProgress(progress: PassProgress): void;
}

async function copyVolume(
  request: PassRequest,
  deps: TransferDeps,
  signal: AbortSignal,
  onProgress: (progress: PassProgress) => void,
): Promise<TransferResult> {
  const host = deps.store.view.node.get(request.from)?.status?.addr ?? '';
  const observer: Observer = { isDirect: false, onProgress };
  try {
    return await connectEnds(request, host, deps, signal, observer);
  } catch (error) {
    if (!observer.isDirect || !isBrokenLink(error)) throw error;
    // Neither node has a fault of its own, so the network between them has.
    return connectEnds(request, '', deps, signal, observer);
  }
}

function connectEnds(
  { work, from, to, isLast }: PassRequest,
  senderHost: string,
  { store, clock, agentOf }: TransferDeps,
  signal: AbortSignal,
  observer: Observer,
): Promise<TransferResult> {
  const start: TransferStart = { work, isLast, senderHost };
  const ended = new AbortController();
  const nameOf = (id: string): string => store.view.node.get(id)?.description?.hostname || id;
  return withEither([signal, ended.signal], async (either) => {
    try {
      const sender = agentOf(from).sendVolume({ signal: either });
      const receiver = agentOf(to).receiveVolume({ signal: either });
      // A call that cannot be written to has failed, and its responses tell why.
      const started = Promise.allSettled(
        [sender, receiver].map((call) => call.send(createTransferRequest({ start }))),
      );
      const sending = follow(sender, receiver, started, observer, nameOf(from));
      const receiving = follow(receiver, sender, started, observer, nameOf(to));
      return await resultOf(sending, receiving, clock);
    } finally {
      ended.abort(new ShoalError('cancelled', 'the pass has ended'));
    }
  });
}

/** Passes the frames of one end to the other, and returns the result of the first. */
async function follow(
  call: Call,
  other: Call,
  started: Promise<unknown>,
  observer: Observer,
  hostname: string,
): Promise<TransferResult> {
  try {
    for await (const { frame, progress, result } of call.responses) {
      if (result !== undefined) return result;
      if (progress !== undefined) observer.onProgress(progress);
      if (frame === undefined) continue;
      if (frame.route !== undefined) observer.isDirect = frame.route.isDirect;
      await started;
      await other.send(createTransferRequest({ frame })).catch(() => undefined);
    }
    throw new ShoalError('unavailable', 'the pass ended without a result');
  } catch (error) {
    if (!isShoalError(error) || error.message.includes(`node ${hostname}`)) throw error;
    const { code, message, details } = error;
    throw new ShoalError(code, `on node ${hostname}, ${message}`, { details });
  }
}

/** Waits for both ends. Rejects with the error that is the cause of the other one. */
async function resultOf(
  sending: Promise<TransferResult>,
  receiving: Promise<TransferResult>,
  clock: Clock,
): Promise<TransferResult> {
  try {
    return (await Promise.all([sending, receiving]))[0];
  } catch (first) {
    if (!isBrokenLink(first)) throw first;
    const causes = [sending, receiving].map((end) =>
      end.catch((error: unknown) => {
        if (!isBrokenLink(error)) throw error;
      }),
    );
    await within(clock, causeDeadlineMs, Promise.all(causes));
    throw first;
  }
}
