/** Waits until the nodes enforce the protections of routes, and names those that do not. */

import { messageOf } from '#lib/errors';
import { withInterrupt } from '#lib/process/exit';
import { warningText } from '#lib/text/warning';
import { lagText } from '#model/edge/lag-text';
import { isProtectionLabel } from '#model/edge/lost-protections';
import { settings } from '#model/settings/table';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { RouteJson, RoutesJson } from '#services/shared/api-types/edge';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { ApiError, filtersParameter, hasStatus } from '#services/shared/client/api';
import { paces, untilClear } from '#services/shared/client/wait';
import { routeName } from '#services/shared/service-spec/route-text';
import type { DeployContext } from '../context.ts';
import { isConnectionLoss } from '../wait/lost-daemon.ts';
import type { WaitFlags } from '../wait/wait.ts';

/**
 * How long nodes that are up may confirm nothing. A node confirms all its routes at once, after its
 * proxy has checked each password of each route, which takes long on a busy machine.
 */
const stallMsMax = 60_000;
/** Most nodes confirm at once, and a long list of routes is costly. */
const pace = (waitedMs: number): number => Math.min(paces.urgent + waitedMs, paces.slow);

/** The routes after a wait for the nodes. Undefined if they could not be read. */
export type Confirmation = readonly RouteJson[] | undefined;

export function hasProtections(spec: ServiceSpecJson | null | undefined): boolean {
  return Object.keys(spec?.Labels ?? {}).some(isProtectionLabel);
}

/** `changedSecrets` have got new data. */
export function protectionsDiffer(
  before: ServiceSpecJson,
  after: ServiceSpecJson,
  changedSecrets: readonly string[] = [],
): boolean {
  if (changedSecrets.includes(after.Labels?.[settings.routeUsers.name] ?? '')) return true;
  return Object.keys({ ...before.Labels, ...after.Labels })
    .filter(isProtectionLabel)
    .some((name) => before.Labels?.[name] !== after.Labels?.[name]);
}

/** A node is listed once for each route. */
function laggingNodesOf(routes: readonly RouteJson[]): NonNullable<RouteJson['LaggingNodes']> {
  return routes.flatMap(({ LaggingNodes = [] }) => LaggingNodes);
}

/**
 * Returns the routes of the services, given by id or name, once the nodes have confirmed their
 * protections or have stopped making progress. It does not wait for nodes that are down.
 */
export async function confirmedRoutes(
  context: DeployContext,
  services: readonly string[],
  { detach, waitTimeout = Infinity }: WaitFlags,
): Promise<RouteJson[]> {
  const filters = filtersParameter(services.length === 1 ? [`service=${services[0]}`] : []);
  const wanted = new Set(services);
  const limitMs = detach === true ? 0 : waitTimeout;
  let routes: RouteJson[] = [];
  let best = { pending: Infinity, atMs: 0 };
  const look = async (): Promise<string | undefined> => {
    const { Routes } = await context.client().get<RoutesJson>('/shoal/v1/routes', { filters });
    routes = Routes.filter((it) => wanted.has(it.ServiceID) || wanted.has(it.ServiceName));
    const pending = laggingNodesOf(routes).filter(({ Down }) => !Down).length;
    if (pending < best.pending) best = { pending, atMs: context.nowMs() };
    const isOver = pending === 0 || context.nowMs() - best.atMs >= stallMsMax;
    return isOver ? undefined : 'a node has not confirmed them';
  };
  const wait = { limitMs, pace, atLimit: () => {}, atInterrupt: () => {} };
  await withInterrupt(context, (interrupted) =>
    untilClear(context, { ...wait, interrupted }, look),
  );
  return routes;
}

function lagWarning(routes: readonly RouteJson[]): string | undefined {
  const [first, ...others] = routes.filter(({ LaggingNodes }) => LaggingNodes !== undefined);
  if (first === undefined) return undefined;
  const names = [...new Set(laggingNodesOf(routes).map(({ Hostname }) => Hostname))];
  const more = others.length > 0 ? ` and ${others.length} more` : '';
  return `${routeName(first)}${more}: ${lagText(names.join(', '))}`;
}

/** The change is stored, so a lag is only a warning here. */
export async function awaitProtections(
  context: DeployContext,
  services: readonly string[],
  flags: WaitFlags,
): Promise<Confirmation> {
  if (services.length === 0 || flags.detach === true) return [];
  try {
    const routes = await confirmedRoutes(context, services, flags);
    const warning = lagWarning(routes);
    if (warning !== undefined) context.note(warningText(warning));
    return routes;
  } catch (error) {
    if (!(error instanceof ApiError || isConnectionLoss(error))) throw error;
    const warning = `cannot check whether all nodes enforce the protections: ${messageOf(error)}`;
    if (hasStatus(error, 404, 501)) return [];
    context.note(warningText(warning));
    return undefined;
  }
}

/** Keeps the routes of the existing services whose protections have changed. */
export function withChangedProtections(
  routes: Confirmation,
  before: readonly ServiceJson[],
  after: readonly { readonly id: string; readonly spec: ServiceSpecJson }[],
  changedSecrets?: readonly string[],
): Confirmation {
  const ids = after.flatMap(({ id, spec }) => {
    const former = before.find(({ ID }) => ID === id)?.Spec;
    return former && protectionsDiffer(former, spec, changedSecrets) ? id : [];
  });
  return ids.length === 0 ? [] : routes?.filter(({ ServiceID }) => ids.includes(ServiceID));
}

/**
 * Fails a command that has changed the protections of these routes, if a node lags. Call it last: a
 * failure must not stop the rest of the work, or roll the protections back.
 */
export function requireEnforced(routes: Confirmation): void {
  if (routes === undefined) {
    throw new Error(
      'the change is stored, but the nodes may not enforce it: "shoal route ls" shows if one lags',
    );
  }
  const nodes = laggingNodesOf(routes);
  if (nodes.length === 0) return;
  const remedy = nodes.some(({ Down }) => Down)
    ? 'start or reconnect their shoald'
    : 'they are up and may still catch up. Wait for that';
  throw new Error(
    `the change is stored, but not all nodes enforce it: ${remedy}, or keep ` +
      'clients away from them. "shoal route ls" shows which nodes lag',
  );
}
