/** Reads the answers of an ACME authority (RFC 8555), which may have any shape. */

import { ShoalError } from '#lib/errors';
import { unavailable, type WebResponse } from '#lib/http/web';
import { tryParseJson } from '#lib/objects';
import { printable } from '#lib/text/printable';

export type Json = Readonly<Record<string, unknown>>;

/** Let's Encrypt ends its refusal of a paused name with a signed link, which must stay whole. */
const detailLengthMax = 2_000;
const urlLengthMax = 2_000;
/** The longest limit of Let's Encrypt lasts a week. */
export const retryAfterMsMax = 7 * 86_400_000;

export interface Problem {
  /** Without the prefix `urn:ietf:params:acme:error:`. */
  readonly type: string;
  /** Safe to print. */
  readonly detail: string;
}

/** The authority has refused a request. */
export class AcmeRefusal extends ShoalError {
  readonly type: string;
  readonly status: number;
  readonly detail: string;
  readonly retryAfterMs: number | undefined;

  constructor(authority: string, response: WebResponse, nowMs: number) {
    const { status } = response;
    const { type, detail = `HTTP ${status}` } = problemOf(parseJson(response.body)) ?? {};
    const isLimit = status === 429 || type === 'rateLimited';
    if (isLimit) super('resource_exhausted', `a rate limit of ${authority} is reached: ${detail}`);
    else if (status >= 500) super('unavailable', `${authority} has failed: ${detail}`);
    else super('failed_precondition', `${authority} refuses: ${detail}`);
    this.type = type ?? '';
    this.status = status;
    this.detail = detail;
    this.retryAfterMs = retryAfterOf(response, nowMs);
  }
}

export function isRefusal(error: unknown, ...types: readonly string[]): error is AcmeRefusal {
  return error instanceof AcmeRefusal && (types.length === 0 || types.includes(error.type));
}

export function objectOf(value: unknown): Json {
  return typeof value === 'object' && value !== null ? (value as Json) : {};
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

/** Text that is not a JSON object counts as an empty one. */
export function parseJson(text: string): Json {
  return objectOf(tryParseJson(text));
}

/** `what` names the field for the error. */
export function httpsUrlOf(value: unknown, what: string): string {
  const url = textOf(value);
  if (url.startsWith('https://') && url.length <= urlLengthMax && URL.canParse(url)) return url;
  throw unavailable(`the authority's answer has no https URL for ${what}`);
}

export function problemOf(value: unknown): Problem | undefined {
  const { type, detail, subproblems } = objectOf(value);
  const name = textOf(type).split(':').at(-1) ?? '';
  const details = [detail, ...listOf(subproblems).map((one) => objectOf(one).detail)];
  const text = details.map(textOf).filter(Boolean).join(': ') || name;
  return text === '' ? undefined : { type: name, detail: printable(text, detailLengthMax) };
}

/** The header has seconds or a date. A date counts from the server's own time, if it gives one. */
export function retryAfterOf({ headers }: WebResponse, nowMs: number): number | undefined {
  const text = headers['retry-after']?.trim() ?? '';
  const fromMs = Date.parse(headers.date ?? '') || nowMs;
  const ms = /^\d+$/.test(text) ? Number(text) * 1000 : Date.parse(text) - fromMs;
  return Number.isNaN(ms) ? undefined : Math.min(Math.max(ms, 0), retryAfterMsMax);
}

export interface Order {
  readonly status: string;
  /** An order has one name, and so one authorization. */
  readonly authorization: unknown;
  readonly finalize: unknown;
  readonly certificate: unknown;
  readonly problem: Problem | undefined;
}

export function orderOf({ status, authorizations, finalize, certificate, error }: Json): Order {
  const [authorization] = listOf(authorizations);
  const problem = problemOf(error);
  return { status: textOf(status), authorization, finalize, certificate, problem };
}

export interface Challenge {
  readonly url: string;
  readonly token: string;
  readonly isPending: boolean;
}

export type ChallengeType = 'http-01' | 'dns-01';

export function challengeOf(authorization: Json, type: ChallengeType): Challenge {
  const found = listOf(authorization.challenges)
    .map(objectOf)
    .find((one) => one.type === type);
  if (found === undefined) {
    throw new ShoalError('failed_precondition', `the authority offers no ${type} challenge`);
  }
  const token = textOf(found.token);
  // The token reaches the proxy of each node.
  if (!/^[\w-]{16,128}$/.test(token)) throw unavailable("the authority's token is malformed");
  const url = httpsUrlOf(found.url, 'the challenge');
  return { url, token, isPending: found.status === 'pending' };
}

export function challengeProblemOf(authorization: Json): Problem | undefined {
  return listOf(authorization.challenges).flatMap((one) => problemOf(objectOf(one).error) ?? [])[0];
}
