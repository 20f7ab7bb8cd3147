/**
 * Leases protect new blobs and snapshots from containerd's garbage collector until an image refers
 * to them.
 */
import type { Clock } from '#lib/clock';
import type { Random } from '#lib/random';
import { type Clients, type Connection, callDeadlineMs } from '../connection/connection.ts';

/** Longer than any pull. After a crash, the lease and its unused content expire after this time. */
const leaseMs = 24 * 3600 * 1000;

export interface LeaseDeps {
  readonly connection: Connection;
  readonly clock: Clock;
  readonly random: Random;
}

/** Clients whose new blobs and snapshots belong to a lease. */
export interface LeasedClients extends Clients {
  readonly leaseId: string;
}

/** Adds an existing blob, and all that it refers to, to a lease. */
export type Hold = (digest: string) => Promise<unknown>;

/** Runs `action` with clients whose new blobs and snapshots are protected until it ends. */
export async function withLease<T>(
  deps: LeaseDeps,
  action: (clients: LeasedClients, hold: Hold) => Promise<T>,
): Promise<T> {
  const { leases } = deps.connection.clients;
  const id = `shoal-${Buffer.from(deps.random.bytes(12)).toString('hex')}`;
  const expires = new Date(deps.clock.now() + leaseMs).toISOString();
  await leases.create(
    { id, labels: { 'containerd.io/gc.expire': expires } },
    { deadlineMs: callDeadlineMs },
  );
  const hold: Hold = (digest) =>
    leases.addResource(
      { id, resource: { id: digest, type: 'content' } },
      { deadlineMs: callDeadlineMs },
    );
  try {
    return await action({ ...deps.connection.withLease(id), leaseId: id }, hold);
  } finally {
    await leases.delete({ id, sync: false }, { deadlineMs: callDeadlineMs });
  }
}
