/** Evaluates a query on the cluster's Prometheus server. */

import { explain, isShoalError, ShoalError } from '#lib/errors';
import { tryParseJson } from '#lib/objects';
import { readAtMost } from '#lib/read-at-most';
import type { ReadTx } from '#manager/state/store/types';
import { read } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { refuseMisspeltIn } from '#model/settings/validate';
import { loginHeaders } from './prometheus-login.ts';

/** One number takes about 150 bytes. */
const answerBytesMax = 64 * 1024;
const aggregate = 'make it one number, for example with sum()';

export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

interface AnswerJson {
  readonly error?: unknown;
  readonly data?: { readonly resultType?: unknown; readonly result?: unknown } | null;
}

function failure(message: string): ShoalError {
  return new ShoalError('unavailable', message);
}

/** Returns a finite number. Throws a `ShoalError` that tells the user why not. */
export async function queryPrometheus(
  query: string,
  view: ReadTx,
  fetch: Fetch,
  signal: AbortSignal,
): Promise<number> {
  const labels = view.cluster.all()[0]?.spec?.annotations?.labels;
  refuseMisspeltIn(settings.prometheusUrl, labels);
  const url = read(labels, settings.prometheusUrl);
  const secret = read(labels, settings.prometheusSecret);
  if (url === '') {
    throw failure(
      'the swarm has no Prometheus server: run "shoal swarm update --prometheus-url URL"',
    );
  }
  const headers = secret === '' ? {} : authorization(view, secret);
  const body = new URLSearchParams({ query });
  try {
    const init: RequestInit = { method: 'POST', headers, body, signal, redirect: 'manual' };
    const response = await fetch(`${url}/api/v1/query`, init);
    return numberIn(response.status, await readAnswer(response));
  } catch (error) {
    if (isShoalError(error)) throw error;
    const cause = (error as Error).cause as NodeJS.ErrnoException | undefined;
    const reason = cause?.code ?? explain(cause ?? error);
    throw failure(`cannot reach Prometheus at ${url}: ${reason}`);
  }
}

function authorization(view: ReadTx, name: string): Readonly<Record<string, string>> {
  const secret = view.secret.where('name', name.toLowerCase())[0]?.spec;
  if (secret === undefined) throw failure(`secret ${name} for Prometheus does not exist`);
  return loginHeaders(secret);
}

async function readAnswer({ body }: Response): Promise<AnswerJson> {
  if (body === null) return {};
  const bytes = await readAtMost(body, answerBytesMax);
  if (bytes === undefined) throw failure(`the query returns over 64 KiB: ${aggregate}`);
  // A proxy answers with a page of its own, and its status says enough.
  return tryParseJson(bytes.toString()) ?? {};
}

function numberIn(status: number, { error, data }: AnswerJson): number {
  if (typeof error === 'string') throw failure(`Prometheus refuses the query: ${error}`);
  if (status !== 200 || !Array.isArray(data?.result)) {
    const flag = status === 401 || status === 403 ? '--prometheus-secret' : '--prometheus-url';
    throw failure(
      `Prometheus answers with HTTP ${status} and no result: check the swarm's ${flag}`,
    );
  }
  const { resultType, result } = data;
  if (resultType === 'vector' && result.length === 0) {
    throw failure('the query has no result: if that means zero, append "or vector(0)"');
  }
  const isSingle = resultType === 'scalar' || (resultType === 'vector' && result.length === 1);
  if (!isSingle) throw failure(`the query has several values: ${aggregate}`);
  const text: unknown = (resultType === 'scalar' ? result : result[0]?.value)?.[1];
  const value = typeof text === 'string' ? parseFloat(text) : Number.NaN;
  if (Number.isFinite(value)) return value;
  throw failure('the value of the query is infinite or not a number');
}
