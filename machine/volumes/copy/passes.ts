/** The three kinds of a pass with rsync: within this node, to another node, and from one. */
import type { Readable, Writable } from 'node:stream';
import { type Clock, pause, within } from '#lib/clock';
import { messageOf, ShoalError } from '#lib/errors';
import { syncFileSystem } from '#lib/files/sync';
import { abortable, ignoreRejection } from '#lib/signal';
import { Batches, type Patience } from './batches.ts';
import { type Changes, listChanges, markStale } from './changes.ts';
import type { Jailed } from './jail.ts';
import {
  encodeAnnouncement,
  encodeGreeting,
  listBytesMax,
  noToken,
  readAnnouncement,
  readGreeting,
} from './preamble.ts';
import { clientCommand, doneBytesIn, localCommand, type Rsync, serverCommand } from './rsync.ts';
import { type PassContext, run } from './run.ts';
import { ByteReader, writeTo } from './streams.ts';
import type { ByteLink, PassProgress, PassResult } from './types.ts';

/** Compression pays when holes are a quarter of what is sent, and at least this much. */
const compressedHoleBytesMin = 64 * 1024 * 1024;
/** How long an end that is done waits for the other one, which may still need its last bytes. */
const lingerMs = 5_000;
/** Each flush commits the journal of the file system, which its other users notice. */
const flushPeriodMs = 2_000;
/** How long the output of rsync waits for more. rsync rarely waits for an answer. */
const gatherMs = 2;
/** rsync reports after each file. */
const progressPeriodMs = 100;

export interface RsyncContext extends PassContext {
  readonly rsync: Rsync;
  readonly clock: Clock;
  readonly settleMs: number;
  /** Names this pass. */
  readonly token: string;
  /** The token of the pass before if it succeeded, and otherwise `noToken`. */
  readonly basis: string;
  onProgress(progress: PassProgress): void;
}

export async function copyLocally(
  context: RsyncContext,
  from: string,
  to: string,
): Promise<PassResult> {
  const { rsync, token, basis, settleMs } = context;
  const hasBasis = basis !== noToken;
  const changes = await listChanges(context, { from, token, hasBasis, settleMs });
  await markStale(context, to, changes.paths);
  await run(context, {
    command: localCommand(rsync, context.pass, { isSparse: changes.holeBytes > 0 }),
    mounts: { from, to },
    attend: async (program) => followProgress(context, program, changes),
  });
  return finish(context, changes, changes.changedBytes);
}

export async function send(
  context: RsyncContext,
  from: string,
  link: ByteLink,
): Promise<PassResult> {
  const { rsync, token, basis, settleMs, signal } = context;
  const peer = new Peer(link, context);
  const greeting = await abortable(readGreeting(peer.reader), signal);
  const hasBasis = basis !== noToken && basis === greeting.basis;
  const changes = await listChanges(context, { from, token, hasBasis, settleMs });
  const { changedBytes, holeBytes } = changes;
  const hasManyHoles = holeBytes >= Math.max(compressedHoleBytesMin, changedBytes / 4);
  const isCompressed = hasManyHoles && rsync.hasZstd && greeting.hasZstd;
  const tuning = { isSparse: holeBytes > 0, isCompressed };
  const paths = (changes.paths?.sizeBytes ?? 0) <= listBytesMax ? changes.paths : undefined;
  await peer.write(encodeAnnouncement({ ...tuning, token, listBytes: paths?.sizeBytes }));
  for await (const chunk of paths?.read() ?? []) await peer.write(chunk);
  await abortable(peer.reader.read(1), signal);
  await run(context, {
    command: clientCommand(rsync, context.pass, tuning),
    mounts: { from },
    hasPeer: true,
    attend: (program) => {
      followProgress(context, program, changes);
      return peer.connect(program.socket, program.socket);
    },
  });
  return finish(context, changes, peer.sentBytes);
}

