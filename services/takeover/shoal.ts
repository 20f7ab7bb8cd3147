/** The takeover as Shoal's managers keep it: its records, and their copy of Docker's objects. */
import { StoreSnapshot } from '#proto/gen/swarm';
import type { Comparison } from '#services/daemon/takeover/steps';
import type { Client } from '#services/shared/client/client';
import type { GroupRecord, TakeoverRecord, Versioned } from './record.ts';

const root = '/shoal/v1/takeover';

export interface TakeoverState {
  /** Undefined if the swarm was not taken over. */
  readonly takeover: Versioned<TakeoverRecord> | undefined;
  readonly groups: Versioned<GroupRecord>[];
  /** The ids of the services that Shoal does not run. */
  readonly held: string[];
}

/** A write names the version that the caller has read, or 0 for a new record. */
export class ShoalTakeover {
  readonly #client: Client;

  constructor(client: Client) {
    this.#client = client;
  }

  read(): Promise<TakeoverState> {
    return this.#client.get<TakeoverState>(root);
  }

  /** Refuses the phases `finishing` and `finished` while a service is held. */
  saveTakeover(value: TakeoverRecord, version: number): Promise<Versioned<TakeoverRecord>> {
    return this.#save(root, value, version);
  }

  /**
   * Resolves once the services are released or held, as the phase says. Refuses a new group with a
   * service that `sync` could not take, and the phase `entering-docker` while a task may still run
   * on a node that is not down.
   */
  saveGroup(value: GroupRecord, version: number): Promise<Versioned<GroupRecord>> {
    return this.#save(`${root}/group`, value, version);
  }

  /** Until the takeover has finished, the services must be held and their tasks must have ended. */
  async removeGroup(name: string, version: number): Promise<void> {
    await this.#client.delete(`${root}/group`, { name, version: String(version) });
  }

  /** Brings in the changes of Docker's converted state. Returns the objects that it cannot take. */
  sync(store: StoreSnapshot): Promise<Comparison[]> {
    return this.#send(`${root}/sync`, store);
  }

  /** Compares each secret, config, network and node of Docker's converted state with Shoal's. */
  compare(store: StoreSnapshot): Promise<Comparison[]> {
    return this.#send(`${root}/compare`, store);
  }

  async #save<Value>(path: string, value: Value, version: number): Promise<Versioned<Value>> {
    const options = { query: { version: String(version) }, body: value };
    const saved = await this.#client.put<{ readonly version: number }>(path, options);
    return { value, version: saved.version };
  }

  #send(path: string, store: StoreSnapshot): Promise<Comparison[]> {
    const headers = { 'content-type': 'application/x-protobuf' };
    return this.#client.post(path, { headers, stream: [StoreSnapshot.encode(store)] });
  }
}
