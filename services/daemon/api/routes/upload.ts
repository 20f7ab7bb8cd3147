/** The body of a request as a stream. */
import type { ApiRequest } from '../http/request.ts';

/**
 * Calls `work` with the body. If that fails, the rest of the body is read and discarded, because
 * some clients read the answer only after sending everything.
 */
export async function withUpload<T>(
  request: ApiRequest,
  work: (upload: AsyncIterable<Uint8Array>) => Promise<T>,
): Promise<T> {
  const body = request.body[Symbol.asyncIterator]();
  try {
    // Never returns the iterator of the body: that would close the connection before the answer.
    return await work({ [Symbol.asyncIterator]: () => ({ next: () => body.next() }) });
  } catch (error) {
    discard(body).catch(() => undefined);
    throw error;
  }
}

async function discard(body: AsyncIterator<Uint8Array>): Promise<void> {
  while ((await body.next()).done !== true);
}
