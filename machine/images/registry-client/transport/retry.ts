/** Repeats requests that a registry or its token server refuses for the moment. */

import { type Clock, sleep } from '#lib/clock';
import type { HttpResponse } from '#lib/http/client';
import type { Fetch, HttpRequest } from './http.ts';

const passingStatuses: readonly number[] = [408, 429, 500, 502, 503, 504];
const pausesMs: readonly number[] = [200, 600, 1_800];
/** For one request. Half of the time that a client waits for the digest of a tag. */
const pausedMsMax = 5_000;

/**
 * Reads `Retry-After`; 0 without it. A date counts from the registry's own clock, which may differ
 * from ours.
 */
export function askedPauseMs({ headers }: HttpResponse): number {
  const text = headers['retry-after'] ?? '';
  const ms = /^\d{1,9}$/.test(text)
    ? Number(text) * 1_000
    : Date.parse(text) - Date.parse(headers.date ?? '');
  return Math.max(0, ms || 0);
}

/** A form for a token server changes nothing either. Uploads have retries of their own. */
function onlyReads({ method = 'GET', body }: HttpRequest): boolean {
  return method === 'POST' ? typeof body === 'string' : method !== 'PUT';
}

/** Returns the last refusal, at once if the registry asks for a long pause. */
export function withRetries(fetch: Fetch, clock: Clock): Fetch {
  return async (request, signal) => {
    let pausedMs = 0;
    for (const usualMs of onlyReads(request) ? pausesMs : []) {
      const response = await fetch(request, signal);
      if (!passingStatuses.includes(response.status)) return response;
      const pauseMs = Math.max(usualMs, askedPauseMs(response));
      pausedMs += pauseMs;
      if (pausedMs > pausedMsMax) return response;
      response.cancel();
      await sleep(clock, pauseMs, signal);
    }
    return fetch(request, signal);
  };
}
