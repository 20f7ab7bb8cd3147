/** Questions that any node may ask the leader. */
import { askManagers, type ManagersDeps } from '#lib/rpc/leader-client';
import { NetworkTablesService, type VerificationsResponse, VolumesService } from '#proto/gen/shoal';
import type { Connections } from './connections.ts';

/** The leader waits up to 10 s for the nodes. */
const verificationsDeadlineMs = 15_000;
/** Long enough for an election. */
const volumesDeadlineMs = 5_000;

export class LeaderQueries {
  readonly #connections: Connections;
  readonly #addresses: () => readonly string[];
  readonly #deps: ManagersDeps;

  constructor(connections: Connections, addresses: () => readonly string[], deps: ManagersDeps) {
    this.#connections = connections;
    this.#addresses = addresses;
    this.#deps = deps;
  }

  /** The result of each node's last comparison of its kernel with its network tables. */
  verifications(networkId: string, signal: AbortSignal): Promise<VerificationsResponse> {
    const options = { purpose: 'verify the networks', deadlineMs: verificationsDeadlineMs, signal };
    return askManagers(
      { ...options, addresses: this.#addresses },
      this.#deps,
      (address, deadlineMs) =>
        this.#connections
          .client(NetworkTablesService, address)
          .verifications({ networkId }, { deadlineMs, signal }),
    );
  }

  /** Those of this node's volumes that replicas need. */
  async neededVolumes(names: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
    const purpose = 'ask which volumes the services need';
    const options = { purpose, addresses: this.#addresses, deadlineMs: volumesDeadlineMs, signal };
    const needed = await askManagers(options, this.#deps, (address, deadlineMs) =>
      this.#connections
        .client(VolumesService, address)
        .findNeeded({ names }, { deadlineMs, signal }),
    );
    return needed.names;
  }
}
