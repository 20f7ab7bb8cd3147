/**
 * The control API: validates the requests of users and turns them into changes of objects. It runs
 * on the leader, and reads return the leader's committed state.
 */

import type { Service } from '#lib/rpc/service';
import type { CallContext } from '#lib/rpc/types';
import { actingAs } from '#manager/store/types';
import { ControlService } from '#proto/gen/swarm';
import { actorOf } from './actor.ts';
import { auditHandlers } from './audit.ts';
import { clusterHandlers } from './clusters.ts';
import { dataHandlers } from './data/handlers.ts';
import { networkHandlers } from './network/networks.ts';
import { nodeHandlers } from './node/nodes.ts';
import { RemovedTasks } from './removed-tasks.ts';
import { historyHandlers } from './service/history.ts';
import { rebalanceHandlers } from './service/rebalance.ts';
import { serviceHandlers } from './service/services.ts';
import { updateService } from './service/update.ts';
import { taskHandlers } from './tasks.ts';
import type { ControlDeps, ControlHandlers } from './types.ts';
import { unimplementedHandlers } from './unimplemented.ts';
import { userHandlers } from './users/users.ts';

export type { ControlDeps, GroupMember, Membership } from './types.ts';

type AnyHandlers = Record<string, (request: unknown, context: CallContext) => unknown>;

/** Each write gets handlers whose store names the caller, so that no handler can forget to. */
export function createControl(deps: ControlDeps): ControlHandlers {
  const { methods }: Service = ControlService;
  const removedTasks = new RemovedTasks(deps.clock);
  deps.store.watch((commit) => removedTasks.follow(commit));
  const handlers = handlersOf(deps, removedTasks) as AnyHandlers;
  for (const name of Object.keys(handlers)) {
    if (methods[name]?.isReadOnly === true) continue;
    handlers[name] = (request, context) => {
      const store = actingAs(deps.store, actorOf(context, deps.store.view));
      return (handlersOf({ ...deps, store }, removedTasks) as AnyHandlers)[name]?.(
        request,
        context,
      );
    };
  }
  return handlers as ControlHandlers;
}

/** Runs for each write, so state and watchers belong in `createControl`. */
function handlersOf(deps: ControlDeps, removedTasks: RemovedTasks): ControlHandlers {
  return {
    ...nodeHandlers(deps),
    ...serviceHandlers(deps),
    ...historyHandlers(deps),
    updateService: (request) => updateService(deps, request),
    ...rebalanceHandlers(deps),
    ...networkHandlers(deps),
    ...taskHandlers(deps, removedTasks),
    ...auditHandlers(deps),
    ...clusterHandlers(deps),
    ...dataHandlers(deps),
    ...userHandlers(deps),
    ...unimplementedHandlers(deps),
  };
}
