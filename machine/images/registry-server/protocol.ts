/** Requests, replies and errors of the OCI distribution protocol. */
import type { IncomingHttpHeaders } from 'node:http';

export interface RegistryRequest {
  readonly method: string;
  /** As in the path. */
  readonly repository: string;
  /** The last part of the path: a tag, a digest or the id of an upload. */
  readonly target: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
  readonly body: AsyncIterable<Uint8Array>;
  /** Aborts when the client goes away. */
  readonly signal: AbortSignal;
}

export type ReplyHeaders = Readonly<Record<string, string | number>>;

export interface Reply {
  readonly status: number;
  readonly headers: ReplyHeaders;
  readonly body?: Uint8Array | AsyncIterable<Uint8Array>;
}

/** `code` is one of the specification, such as `BLOB_UNKNOWN`. */
export class RegistryError extends Error {
  readonly reply: Reply;

  constructor(status: number, code: string, message: string, headers: ReplyHeaders = {}) {
    super(message);
    this.reply = { ...jsonReply({ errors: [{ code, message }] }, headers), status };
  }
}

export function jsonReply(value: unknown, headers: ReplyHeaders = {}): Reply {
  const body = Buffer.from(JSON.stringify(value));
  return { status: 200, headers: { ...headers, 'content-type': 'application/json' }, body };
}

export function created(repository: string, kind: 'blobs' | 'manifests', digest: string): Reply {
  const location = `/v2/${repository}/${kind}/${digest}`;
  return { status: 201, headers: { location, 'docker-content-digest': digest } };
}

export function requireDigest(text: string | null): string {
  if (text !== null && /^sha256:[0-9a-f]{64}$/.test(text)) return text;
  const message = `invalid digest ${JSON.stringify(text ?? '')}: want sha256: and 64 hex digits`;
  throw new RegistryError(400, 'DIGEST_INVALID', message);
}

export function checkDigest(actual: string, stated: string): void {
  if (actual === stated) return;
  throw new RegistryError(400, 'DIGEST_INVALID', `the content has digest ${actual}, not ${stated}`);
}
