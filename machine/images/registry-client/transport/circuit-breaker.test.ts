import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HttpResponse } from '#lib/http/client';
import { abortable } from '#lib/signal';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { never } from '../../../runtime/testing/runtime-suite.ts';
import {
  answerWaitMsMax,
  coolDownMs,
  failureCoolDownMs,
  RegistryCircuitBreaker,
} from './circuit-breaker.ts';
import { HttpFailure } from './failure.ts';
import type { Fetch, HttpRequest } from './http.ts';

const response: HttpResponse = {
  status: 200,
  headers: {},
  body: (async function* () {})(),
  cancel: () => {},
};
const to = (registry: string): HttpRequest => ({
  url: `https://${registry}/`,
  headers: {},
  insecure: false,
  registry,
});

function bench() {
  const clock = new FakeClock();
  const asked: string[] = [];
  const answers = new Map<string, Promise<HttpResponse>>();
  const fetch: Fetch = ({ registry }, signal) => {
    asked.push(registry);
    return abortable(answers.get(registry) ?? Promise.withResolvers<never>().promise, signal);
  };
  return { clock, asked, answers, breaker: new RegistryCircuitBreaker(fetch, clock) };
}

test('breaker: a silent registry → short timeout, then immediate failures; others unaffected', async () => {
  const { clock, asked, answers, breaker } = bench();
  answers.set('b.test', Promise.resolve(response));
  const fetch = breaker.createFetch();
  const first = fetch(to('a.test'), never);
  const refused = assert.rejects(first, { code: 'unavailable', message: /a.test does not answer/ });
  await clock.advanceAsync(answerWaitMsMax);
  await refused;
  await assert.rejects(breaker.createFetch()(to('a.test'), never), { code: 'unavailable' });
  assert.equal(await fetch(to('b.test'), never), response);
  assert.deepEqual(asked, ['a.test', 'b.test']);
  answers.set('a.test', Promise.resolve(response));
  await clock.advanceAsync(coolDownMs);
  assert.equal(await breaker.createFetch()(to('a.test'), never), response);
  assert.equal(clock.pendingCount, 0);
});

test('breaker: host has answered → no short timeout for its later requests', async () => {
  const { clock, answers, breaker } = bench();
  const fetch = breaker.createFetch();
  answers.set('a.test', Promise.resolve(response));
  await fetch(to('a.test'), never);
  const slow = Promise.withResolvers<HttpResponse>();
  answers.set('a.test', slow.promise);
  const second = fetch(to('a.test'), never);
  await clock.advanceAsync(10 * answerWaitMsMax);
  slow.resolve(response);
  assert.equal(await second, response);
  await settle();
});

test('breaker: only the token server is silent → short timeout, too', async () => {
  const { clock, answers, breaker } = bench();
  const fetch = breaker.createFetch();
  answers.set('a.test', Promise.resolve(response));
  await fetch(to('a.test'), never);
  answers.delete('a.test');
  const token = fetch({ ...to('a.test'), url: 'https://tokens.test/' }, never);
  const refused = assert.rejects(token, { code: 'unavailable' });
  await clock.advanceAsync(answerWaitMsMax);
  await refused;
  await assert.rejects(breaker.createFetch()(to('a.test'), never), { code: 'unavailable' });
});

test('breaker: a connection fails → the same error for a while, but only for that scheme', async () => {
  const { clock, answers, breaker } = bench();
  answers.set('a.test', Promise.reject(new HttpFailure('no route')));
  await assert.rejects(breaker.createFetch()(to('a.test'), never), /no route/);
  answers.set('a.test', Promise.resolve(response));
  await assert.rejects(breaker.createFetch()(to('a.test'), never), /no route/);
  const plain = { ...to('a.test'), url: 'http://a.test/' };
  assert.equal(await breaker.createFetch()(plain, never), response);
  await clock.advanceAsync(failureCoolDownMs);
  assert.equal(await breaker.createFetch()(to('a.test'), never), response);
});
