/** The answers that routes return and the server writes to the connection. */

import { nextTurn } from '#lib/slices';
import type { Chunk, RawConnection } from './raw-connection.ts';

export type Answer =
  | {
      readonly kind: 'whole';
      readonly status: number;
      readonly contentType: string;
      readonly body: string;
      readonly headers: Readonly<Record<string, string>>;
    }
  | { readonly kind: 'empty'; readonly status: number }
  /**
   * The headers are sent at once and each chunk as it comes, until the iterable ends or the client
   * disconnects.
   */
  | {
      readonly kind: 'stream';
      readonly contentType: string;
      readonly chunks: AsyncIterable<Chunk>;
      /** Sent last if the server stops first, to clients that take a plain end for success. */
      readonly ifStopped?: string;
      /** If the server stops first, the connection breaks, so that a part does not look complete. */
      readonly isFile?: true;
    }
  /** The connection is no longer HTTP. It is closed when `serve` resolves. */
  | {
      readonly kind: 'connection';
      readonly contentType: string;
      /** For the header `Upgrade`; by default `tcp`. */
      readonly protocol?: string;
      readonly serve: (connection: RawConnection) => Promise<unknown>;
    };

export const jsonType = 'application/json';

export function json(value: unknown, status = 200): Answer {
  const body = `${JSON.stringify(value)}\n`;
  return { kind: 'whole', status, contentType: jsonType, body, headers: {} };
}

/** Converting this many usual tasks takes one or two milliseconds. */
const itemsPerChunk = 25;
/** Large items, such as configs, end a chunk sooner. */
const chunkChars = 256 * 1024;

/**
 * A JSON array. A long one is converted as the client reads it, so that it neither blocks the event
 * loop nor is in memory as a whole.
 */
export function jsonList<T>(items: readonly T[], convert: (item: T) => unknown): Answer {
  let next = 0;
  const nextChunk = (): string => {
    let chunk = next === 0 ? '[' : '';
    const end = Math.min(items.length, next + itemsPerChunk);
    for (; next < end && chunk.length < chunkChars; next++) {
      chunk += (next === 0 ? '' : ',') + JSON.stringify(convert(items[next] as T));
    }
    return next === items.length ? `${chunk}]\n` : chunk;
  };
  const first = nextChunk();
  if (next === items.length) {
    return { kind: 'whole', status: 200, contentType: jsonType, body: first, headers: {} };
  }
  async function* chunks(): AsyncGenerator<Chunk> {
    yield first;
    while (next < items.length) {
      await nextTurn();
      yield nextChunk();
    }
  }
  return fileStream(chunks(), jsonType);
}

export function plainText(body: string, headers: Readonly<Record<string, string>>): Answer {
  const contentType = 'text/plain; charset=utf-8';
  return { kind: 'whole', status: 200, contentType, body, headers };
}

export function empty(status = 200): Answer {
  return { kind: 'empty', status };
}

export function stream(chunks: AsyncIterable<Chunk>, contentType = jsonType): Answer {
  return { kind: 'stream', contentType, chunks };
}

export function fileStream(chunks: AsyncIterable<Chunk>, contentType: string): Answer {
  return { kind: 'stream', contentType, chunks, isFile: true };
}

/** One JSON value per line, for streams such as events and pull progress. */
export function jsonLine(value: unknown): string {
  return `${JSON.stringify(value)}\r\n`;
}
