/**
 * The control API: validates the requests of users and turns them into changes of objects. It runs
 * on the leader, and reads return the leader's committed state.
 */

import { clusterHandlers } from './clusters.ts';
import { dataHandlers } from './data/handlers.ts';
import { networkHandlers } from './network/networks.ts';
import { nodeHandlers } from './node/nodes.ts';
import { serviceHandlers } from './service/services.ts';
import { updateService } from './service/update.ts';
import { taskHandlers } from './tasks.ts';
import type { ControlDeps, ControlHandlers } from './types.ts';
import { unimplementedHandlers } from './unimplemented.ts';

export type { ControlDeps, GroupMember, Membership } from './types.ts';

export function createControl(deps: ControlDeps): ControlHandlers {
  return {
    ...nodeHandlers(deps),
    ...serviceHandlers(deps),
    updateService: (request) => updateService(deps, request),
    ...networkHandlers(deps),
    ...taskHandlers(deps),
    ...clusterHandlers(deps),
    ...dataHandlers(deps),
    ...unimplementedHandlers(deps),
  };
}
