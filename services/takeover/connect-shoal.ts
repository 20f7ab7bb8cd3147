/** Connects to the shoald of this machine, where DOCKER_HOST may still name Docker's socket. */

import { ShoalError } from '#lib/errors';
import { Client } from '#services/shared/client/client';
import { defaultHost } from '#services/shared/client/endpoint';
import type { TakeoverContext } from './context.ts';

async function isShoal(client: Client): Promise<boolean> {
  const version = await client.get<{ Platform?: { Name?: string } } | undefined>('/version');
  return version?.Platform?.Name === 'Shoal';
}

/** Returns the command's own client, or one for Shoal's default socket if that leads to Docker. */
export async function connectShoal(context: TakeoverContext): Promise<Client> {
  const chosen = context.client();
  if (await isShoal(chosen)) return chosen;
  if (chosen.host === context.variable('DOCKER_HOST') && chosen.host.startsWith('unix://')) {
    const standard = new Client(defaultHost);
    if (await isShoal(standard)) return standard;
  }
  const remedy = `name Shoal's socket, as in -H ${defaultHost}`;
  throw new ShoalError('not_found', `${chosen.host} is not a shoald: ${remedy}`);
}
