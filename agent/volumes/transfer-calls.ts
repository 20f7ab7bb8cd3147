/** The two ends of a pass that copies a volume to another node. transfer.proto has the protocol. */

import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { CallContext, Handlers } from '#lib/rpc/types';
import { abortable } from '#lib/signal';
import type { Pass, PassProgress, TreeCopier } from '#machine/volumes/copy/types';
import {
  type AgentService,
  createTransferOffer,
  createTransferResult,
  createTransferStart,
  type TransferRequest,
  type TransferResponse,
  type TransferResult,
  type VolumeWork,
} from '#proto/gen/shoal';
import { TransferStream } from './transfer-stream.ts';

type Calls = Required<Pick<Handlers<typeof AgentService>, 'sendVolume' | 'receiveVolume'>>;

type InDirectory = (directory: string, signal: AbortSignal) => Promise<TransferResult>;

/** Checks that the work may use a volume, and runs a pass with its directory. */
export interface PassDirectories {
  readonly copier: TreeCopier;
  sourceDirectory(
    work: VolumeWork,
    name: string,
    options: { readonly isLast: boolean },
    signal: AbortSignal,
    pass: InDirectory,
  ): Promise<TransferResult>;
  stagedDirectory(
    work: VolumeWork,
    name: string,
    signal: AbortSignal,
    pass: InDirectory,
  ): Promise<TransferResult>;
}

/** One end of a pass. */
interface End {
  readonly pass: Pass;
  readonly directory: string;
  readonly senderHost: string;
  readonly stream: TransferStream;
  readonly signal: AbortSignal;
}

export function transferCalls(directories: PassDirectories, clock: Clock): Calls {
  async function* serve(
    role: 'sender' | 'receiver',
    requests: AsyncIterable<TransferRequest>,
    context: CallContext,
  ): AsyncGenerator<TransferResponse> {
    const stream = new TransferStream(requests, clock);
    const { work, isLast, senderHost } = createTransferStart(await stream.start());
    const [volume, ...others] = work?.volumes ?? [];
    if (work === undefined || volume === undefined || others.length > 0) {
      throw new ShoalError('invalid_argument', 'a pass must begin with exactly one volume');
    }
    const pass: Pass = { operationId: work.operationId, name: volume.name, isLast };
    const run: InDirectory = (directory, signal) => {
      const end: End = { pass, directory, senderHost, stream, signal };
      return (role === 'sender' ? send : receive)(end, directories.copier);
    };
    yield* stream.respond(context.signal, (signal) =>
      role === 'sender'
        ? directories.sourceDirectory(work, pass.name, { isLast }, signal, run)
        : directories.stagedDirectory(work, pass.name, signal, run),
    );
  }
  return {
    sendVolume: (requests, context) => serve('sender', requests, context),
    receiveVolume: (requests, context) => serve('receiver', requests, context),
  };
}

async function send(end: End, copier: TreeCopier): Promise<TransferResult> {
  const { pass, directory, senderHost, stream, signal } = end;
  const awaited = senderHost === '' ? undefined : await copier.direct?.expect(senderHost);
  try {
    const offer = createTransferOffer(awaited?.offer);
    await abortable(stream.post({ offer }), signal);
    const { isDirect } = await abortable(stream.expect('route'), signal);
    const link = isDirect && awaited ? await abortable(awaited.link, signal) : stream.link;
    if (!isDirect) awaited?.close();
    const onProgress = (progress: PassProgress): void => stream.report(progress);
    onProgress({ doneBytes: 0, totalBytes: 0 });
    const result = await copier.send(pass, directory, link, { signal, onProgress });
    const isRelayed = copier.direct !== undefined && !isDirect;
    const notes = isRelayed ? [relayNote(senderHost, offer.port), ...result.notes] : result.notes;
    return { ...result, notes: [...notes] };
  } finally {
    awaited?.close();
  }
}

function relayNote(host: string, port: number): string {
  const advice = port === 0 ? '' : `: let the nodes reach port ${port}/tcp of ${host}`;
  return `the data went through the leader, which is slower than a direct connection${advice}`;
}

async function receive(end: End, copier: TreeCopier): Promise<TransferResult> {
  const { pass, directory, senderHost, stream, signal } = end;
  const offer = await abortable(stream.expect('offer'), signal);
  const isOffered = offer.port !== 0 && senderHost !== '';
  const direct = isOffered ? await copier.direct?.connect(senderHost, offer, signal) : undefined;
  try {
    await abortable(stream.post({ route: { isDirect: direct !== undefined } }), signal);
    await copier.receive(pass, directory, direct ?? stream.link, { signal });
    return createTransferResult();
  } finally {
    direct?.close();
  }
}
