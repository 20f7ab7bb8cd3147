/** `docker search`: asks a registry for repositories. */

import { ShoalError } from '#lib/errors';
import type { SearchResult } from '#machine/images/registry-client/search';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { RouteDeps } from '../deps.ts';
import { registryAuth } from '../registry-auth.ts';

/** Both as in Docker. */
const resultsDefault = 25;
const resultsMax = 100;

function count(what: string, text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new ShoalError(
    'invalid_argument',
    `invalid ${what} ${JSON.stringify(text)}: want a number`,
  );
}

export function foundJson({ name, description, stars, isOfficial, isAutomated }: SearchResult) {
  return {
    name,
    description,
    star_count: stars,
    is_official: isOfficial,
    is_automated: isAutomated,
  };
}

export async function search({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const filters = request.filters(['is-automated', 'is-official', 'stars']);
  const starsMin = Math.max(0, ...filters.get('stars').map((text) => count('filter stars', text)));
  const [official, automated] = [filters.flag('is-official'), filters.flag('is-automated')];
  const limit = count('limit', request.text('limit') || '0') || resultsDefault;
  if (limit > resultsMax) {
    const message = `limit ${limit} is outside the range of [1, ${resultsMax}]`;
    throw new ShoalError('invalid_argument', message);
  }
  const query = { term: request.text('term'), limit, auth: registryAuth(request) };
  const found = await backend.imageTransfers.search(query, request.signal);
  return json(
    found
      .filter(({ stars }) => stars >= starsMin)
      .filter(({ isOfficial }) => official === undefined || official === isOfficial)
      .filter(({ isAutomated }) => automated === undefined || automated === isAutomated)
      .map(foundJson),
  );
}
