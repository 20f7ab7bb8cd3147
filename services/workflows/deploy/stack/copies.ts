/** Reads the copies of stacks. Docker and older daemons have none. */

import type { CopyJson } from '#services/shared/api-types/copies';
import { type Api, unlessDenied } from '#services/shared/client/api';

export async function readCopies(client: Api, stack?: string): Promise<readonly CopyJson[]> {
  return (await unlessDenied(client.get<CopyJson[]>('/shoal/v1/copies', { stack }))) ?? [];
}
