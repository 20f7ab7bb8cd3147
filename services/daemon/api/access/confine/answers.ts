/**
 * Hides the passwords of shares from viewers and operators. It works on finished answers, so that it
 * covers every route, and routes that send a spec on to the leader still have the password.
 */
import { withMaskedMounts } from '#model/volumes/passwords';
import { type Answer, jsonType } from '../../http/answer.ts';
import type { Chunk } from '../../http/raw-connection.ts';

/** Each chunk of a list has whole items. */
async function* maskedChunks(chunks: AsyncIterable<Chunk>): AsyncGenerator<Chunk> {
  for await (const chunk of chunks)
    yield typeof chunk === 'string' ? withMaskedMounts(chunk) : chunk;
}

export function confinedAnswer(answer: Answer): Answer {
  if (answer.kind === 'whole') return { ...answer, body: withMaskedMounts(answer.body) };
  const isList = answer.kind === 'stream' && answer.isFile && answer.contentType === jsonType;
  return isList ? { ...answer, chunks: maskedChunks(answer.chunks) } : answer;
}
