/**
 * Decides whether a request that must run once may share a connection. It may while its route is busy,
 * until a task of its service has dropped such a request. The worker itself notes that in a map, so
 * the next request already has its own connection.
 */

export const unsharedMap = 'unshared.map';
export const showUnshared = `show map ${unsharedMap}`;

/** Follows the name of a `young` slot in `options.map`. The value is the id of its service. */
export const ownerMark = ':owner';

/** For a `young` slot. An upgrade gains nothing, because it keeps its connection. */
export function shareWhileBusy(quietPerSecondMax: number): string[] {
  const isBusy = `{ be_sess_rate gt ${quietPerSecondMax} }`;
  return [
    `set-var(txn.sharer) be_name,concat(${ownerMark}),map(options.map) if ${isBusy} !{ req.fhdr(upgrade) -m found }`,
    `set-var(txn.random) int(0) if { var(txn.sharer) -m found } !{ var(txn.sharer),map(${unsharedMap}) -m found }`,
  ].map((rule) => `http-request ${rule}`);
}

/** For a frontend. Tells a task's own 502 from that of the proxy. */
export const noteRelayed = 'http-response unset-var(txn.sharer) if { status 502 }';

/** For the filter, which calls it when a task has given no answer. */
export const unshareSource: string = `local function unshare(txn)
  local service = txn:get_var("txn.sharer")
  if service then core.set_map("${unsharedMap}", service, "true") end
end`;

/** The map for a new worker. `shown` is the current one's answer to `showUnshared`. */
export function inheritedMap(shown: string, serviceIds: ReadonlySet<string>): string {
  const ids = shown.split('\n').map((line) => line.split(' ')[1] ?? '');
  return ids.flatMap((id) => (serviceIds.has(id) ? `${id} true\n` : [])).join('');
}
