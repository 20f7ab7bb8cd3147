/** Searches a registry for repositories. Only version 1 of the registry API has a search. */

import { ShoalError } from '#lib/errors';
import type { HttpResponse } from '#lib/http/client';
import { basicHeader } from './authorization.ts';
import type { RegistryAuth } from './credentials.ts';
import { hubDomain, resolveEndpoint } from './endpoint.ts';
import { asCount, asList, asObject, asText, documentBytesMax, parseJson } from './manifest.ts';
import { registryDomain } from './queries.ts';
import { HttpFailure } from './transport/failure.ts';
import { type Fetch, readAll } from './transport/http.ts';

const hubIndexHost = 'index.docker.io';

export interface SearchQuery {
  /** `WORD` for Docker Hub, or `REGISTRY/WORD`. */
  readonly term: string;
  readonly limit: number;
  readonly auth: RegistryAuth | undefined;
}

export interface SearchResult {
  readonly name: string;
  readonly description: string;
  readonly stars: number;
  readonly isOfficial: boolean;
  readonly isAutomated: boolean;
}

function splitTerm(term: string): { readonly domain: string; readonly word: string } {
  const [first = '', ...rest] = term.split('/');
  const hasDomain = rest.length > 0 && /[.:]|^localhost$/.test(first);
  if (term === '' || term.includes('://') || (hasDomain && !URL.canParse(`https://${first}`))) {
    const message = `cannot search for ${JSON.stringify(term)}: want WORD or REGISTRY/WORD`;
    throw new ShoalError('invalid_argument', message);
  }
  return hasDomain
    ? { domain: registryDomain(first), word: rest.join('/') }
    : { domain: hubDomain, word: term };
}

async function readResults(
  response: HttpResponse,
  domain: string,
): Promise<readonly SearchResult[]> {
  const { status } = response;
  const body = await readAll(response, documentBytesMax);
  if (status === 404) throw new ShoalError('not_found', `registry ${domain} has no search`);
  if (status !== 200) {
    const advice = status === 401 || status === 403 ? `: try "docker login ${domain}"` : '';
    throw new ShoalError(
      'unavailable',
      `registry ${domain} answered HTTP ${status} to a search${advice}`,
    );
  }
  return asList(parseJson(body, `the answer of ${domain}`).results)
    .map(asObject)
    .map((json) => ({
      name: asText(json.name),
      description: asText(json.description),
      stars: asCount(json.star_count),
      isOfficial: json.is_official === true,
      isAutomated: json.is_automated === true,
    }));
}

/** Errors: invalid_argument, not_found (the registry has no search), unavailable. */
export async function searchRegistry(
  { term, limit, auth }: SearchQuery,
  insecureRegistries: readonly string[],
  fetch: Fetch,
  signal: AbortSignal,
): Promise<readonly SearchResult[]> {
  const { domain, word } = splitTerm(term);
  const { schemes, insecure, registry } = resolveEndpoint(domain, insecureRegistries);
  const host = domain === hubDomain ? hubIndexHost : domain;
  const query = new URLSearchParams({ q: word, n: String(limit) });
  const headers = auth?.password ? { authorization: basicHeader(auth) } : {};
  let cause: HttpFailure | undefined;
  for (const scheme of schemes) {
    try {
      const url = `${scheme}://${host}/v1/search?${query}`;
      const response = await fetch({ url, headers, insecure, registry }, signal);
      return (await readResults(response, domain)).slice(0, limit);
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      cause = error;
    }
  }
  throw new ShoalError('unavailable', `cannot search ${domain}: ${cause?.message}`, { cause });
}
