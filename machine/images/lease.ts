/**
 * Leases protect new blobs and snapshots from containerd's garbage collector until an image refers
 * to them.
 */
import type { Clock } from '#lib/clock';
import { unlessMissing } from '#lib/errors';
import type { Random } from '#lib/random';
import { type Clients, type Connection, callOptions } from '../containerd-client/connection.ts';

/** Longer than any pull. After a crash, the lease and its unused content expire after this time. */
const leaseMs = 24 * 3600 * 1000;

const leaseIdPattern = /^shoal-[0-9a-f]{24}$/;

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
export type AddToLease = (digest: string) => Promise<unknown>;

/** Runs `action` with clients whose new blobs and snapshots are protected until it ends. */
export async function withLease<T>(
  deps: LeaseDeps,
  action: (clients: LeasedClients, addToLease: AddToLease) => Promise<T>,
  id: string = `shoal-${Buffer.from(deps.random.bytes(12)).toString('hex')}`,
): Promise<T> {
  const { leases } = deps.connection.clients;
  const expires = new Date(deps.clock.now() + leaseMs).toISOString();
  await leases.create({ id, labels: { 'containerd.io/gc.expire': expires } }, callOptions);
  const addToLease: AddToLease = (digest) =>
    leases.addResource({ id, resource: { id: digest, type: 'content' } }, callOptions);
  try {
    return await action({ ...deps.connection.withLease(id), leaseId: id }, addToLease);
  } finally {
    await leases.delete({ id, sync: false }, callOptions);
  }
}

/**
 * The leases that an earlier run of the daemon has left. They let an interrupted pull continue, but
 * they also keep its layers on the disk after the image is removed.
 */
export class AbandonedLeases {
  readonly #leases: Clients['leases'];
  #ids: readonly string[] = [];

  constructor({ clients }: Connection) {
    this.#leases = clients.leases;
  }

  /** Call this before the first `withLease`. */
  async find(): Promise<void> {
    const { leases } = await this.#leases.list({ filters: [] }, callOptions);
    this.#ids = leases.map(({ id }) => id).filter((id) => leaseIdPattern.test(id));
  }

  /** Resolves when what only they have held is gone. */
  async release(): Promise<void> {
    for (const id of this.#ids) {
      await unlessMissing(this.#leases.delete({ id, sync: true }, callOptions));
    }
    this.#ids = [];
  }
}
