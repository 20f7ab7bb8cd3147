/** Writes answers and errors to a connection; streams wait while the client reads slowly. */
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import type { Writable } from 'node:stream';
import { type ErrorDetails, isShoalError, messageOf } from '#lib/errors';
import { shortened } from '#lib/text/printable';
import { refusedHeader } from '#model/reasons/refusals';
import { errorCharsMax } from '../limits.ts';
import { type Answer, jsonType } from './answer.ts';
import { HttpError } from './http-error.ts';
import type { Chunk } from './raw-connection.ts';

/** The path may end with a name from the request, and clients limit the size of headers. */
const fieldCharsMax = 400;

export function errorBody(message: string): string {
  return `${JSON.stringify({ message: shortened(message, errorCharsMax) })}\n`;
}

/** Names the reason and the refused field in a header, so that the body stays that of Docker. */
export function refusalHeader({ field, refusal }: ErrorDetails): Record<string, string> {
  const values = new URLSearchParams();
  if (field !== undefined) values.set('field', field.slice(0, fieldCharsMax));
  if (refusal !== undefined) values.set('reason', refusal.slice(0, fieldCharsMax));
  return values.size === 0 ? {} : { [refusedHeader]: String(values) };
}

export function writeError(response: ServerResponse, status: number, error: unknown): void {
  const details = isShoalError(error) ? error.details : {};
  const headers = error instanceof HttpError ? error.headers : refusalHeader(details);
  const body = errorBody(messageOf(error));
  writeWhole(response, { kind: 'whole', status, headers, contentType: jsonType, body });
}

function writeWhole(response: ServerResponse, answer: Extract<Answer, { kind: 'whole' }>): void {
  response.writeHead(answer.status, {
    ...answer.headers,
    'content-type': answer.contentType,
    'content-length': Buffer.byteLength(answer.body),
  });
  response.end(answer.body);
}

async function writeChunks(
  response: Writable,
  chunks: AsyncIterable<Chunk>,
  signal: AbortSignal,
): Promise<void> {
  for await (const chunk of chunks) {
    if (signal.aborted) break;
    if (!response.write(chunk)) await once(response, 'drain', { signal });
  }
}

/** Resolves when everything is written or the client has gone. */
export async function writeAnswer(
  response: ServerResponse,
  answer: Exclude<Answer, { kind: 'connection' }>,
  signal: AbortSignal,
): Promise<void> {
  if (answer.kind === 'empty') {
    response.writeHead(answer.status);
    response.end();
    return;
  }
  if (answer.kind === 'whole') return writeWhole(response, answer);
  response.writeHead(200, { 'content-type': answer.contentType });
  // Clients wait for the status line, and the first event or log line may come much later.
  response.flushHeaders();
  if (response.req.method === 'HEAD') {
    response.end();
    return;
  }
  try {
    await writeChunks(response, answer.chunks, signal);
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  if (signal.aborted && answer.isFile) response.destroy();
  else response.end(signal.aborted ? answer.ifStopped : undefined);
}
