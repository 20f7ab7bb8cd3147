/** Connects to a node's Docker Engine, for work that also goes on without it. */
import type { Clock } from '#lib/clock';
import { hasCode } from '#lib/errors';
import type { Client } from '#services/client/client';
import { connectEngine } from '../engine.ts';

/** Returns undefined if nothing listens at `host`, or if Shoal has taken that socket. */
export async function findEngine(host: string, clock: Clock): Promise<Client | undefined> {
  try {
    return await connectEngine(host, clock);
  } catch (error) {
    if (hasCode(error, 'unavailable', 'failed_precondition')) return undefined;
    throw error;
  }
}
