/** The Joins service, through which a node takes back a join that has failed. Runs on the leader. */
import { ShoalError } from '#lib/errors';
import type { Handlers } from '#lib/rpc/types';
import { msOfTimestamp } from '#model/base/time';
import type { JoinsService } from '#proto/gen/shoal';
import { requireStored } from '../request.ts';
import type { ControlDeps } from '../types.ts';
import { removeNode } from './removal.ts';

/** Far longer than a join takes. Only an admin may remove an older node, which may have data. */
const withdrawalMs = 10 * 60_000;

export function joinsHandlers(deps: ControlDeps): Handlers<typeof JoinsService> {
  // The role manager removes a learner whose node is gone. A voter has to leave the group first.
  const membership: ControlDeps['membership'] = () => {
    const group = deps.membership();
    return { ...group, members: group.members.filter(({ learner }) => learner !== true) };
  };
  return {
    withdraw: async (_, { peer: { nodeId } }) => {
      const { meta } = requireStored(deps.store.view, 'node', nodeId);
      if (deps.clock.now() - msOfTimestamp(meta?.createdAt) > withdrawalMs) {
        throw new ShoalError('failed_precondition', `node ${nodeId} has joined too long ago`);
      }
      await removeNode({ ...deps, membership }, { nodeId, force: true });
      return {};
    },
  };
}
