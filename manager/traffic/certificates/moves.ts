/** Decides which routes of a host take over from the fallback. One that has done so stays. Pure. */
import type { Change, ReadTx } from '#manager/state/store/types';
import { hostObstacle, routeObstacle } from '#manager/traffic/edge/wait-reasons';
import { hostCertificates } from '#model/edge/certificates';
import { isRouted } from '#model/edge/routes';
import { isHostWaiting, isRouteWaiting, routesOfHost } from '#model/edge/waits';
import type { HostMove } from '#proto/gen/swarm';
import type { HostPlan } from './plan.ts';

/** For a swarm with a fallback. `view` still has the host's former record. */
export function planMove(view: ReadTx, plan: HostPlan, nowMs: number): HostMove {
  const { record, needsSigning } = plan;
  const isHeldBack =
    isHostWaiting(view, record.host) && (needsSigning || hostObstacle(view, record, nowMs) !== '');
  const served = (isHeldBack ? [] : routesOfHost(view, record.host)).filter(
    (route) => !isRouteWaiting(view, route) || routeObstacle(view, route) === '',
  );
  return { paths: served.map(({ path }) => path).sort() };
}

export function mayEndWait(change: Change): boolean {
  if (change.table === 'resource') return change.object.kind === hostCertificates.kind;
  if (change.table === 'task') return isRouted(change.object);
  if (change.table === 'node')
    return change.object.status?.state !== change.previous?.status?.state;
  return change.table === 'service';
}
