/** Reads what the program of a task has written, as short lines that cannot harm a terminal. */
import { stripVTControlCharacters } from 'node:util';
import { visibleLines } from '#lib/text/visible';
import type { TaskJson } from '#services/shared/api-types/cluster';
import { type Api, chunksOf, hasStatus, isUnknownPath, path } from '#services/shared/client/api';
import { type LogPiece, readFrames } from '#services/shared/client/frames';

export const lineLengthMax = 1_000;

async function* unframed(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<LogPiece> {
  for await (const bytes of chunks) yield { isError: false, bytes };
}

function harmless(line: string): string {
  const text = visibleLines(stripVTControlCharacters(line.slice(0, lineLengthMax)).trimEnd());
  return line.length > lineLengthMax ? `${text}…` : text;
}

/** A line may come in many pieces, between those of the other stream. */
async function* linesIn(pieces: AsyncIterable<LogPiece>): AsyncGenerator<string> {
  const output = { decoder: new TextDecoder(), rest: '' };
  const errors = { decoder: new TextDecoder(), rest: '' };
  for await (const { isError, bytes } of pieces) {
    const stream = isError ? errors : output;
    const lines = (stream.rest + stream.decoder.decode(bytes, { stream: true })).split('\n');
    stream.rest = (lines.pop() ?? '').slice(0, lineLengthMax + 1);
    for (const line of lines) yield harmless(line);
  }
  for (const { rest } of [output, errors]) if (rest !== '') yield harmless(rest);
}

/** With `follow`, it ends when the task does. Only the daemon knows the secrets to mask. */
export async function* outputOf(
  client: Api,
  { ID, Spec }: TaskJson,
  selection: { readonly follow: true } | { readonly tail: string },
  signal: AbortSignal,
): AsyncGenerator<string> {
  const options = { query: { stdout: true, stderr: true, ...selection }, signal };
  const answer = await client
    .open('GET', path`/shoal/v1/tasks/${ID}/output`, options)
    .catch((error: unknown) => {
      // A Docker Engine has no masks, and not every user may follow masked output.
      if (!isUnknownPath(error) && !hasStatus(error, 403)) throw error;
      if (Spec?.ContainerSpec?.Secrets?.length) throw error;
      return client.open('GET', path`/tasks/${ID}/logs`, options);
    });
  const isFramed = answer.headers['content-type'] === 'application/vnd.docker.multiplexed-stream';
  yield* linesIn((isFramed ? readFrames : unframed)(chunksOf(answer)));
}
