/** Reads JSON request bodies of limited size. */

import { IncomingMessage } from 'node:http';
import { readAtMost } from '#lib/read-at-most';
import { jsonProblem } from '#lib/text/json-problem';
import { type JsonLimits, parseNestedJson } from '#lib/text/nested-json';
import { bodyJsonLimits, jsonBodyBytesMax } from '../limits.ts';
import { HttpError } from './http-error.ts';
import type { RequestSource } from './raw-connection.ts';

export function hasBody(message: Pick<RequestSource, 'headers'>): boolean {
  const length = message.headers['content-length'];
  return message.headers['transfer-encoding'] !== undefined || Number(length ?? 0) > 0;
}

/**
 * Refuses every content type but JSON. A web page can make a browser post text and forms to any
 * server without asking it first, but not JSON.
 */
function checkContentType(message: RequestSource): void {
  const type = message.headers['content-type'];
  if (type === undefined && !hasBody(message)) return;
  const essence = (type ?? '').split(';')[0]?.trim().toLowerCase();
  if (essence === 'application/json') return;
  throw new HttpError(
    400,
    `unsupported Content-Type header (${type ?? 'none'}): must be 'application/json'`,
  );
}

function tooLarge(bytesMax: number): HttpError {
  return new HttpError(413, `request body is larger than ${bytesMax} bytes`, {
    connection: 'close',
  });
}

/** Reads a body whose length the HTTP parser enforces. Events cost far less than an iterator. */
function readAnnounced(message: IncomingMessage): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    message.on('data', (chunk: Buffer) => chunks.push(chunk));
    message.on('end', () => resolve(Buffer.concat(chunks)));
    message.on('error', reject);
  });
}

async function readBounded(message: RequestSource, bytesMax: number): Promise<Buffer> {
  const length = message.headers['content-length'];
  if (Number(length ?? 0) > bytesMax) throw tooLarge(bytesMax);
  if (length !== undefined && message instanceof IncomingMessage && message.readable) {
    return await readAnnounced(message);
  }
  const bytes = await readAtMost(message, bytesMax);
  if (bytes === undefined) throw tooLarge(bytesMax);
  return bytes;
}

/** Returns the parsed body, or undefined if there is none. Throws `HttpError` 400 and 413. */
export async function readJson(
  message: RequestSource,
  limits: JsonLimits = bodyJsonLimits,
  bytesMax = jsonBodyBytesMax,
): Promise<unknown> {
  checkContentType(message);
  const bytes = await readBounded(message, bytesMax);
  const body = bytes.toString('utf8').trim();
  if (body === '') return undefined;
  try {
    return parseNestedJson(body, limits);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new HttpError(400, `the request body is not JSON: ${jsonProblem(error)}`);
  }
}
