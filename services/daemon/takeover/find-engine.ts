/** Connects to a node's Docker Engine, for work that also goes on without it. */
import type { Clock } from '#lib/clock';
import { unlessCode } from '#lib/errors';
import type { Client } from '#services/shared/client/client';
import { connectEngine } from './engine.ts';

/** Returns undefined if nothing listens at `host`, or if Shoal has taken that socket. */
export function findEngine(host: string, clock: Clock): Promise<Client | undefined> {
  return unlessCode(connectEngine(host, clock), 'unavailable', 'failed_precondition');
}
