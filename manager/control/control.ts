/**
 * The control API: validates the requests of users and turns them into changes of objects. It runs
 * on the leader, and reads return the leader's committed state.
 */

import { Issuers } from '#lib/oidc/issuers';
import type { Service } from '#lib/rpc/service';
import type { CallContext } from '#lib/rpc/types';
import { refuseOutwardCall } from '#manager/model/rehearsal/calls';
import { actingAs } from '#manager/state/store/types';
import { ControlService } from '#proto/gen/swarm';
import { actorOf } from './actor.ts';
import { alertHandlers } from './alerts/handlers.ts';
import { auditHandlers } from './audit.ts';
import { backupHandlers } from './backups/handlers.ts';
import { rebuildHandlers } from './backups/rebuild.ts';
import { clusterHandlers } from './clusters.ts';
import { copyHandlers } from './copies/handlers.ts';
import { dataHandlers } from './data/handlers.ts';
import { deploymentLogHandlers } from './deployments/logs.ts';
import { deploymentHandlers } from './deployments/records.ts';
import { gitHandlers } from './git/handlers.ts';
import { logErasureHandlers } from './log-erasures.ts';
import { networkHandlers } from './networks.ts';
import { Forecasts } from './node/forecasts.ts';
import { nodeHandlers } from './node/nodes.ts';
import { oneOffHandlers } from './one-off.ts';
import { RemovedTasks } from './removed-tasks.ts';
import { routeListHandlers } from './route-list.ts';
import { historyHandlers } from './service/history.ts';
import { loginHandlers } from './service/login.ts';
import { rebalanceHandlers } from './service/rebalance.ts';
import { moveRoutes } from './service/route-move.ts';
import { serviceHandlers } from './service/services.ts';
import { signatureHandlers } from './service/signatures.ts';
import { switchoverHandlers } from './service/switchover.ts';
import { updateService } from './service/update.ts';
import { statusHandlers } from './swarm-status.ts';
import { takeoverHandlers } from './takeover/handlers.ts';
import { taskHandlers } from './tasks.ts';
import type { ControlDeps, ControlHandlers } from './types.ts';
import { markUnapplied } from './unapplied.ts';
import { unimplementedHandlers } from './unimplemented.ts';
import { usernsHandlers } from './userns.ts';
import { userLoginHandlers } from './users/logins.ts';
import { sessionHandlers } from './users/sessions.ts';
import { userHandlers } from './users/users.ts';
import { discardHandlers } from './volumes/discards.ts';
import { volumeHandlers } from './volumes/handlers.ts';

export type { ControlDeps, GroupMember, Membership } from './types.ts';

type AnyHandlers = Record<string, (request: unknown, context: CallContext) => unknown>;

/** Runs again for each write, so it must keep no state and watch nothing. */
type MakeHandlers<T = Partial<ControlHandlers>> = (deps: ControlDeps) => T;

export function createControl(deps: ControlDeps): ControlHandlers {
  const removedTasks = new RemovedTasks(deps.clock);
  deps.store.watch((commit) => removedTasks.follow(commit));
  const forecasts = new Forecasts(deps);
  const issuers = new Issuers(deps);
  const group = <T extends Partial<ControlHandlers>>(make: MakeHandlers<T>): T =>
    withActors(deps, make) as T;
  return {
    ...group(nodeHandlers),
    ...group(serviceHandlers),
    ...group(historyHandlers),
    ...group(deploymentHandlers),
    ...group(deploymentLogHandlers),
    ...group(gitHandlers),
    ...group((own) => ({ updateService: (request) => updateService(own, request) })),
    ...group((own) => ({ moveRoutes: (request) => moveRoutes(own, request) })),
    ...group(loginHandlers),
    ...group(signatureHandlers),
    ...group(rebalanceHandlers),
    ...group(switchoverHandlers),
    ...group(routeListHandlers),
    ...group((own) => statusHandlers(own, forecasts)),
    ...group(alertHandlers),
    ...group(usernsHandlers),
    ...group(networkHandlers),
    ...group((own) => taskHandlers(own, removedTasks)),
    ...group(oneOffHandlers),
    ...group(auditHandlers),
    ...group(clusterHandlers),
    ...group(logErasureHandlers),
    ...group(dataHandlers),
    ...group((own) => userHandlers(own, issuers)),
    ...group((own) => userLoginHandlers(own, issuers)),
    ...group(sessionHandlers),
    ...group(takeoverHandlers),
    ...group(volumeHandlers),
    ...group(discardHandlers),
    ...group(backupHandlers),
    ...group(rebuildHandlers),
    ...group(copyHandlers),
    ...group(unimplementedHandlers),
  };
}

/** Each write gets handlers whose store names the caller, so that no handler can forget to. */
function withActors(deps: ControlDeps, make: MakeHandlers): AnyHandlers {
  const { methods }: Service = ControlService;
  const handlers = make(deps) as AnyHandlers;
  for (const name of Object.keys(handlers)) {
    if (methods[name]?.isReadOnly === true) continue;
    handlers[name] = (request, context) =>
      markUnapplied(actingAs(deps.store, actorOf(context, deps.store.view)), (store) => {
        refuseOutwardCall(store.view, name);
        return (make({ ...deps, store }) as AnyHandlers)[name]?.(request, context);
      });
  }
  return handlers;
}