/** Returns the sender's token of the pass. */
export async function receive(context: RsyncContext, to: string, link: ByteLink): Promise<string> {
  const { rsync, basis, signal } = context;
  const peer = new Peer(link, context);
  await peer.write(encodeGreeting({ basis, hasZstd: rsync.hasZstd }));
  const announcement = await abortable(readAnnouncement(peer.reader), signal);
  const { listBytes: sizeBytes } = announcement;
  const paths =
    sizeBytes === undefined ? undefined : { sizeBytes, read: () => peer.reader.take(sizeBytes) };
  await markStale(context, to, paths);
  await peer.write(Uint8Array.of(0));
  await whileFlushing(context, to, () =>
    run(context, {
      command: serverCommand(rsync, context.pass, announcement),
      mounts: { to },
      hasPeer: true,
      attend: ({ stdin, stdout }) => peer.connect(stdin, stdout),
    }),
  );
  return announcement.token;
}

/**
 * Has the disk write while the data arrives. The kernel would first collect gigabytes, and the move
 * and the node's other writers would wait for them later.
 */
async function whileFlushing(
  { pass, clock }: RsyncContext,
  directory: string,
  work: () => Promise<void>,
): Promise<void> {
  const ended = new AbortController();
  const flush = async (): Promise<void> => {
    for (;;) {
      await pause(clock, flushPeriodMs, ended.signal);
      if (ended.signal.aborted) return;
      await syncFileSystem(directory, `the copy of volume ${pass.name}`).catch((cause: unknown) => {
        // It is final: the next pass would read the lost pages from memory, and find them right.
        throw new ShoalError('data_loss', messageOf(cause), { cause });
      });
    }
  };
  const working = work().finally(() => ended.abort());
  if (pass.isLast) return working;
  const flushing = flush();
  await Promise.allSettled([flushing, working]);
  await flushing;
  await working;
}

function followProgress(context: RsyncContext, { stdout }: Jailed, changes: Changes): void {
  context.onProgress({ doneBytes: 0, totalBytes: changes.changedBytes });
  let dueAtMs = Number.NEGATIVE_INFINITY;
  stdout.on('data', (output: Buffer) => {
    const nowMs = context.clock.monotonic();
    const doneBytes = nowMs < dueAtMs ? undefined : doneBytesIn(output.toString('latin1'));
    if (doneBytes === undefined || doneBytes === 0) return;
    dueAtMs = nowMs + progressPeriodMs;
    // Files grow during the pass.
    context.onProgress({ doneBytes, totalBytes: Math.max(doneBytes, changes.changedBytes) });
  });
}

function finish(context: RsyncContext, { changedBytes }: Changes, sentBytes: number): PassResult {
  context.onProgress({ doneBytes: changedBytes, totalBytes: changedBytes });
  return { sentBytes, changedBytes, notes: [] };
}

/** The other end of a remote pass. */
class Peer {
  readonly #link: ByteLink;
  readonly #context: RsyncContext;
  readonly reader: ByteReader;
  sentBytes = 0;

  constructor(link: ByteLink, context: RsyncContext) {
    this.#link = link;
    this.#context = context;
    this.reader = new ByteReader(link.input);
  }

  write(bytes: Uint8Array): Promise<void> {
    this.sentBytes += bytes.length;
    return abortable(this.#link.write(bytes), this.#context.signal);
  }

  /** Passes bytes between the link and a program, until the program's output has ended. */
  async connect(input: Writable, output: Readable): Promise<void> {
    const fed = ignoreRejection(this.#feed(input));
    const { clock } = this.#context;
    const patience: Patience = (done) => {
      const timer = clock.schedule(gatherMs, done);
      return () => timer.cancel();
    };
    for await (const chunk of Batches.of(output, patience)) {
      this.sentBytes += chunk.length;
      await this.#link.write(chunk);
    }
    this.#link.end();
    await within(clock, lingerMs, fed);
  }

  /** A broken link ends the program's input, and the program decides whether it had all it needs. */
  async #feed(input: Writable): Promise<void> {
    const next = (): Promise<Uint8Array | undefined> => this.reader.next().catch(() => undefined);
    for (let chunk = await next(); chunk !== undefined; chunk = await next()) {
      await writeTo(input, chunk);
    }
    input.end();
  }
}
