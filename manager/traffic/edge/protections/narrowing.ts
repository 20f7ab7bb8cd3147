/** Decides whether a change of a service refuses requests that its routes have admitted. Pure. */
import { type IpBlock, ipBlockCovers, parseIpOrBlock } from '#lib/ip/ip-block';
import { isFallback } from '#model/edge/fallback';
import { isProtected } from '#model/edge/options';
import { isCovered } from '#model/edge/waits';
import { routeKey } from '#model/settings/types/route';
import type { RouteProtections, TableService } from '#proto/gen/shoal';

/** Enough to notice another password, and it keeps the stored records small. */
const digestChars = 12;

/** Undefined if the row has no protected route. */
export function protectionsOf(row: TableService): RouteProtections | undefined {
  const { routeOptions: options } = row;
  if (options === undefined || !isProtected(options)) return undefined;
  const routes = row.routes.filter((route) => !isFallback(route)).map(routeKey);
  if (routes.length === 0) return undefined;
  return {
    routes,
    isClosed: options.isClosed,
    allow: options.allow,
    denyPaths: options.denyPaths,
    users: options.users.map(({ digest }) => digest.slice(0, digestChars)),
    auth: options.authHost + options.authPath,
    authHeaders: options.authHeaders,
    limit: options.limit,
    isLimitPerMinute: options.isLimitPerMinute,
  };
}

function includesAll(list: readonly string[], items: readonly string[]): boolean {
  const known = new Set(list);
  return items.every((item) => known.has(item));
}

function coversAll(outer: readonly string[], inner: readonly string[]): boolean {
  const parse = (text: string): IpBlock | [] => parseIpOrBlock(text) ?? [];
  const blocks = outer.flatMap(parse);
  return inner.flatMap(parse).every((block) => blocks.some((one) => ipBlockCovers(one, block)));
}

/** An empty list admits everybody. */
function admitsFewer(
  before: readonly string[],
  after: readonly string[],
  covers: typeof coversAll,
): boolean {
  return after.length > 0 && (before.length === 0 || !covers(after, before));
}

function limitsMore(before: RouteProtections, after: RouteProtections): boolean {
  if (after.limit === 0) return false;
  const isComparable = before.limit > 0 && before.isLimitPerMinute === after.isLimitPerMinute;
  return !isComparable || after.limit < before.limit;
}

/** A new route counts, because a proxy without it may pass its requests to an open one. */
export function narrows(before: RouteProtections | undefined, after: RouteProtections): boolean {
  if (before === undefined || !includesAll(before.routes, after.routes)) return true;
  if (before.isClosed) return false;
  return (
    after.isClosed ||
    admitsFewer(before.allow, after.allow, coversAll) ||
    admitsFewer(before.users, after.users, includesAll) ||
    after.denyPaths.some((path) => !isCovered(path, before.denyPaths)) ||
    (after.auth !== '' && after.auth !== before.auth) ||
    // Clients can forge a header that the proxy does not know as one of the login's.
    !includesAll(before.authHeaders, after.authHeaders) ||
    limitsMore(before, after)
  );
}
