/**
 * Makes requests wait while their route is held. `node.map` has an entry for each slot of such a route,
 * with the time at which the hold ends, so HAProxy ends it without `shoald`. HAProxy's own queue cannot
 * serve: it refuses a request at once if the backend has no server.
 */
import { abandonedWait } from '#model/edge/access-line';
import { answer } from './answer.ts';
import type { Layout } from './layout.ts';
import {
  bufferedBytesMax,
  hasOverflowed,
  hopsTable,
  mayBeAbandoned,
  spooledMark,
} from './second-hop.ts';
import { slotOf } from './slots.ts';
import type { EdgeRoute } from './types.ts';

export const holdFile = 'hold.lua';
/** Counts the waiting requests of each hold. */
export const holdsTable = 'holds';
export const holdsStore = 'stick-table type string len 160 size 10k expire 10s store conn_cur';

/** How many requests of one service may wait on a node. Each takes a few buffers at most. */
export const waitingMax = 1_000;
/** The header of status 503 for a service that has no ready task. */
export const retryAfter = 'hdr retry-after 5';
/**
 * Lua has no way to wake a request, so each one polls. The period grows with their number, so that
 * they look at most 5,000 times a second together.
 */
const pollMs = 5;
const waitingPerPollMs = 5;
/** A hold is over if the clock reads more than this before its start, because it was set back. */
const clockSlackMs = 1_000;

/** An entry is `UNTIL:WAIT:SERVICE:TASK`, with times in milliseconds. */
export const holdSource: string = `local entries = Map.new("node.map", Map._str)

local function isInForce(txn, hold)
  local untilMs, waitMs = hold:match("^(%d+):(%d+)")
  local leftMs = untilMs - txn.f:date(0, "ms")
  return leftMs > 0 and leftMs <= waitMs + ${clockSlackMs}
end

-- A setting of HAProxy 3.1 and newer decides whether Lua gets booleans as numbers.
local function isStopping(txn)
  local stopping = txn.f:stopping()
  return stopping == true or stopping == 1
end

-- Returns nothing while the client is there, and the first hop would notice that it leaves.
local function lossOfClient(txn)
  local key = txn.f:fc_pp_unique_id() or ""
  if key ~= "" and txn.c:table_conn_cur(key, "${hopsTable}") == 0 then return "${abandonedWait}" end
  if key:find("${spooledMark}", 1, true) then
    return txn.c:table_gpc0(key, "${hopsTable}") > 0 and "refused" or nil
  end
  return txn.f:req_body_len() > ${bufferedBytesMax} and "refused" or nil
end

-- own-requests.ts has the names of a connection.
local function isOwn(hold, names)
  local prefix = hold:match("^%d+:%d+:(.*)") .. ":"
  for name in names:gmatch("[^,]+") do
    if entries:lookup(prefix .. name) then return true end
  end
  return false
end

local function wait(txn)
  local hold, slot = txn:get_var("txn.hold"), txn:get_var("txn.target"):match("^[^:]*")
  local names = txn:get_var("txn.connection") or ""
  if not isInForce(txn, hold) or isOwn(hold, names) then return "released" end
  if txn.f:sc2_conn_cur() > ${waitingMax} then return "refused" end
  while entries:lookup(slot) and not isOwn(hold, names) do
    -- An old worker never learns that the hold has ended.
    if isStopping(txn) then return "refused" end
    if not isInForce(txn, hold) then return txn.c:nbsrv(slot) > 0 and "released" or "refused" end
    core.msleep(${pollMs} + txn.f:sc2_conn_cur() // ${waitingPerPollMs})
    local loss = lossOfClient(txn)
    if loss then return loss end
  end
  return "released"
end

core.register_action("hold", { "http-req" }, function(txn)
  -- HAProxy ends this function if the client leaves, and the first value stays.
  txn:set_var("txn.wait", "${abandonedWait}")
  txn:set_var("txn.wait", wait(txn))
end)
`;

/** The entry of the route's hold, if it has one. */
export const holdEntry = 'var(txn.target),field(1,:),map(node.map)';

/** The condition that the route has a hold, which may have expired. */
export const isHeld = `{ ${holdEntry} -m found }`;

export function holdRules(): string[] {
  const hasHold = '{ var(txn.hold) -m found }';
  const refusal = answer(503, 'The service is restarting. Try again in a moment.');
  return [
    `set-var(txn.hold) ${holdEntry}`,
    `track-sc2 var(txn.hold) table ${holdsTable} if ${hasHold}`,
    `lua.hold if ${hasHold}`,
    `${refusal} ${retryAfter} if ${hasHold} !{ var(txn.wait) -m str released }`,
    // The request may also have waited for its login service, or for a stalled daemon.
    `${refusal} ${retryAfter} if ${mayBeAbandoned} || ${hasOverflowed}`,
  ];
}

/** Counts the time of each hold from when the node first sees it. */
export class HoldDeadlines {
  /** By `SERVICE:TASK`. The times are on the wall clock. */
  #spans = new Map<string, { readonly sinceMs: number; readonly untilMs: number }>();

  /** Takes over the deadlines that an earlier daemon has set. */
  adopt({ maps }: Layout): void {
    for (const [key, entry] of maps['node.map']) {
      if (slotOf(key) === undefined) continue;
      const [until, wait, ...hold] = entry.split(':');
      const untilMs = Number(until);
      this.#spans.set(hold.join(':'), { sinceMs: untilMs - Number(wait), untilMs });
    }
  }

  /** Returns the entries for `node.map` by service id, and forgets all other holds. */
  follow(routes: readonly EdgeRoute[], nowMs: number): ReadonlyMap<string, string> {
    const [before, entries] = [this.#spans, new Map<string, string>()];
    this.#spans = new Map();
    for (const { owner, hold } of routes) {
      if (hold === undefined) continue;
      const key = `${owner}:${hold.taskId}`;
      const sinceMs = before.get(key)?.sinceMs ?? Math.round(nowMs);
      const untilMs = sinceMs + hold.waitMs;
      this.#spans.set(key, { sinceMs, untilMs });
      entries.set(owner, `${untilMs}:${hold.waitMs}:${key}`);
    }
    return entries;
  }

  /** Whether requests may be waiting. */
  isAnyInForce(nowMs: number): boolean {
    return [...this.#spans.values()].some(({ untilMs }) => untilMs > nowMs);
  }
}
