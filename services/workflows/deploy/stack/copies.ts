/** Reads the copies of stacks. Docker has none. */

import type { CopyJson } from '#services/shared/api-types/copies';
import {
  type Api,
  filtersParameter,
  linesOf,
  unlessDenied,
  unlessRefused,
} from '#services/shared/client/api';
import type { Finding } from '../plan/types.ts';

export async function readCopies(client: Api, stack?: string): Promise<readonly CopyJson[]> {
  return (await unlessDenied(client.get<CopyJson[]>('/shoal/v1/copies', { stack }))) ?? [];
}

interface EventJson {
  readonly Actor: { readonly ID: string; readonly Attributes: { readonly source?: string } };
}

/**
 * A copy may have expired since its last deployment. The same command would then make an open stack
 * with the source's own secrets. Only the events remember a removed copy.
 */
export async function formerCopyFindings(client: Api, stack: string): Promise<Finding[]> {
  const query = { until: 'now', filters: filtersParameter(['type=copy']) };
  const answer = await unlessRefused(client.open('GET', '/events', { query }));
  let source: string | undefined;
  for await (const line of answer ? linesOf(answer) : []) {
    if (line.trim() === '') continue;
    const { Actor }: EventJson = JSON.parse(line);
    if (Actor.ID === stack) source = Actor.Attributes.source;
  }
  if (source === undefined) return [];
  return [
    {
      ...{ Kind: 'copy-gone', Harm: 'access', Name: stack },
      Text: `${stack} was a copy of ${source}, which is gone. This makes an ordinary stack, which is not closed and does not expire`,
      Remedy: `For a new copy, run "shoal stack copy ${source} ${stack}" first`,
    },
  ];
}
