/** Asks the leader for the result of each node's last comparison of its kernel with its tables. */
import { askManagers, type ManagersDeps } from '#lib/rpc/leader-client';
import { NetworkTablesService, type VerificationsResponse } from '#proto/gen/shoal';
import type { Connections } from './connections.ts';

/** The leader waits up to 10 s for the nodes. */
const verificationsDeadlineMs = 15_000;

export interface VerificationsDeps extends ManagersDeps {
  readonly connections: Connections;
  readonly addresses: () => readonly string[];
}

export function askVerifications(
  networkId: string,
  signal: AbortSignal,
  deps: VerificationsDeps,
): Promise<VerificationsResponse> {
  const { connections, addresses } = deps;
  const purpose = 'verify the networks';
  const options = { purpose, addresses, deadlineMs: verificationsDeadlineMs, signal };
  return askManagers(options, deps, (address, deadlineMs) =>
    connections
      .client(NetworkTablesService, address)
      .verifications({ networkId }, { deadlineMs, signal }),
  );
}
