import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { progressAnswer } from '../routes/image/progress.ts';
import { type Answer, fileStream } from './answer.ts';
import { writeAnswer } from './writer.ts';

/** The body that a client reads if the server stops after the first chunk. */
async function interrupted(
  t: TestContext,
  answerOf: (chunks: AsyncGenerator<string, void>) => Promise<Answer>,
): Promise<string> {
  const stop = new AbortController();
  async function* chunks(): AsyncGenerator<string, void> {
    yield 'first';
    await once(stop.signal, 'abort');
    yield 'second';
  }
  const answer = await answerOf(chunks());
  assert.ok(answer.kind === 'stream');
  const server = createServer((_, response) => void writeAnswer(response, answer, stop.signal));
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const request = get({ host: '127.0.0.1', port, agent: false });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  stop.abort();
  return text(response);
}

test('answer: the server stops during a file → the client cannot take it for complete', (t) =>
  assert.rejects(
    interrupted(t, async (chunks) => fileStream(chunks, 'application/x-tar')),
    /aborted/,
  ));

test('answer: the server stops during a pull or push → the last line is an error', async (t) => {
  assert.match(await interrupted(t, progressAnswer), /^first.*"error":"the daemon stopped/);
});
