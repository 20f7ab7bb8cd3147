/** Reads a stream whose messages carry the parts of a file. */

/** Yields the bytes of the remaining messages. A consumer that leaves early ends the stream. */
export async function* dataOf(
  messages: AsyncIterator<{ readonly data: Uint8Array }>,
): AsyncGenerator<Uint8Array> {
  for await (const { data } of { [Symbol.asyncIterator]: () => messages }) yield data;
}
