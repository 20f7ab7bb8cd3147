/**
 * Service descriptions: the path, the codecs and the allowed roles of each method. They are
 * generated from the .proto files and are all that this package knows of a service.
 */

/** Encodes and decodes one message type. Messages are plain objects with every property set. */
export interface MessageType<T> {
  readonly typeName: string;
  /** Returns a message with default values, overridden by `init`. */
  create(init?: Partial<T>): T;
  encode(message: T): Uint8Array;
  /** The same bytes in parts that several messages share. Only fanned-out methods use it. */
  encodeParts?(message: T): readonly Uint8Array[];
  /** Throws `RangeError` or `Error` on malformed bytes. Unknown fields are dropped. */
  decode(bytes: Uint8Array): T;
}

/** The role in a caller's certificate; `anonymous` without a certificate. */
export type Role = 'worker' | 'manager' | 'anonymous';

export interface Method<
  Request,
  Response,
  RequestStream extends boolean = boolean,
  ResponseStream extends boolean = boolean,
> {
  /** The path of the HTTP/2 request: `/package.Service/Method`. */
  readonly path: string;
  readonly request: MessageType<Request>;
  readonly response: MessageType<Response>;
  readonly requestStream: RequestStream;
  readonly responseStream: ResponseStream;
  readonly roles: readonly Role[];
  /** The method changes nothing, so a call without an answer may be sent again. */
  readonly isReadOnly?: boolean;
  /** Each call gets a connection of its own; see `direct/frames.ts`. */
  readonly isDirect?: boolean;
  /** The server sends large messages to many callers, and saves memory rather than time. */
  readonly isFannedOut?: boolean;
}

export interface Service {
  readonly name: string;
  // biome-ignore lint/suspicious/noExplicitAny: the message types differ from method to method.
  readonly methods: Readonly<Record<string, Method<any, any>>>;
}
