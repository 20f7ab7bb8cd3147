/** Lets a manager that has stopped learn that its member was removed from the Raft group. */
import { isShoalError } from '#lib/errors';
import { removedDetail } from '#manager/state/raft/transport/admission';
import { RaftPeerService } from '#proto/gen/shoal';
import type { Connections } from '../connections.ts';

/** The question is repeated every few seconds. */
const answerMsMax = 2_000;

/** False also if none of the managers at `addresses` answers. */
export async function isRemovedMember(
  { clusterId, raftId }: { readonly clusterId: string; readonly raftId: number },
  addresses: readonly string[],
  connections: Pick<Connections, 'client'>,
  signal: AbortSignal,
): Promise<boolean> {
  const ask = async (address: string): Promise<boolean> => {
    try {
      const request = { clusterId, from: raftId, to: 0 };
      await connections
        .client(RaftPeerService, address)
        .members(request, { deadlineMs: answerMsMax, signal });
      return false;
    } catch (error) {
      if (!isShoalError(error)) throw error;
      return error.details.removed === removedDetail.removed;
    }
  };
  return (await Promise.all(addresses.map(ask))).includes(true);
}
