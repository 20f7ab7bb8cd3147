/**
 * Passes routes from some services to another. All specs and the running tasks of the new service
 * change in one transaction, so no version of the gateway table has the routes without backends.
 */
import { ShoalError } from '#lib/errors';
import { changesPerTransactionMax } from '#manager/state/loop/leader-loop';
import type { WriteTx } from '#manager/state/store/types';
import { isReady } from '#manager/traffic/edge/readiness';
import { routePortsOf } from '#model/edge/routes';
import { runsShoald } from '#model/levels/nodes';
import { isStandby, openRelease } from '#model/release/release';
import {
  type MoveRoutesRequest,
  type MoveRoutesResponse,
  type Service,
  UpdateServiceRequest,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { requireStored } from '../request.ts';
import type { ControlDeps } from '../types.ts';
import { hasSameContainer } from './release.ts';
import { prepareUpdate } from './update.ts';

export async function moveRoutes(
  deps: ControlDeps,
  { givers, taker = UpdateServiceRequest.create(), volumeRights }: MoveRoutesRequest,
): Promise<MoveRoutesResponse> {
  const requests = [...givers, taker];
  const updates = await Promise.all(
    requests.map((request) => prepareUpdate(deps, { ...request, volumeRights })),
  );
  await deps.store.update((tx) => {
    for (const { serviceId } of requests) refuseUnsettled(requireStored(tx, 'service', serviceId));
    for (const update of updates) update(tx);
    routeTasks(tx, requireStored(tx, 'service', taker.serviceId));
  });
  return {};
}

/** The leader may still restore the spec from before the move, and with it the former routes. */
function refuseUnsettled(service: Service): void {
  const isUpdating = service.updateStatus?.state === UpdateStatusUpdateState.UPDATING;
  if (!isUpdating && openRelease(service) === undefined) return;
  throw new ShoalError(
    'failed_precondition',
    `routes cannot move while service ${service.spec?.annotations?.name} is being updated: ` +
      'wait for the end of its update or release, or roll it back',
  );
}

/** The orchestrator does the same for all tasks, but only in later transactions. */
function routeTasks(tx: WriteTx, service: Service): void {
  const { id, spec } = service;
  const tasks = tx.task
    .where('service', id)
    .filter((task) => isReady(tx, task) && !isStandby(service, task))
    .filter((task) => hasSameContainer(tx, task.spec, spec?.task))
    .filter(({ nodeId }) => runsShoald(tx.node.get(nodeId)));
  if (tasks.length === 0) {
    const name = spec?.annotations?.name;
    throw new ShoalError(
      'failed_precondition',
      `routes cannot move to service ${name}: it has no running task that could take their ` +
        `requests; see "shoal service ps ${name}"`,
    );
  }
  const routePorts = routePortsOf(spec);
  for (const task of tasks.slice(0, changesPerTransactionMax)) {
    tx.update('task', { ...task, routePorts });
  }
}
