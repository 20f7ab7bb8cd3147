/**
 * Connects a client with the streams of a process: raw with a terminal, else in frames that name
 * the output stream.
 */

import { explain } from '#lib/errors';
import { DetachFilter } from '#machine/containers/detach-keys';
import type { OutputStream, ProcessInput, ProcessStreams } from '#machine/runtime/process';
import type { Answer } from '../../http/answer.ts';
import { frame, frameHead, multiplexedType, rawType } from '../../http/frames.ts';
import type { Chunk, RawConnection } from '../../http/raw-connection.ts';
import type { ApiRequest } from '../../http/request.ts';

/** Since this API version, the content type says that two streams are multiplexed. */
const multiplexedVersion = '1.42';

export interface StreamOptions {
  readonly wanted: Readonly<Record<OutputStream, boolean>>;
  /** The bytes with which the user leaves a terminal. */
  readonly detachKeys: readonly number[];
  /**
   * Whether the process reads the end of its input when the client ends its own. Otherwise the
   * client leaves with it, as in Docker.
   */
  readonly endsInput: boolean;
  /** Called if the client is gone without having left the process with the detach keys. */
  readonly onLost?: () => void;
  /** Called when the client has typed the detach keys. */
  readonly onDetached?: () => void;
  /** Whether both output streams are mixed, without frames. A terminal has only one. */
  readonly isMixed?: boolean;
}

export function streamType(request: ApiRequest, hasTerminal: boolean): string {
  return hasTerminal || !request.speaks(multiplexedVersion) ? rawType : multiplexedType;
}

/** Resolves to true when the client has all output, or to false if it left before. */
export async function connectStreams(
  { hasTerminal, input, output }: ProcessStreams,
  connection: RawConnection,
  { wanted, detachKeys, endsInput, onLost, onDetached, isMixed = hasTerminal }: StreamOptions,
): Promise<boolean> {
  let hasLeft = false;
  const leave = (): void => {
    hasLeft = true;
    output.close();
  };
  const lose = (): void => {
    onLost?.();
    leave();
  };
  const filter = hasTerminal ? new DetachFilter(detachKeys) : undefined;
  const copyInput = async (process: ProcessInput): Promise<void> => {
    for await (const data of connection.input) {
      await process.write(filter === undefined ? data : filter.pass(data));
      if (filter?.isDetached !== true) continue;
      onDetached?.();
      return leave();
    }
    if (endsInput && !hasTerminal) await process.end();
    else lose();
  };
  const { signal } = connection;
  signal.addEventListener('abort', lose, { once: true });
  if (signal.aborted) lose();
  // An error means that the connection broke.
  if (input !== undefined) copyInput(input).catch(lose);
  try {
    for await (const { stream, data } of output) {
      if (!wanted[stream]) continue;
      if (isMixed) await connection.write(data);
      else await connection.write(frameHead(stream, data.length), data);
    }
    // The client reads this only if the server ends the connection.
    if (signal.aborted) connection.writeLast(errorChunk(explain(signal.reason), isMixed));
    return !hasLeft;
  } catch (error) {
    lose();
    throw error;
  } finally {
    signal.removeEventListener('abort', lose);
    input?.close();
  }
}

export function connectionAnswer(
  contentType: string,
  serve: (connection: RawConnection) => Promise<unknown>,
): Answer {
  return { kind: 'connection', contentType, serve };
}

/** What an error looks like to the user of a stream that has already begun. */
export function errorChunk(message: string, hasTerminal: boolean): Chunk {
  const text = Buffer.from(`${message}\r\n`);
  return hasTerminal ? text : frame('stdout', text);
}
