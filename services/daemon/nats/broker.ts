/**
 * The part of JetStream that the archive uses, for one cluster and one connection. Subjects are
 * given without the prefix of their stream. Calls fail with a `ShoalError`.
 */

/** One stream each. `local` has the events of each node's containers and images. */
export const streamKinds = ['events', 'audit', 'local', 'logs', 'stats'] as const;
export type StreamKind = (typeof streamKinds)[number];

export interface Message {
  readonly subject: string;
  /** Unique in its stream, and the same at every attempt to send it. */
  readonly id: string;
  /** JSON. */
  readonly body: string;
}

export interface StoredMessage extends Message {
  readonly sequence: number;
}

export type ReadStart =
  { readonly sequence: number } | { readonly timeMs: number } | 'last-of-each';

export interface Broker {
  /** Aborts when the connection has ended. */
  readonly closed: AbortSignal;
  /** Creates the stream if it is missing. With `mayUpdate`, applies the limits of the options. */
  prepare(kind: StreamKind, mayUpdate: boolean): Promise<void>;
  /**
   * Returns the sequence number of the message. With `after`, stores it only if the subject's last
   * message has that number (0 for none), and else returns undefined. After a failure, the message
   * may be stored or not.
   */
  publish(kind: StreamKind, message: Message, after?: number): Promise<number | undefined>;
  /**
   * Stores the messages directly behind the one with the number `after`. If another message comes
   * in between, the rest is refused and the result is false.
   */
  append(kind: StreamKind, messages: readonly Message[], after: number): Promise<boolean>;
  last(kind: StreamKind, filter: string): Promise<StoredMessage | undefined>;
  subjects(kind: StreamKind, filter: string): Promise<readonly string[]>;
  /** Deletes the messages. */
  purge(kind: StreamKind, filter: string): Promise<void>;
  /** The sequence number of the last message, even if that has expired. */
  head(kind: StreamKind): Promise<number>;
  /** Yields the messages that exist now, page by page. */
  read(
    kind: StreamKind,
    filter: string,
    start: ReadStart,
    signal: AbortSignal,
  ): AsyncIterable<readonly StoredMessage[]>;
  close(): void;
}
