import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { Fetch, HttpRequest } from './http.ts';
import { withRetries } from './retry.ts';

/** Returns the status that the caller gets, and the time of each request. */
async function send(
  statuses: readonly number[],
  headers: Record<string, string> = {},
  more: Partial<HttpRequest> = {},
): Promise<readonly [number, readonly number[]]> {
  const clock = new FakeClock();
  const startMs = clock.monotonic();
  const times: number[] = [];
  const fetch: Fetch = async () => {
    const status = statuses[times.length] ?? 200;
    times.push(clock.monotonic() - startMs);
    return { status, headers, body: Readable.from([]), cancel: () => {} };
  };
  const request = { url: 'https://reg.test/v2/', headers: {}, insecure: false, registry: '' };
  const sent = withRetries(fetch, clock)({ ...request, ...more }, new AbortController().signal);
  await settle();
  await clock.advanceAsync(60_000);
  return [(await sent).status, times];
}

test('retries: a refusal that may pass → up to three more requests', async () => {
  assert.deepEqual(await send([429, 503]), [200, [0, 200, 800]]);
  assert.deepEqual(await send([408, 500, 502, 504]), [504, [0, 200, 800, 2_600]]);
  assert.deepEqual(await send([503], {}, { method: 'POST', body: 'a=b' }), [200, [0, 200]]);
});

test('retries: Retry-After → obeyed for 5 s in all, else the refusal', async () => {
  assert.deepEqual(await send([429], { 'retry-after': '3' }), [200, [0, 3_000]]);
  assert.deepEqual(await send([429, 429], { 'retry-after': '3' }), [429, [0, 3_000]]);
  assert.deepEqual(await send([429], { 'retry-after': '3600' }), [429, [0]]);
});

test('retries: a final answer, or an upload → one request', async () => {
  for (const status of [401, 403, 404]) assert.deepEqual(await send([status]), [status, [0]]);
  for (const method of ['POST', 'PUT'] as const) {
    assert.deepEqual(await send([503], {}, { method }), [503, [0]]);
  }
});
