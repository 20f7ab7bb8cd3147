/**
 * Makes requests wait while their route is held. `node.map` has an entry for each slot of such a route,
 * with the time at which the hold ends, so HAProxy ends it without `shoald`. HAProxy's own queue cannot
 * serve: it refuses a request at once if the backend has no server.
 */
import { answer } from './answer.ts';
import type { Layout } from './layout.ts';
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

-- HAProxy ends this function if the client leaves. The request is refused then.
core.register_action("hold", { "http-req" }, function(txn)
  local hold, slot = txn:get_var("txn.hold"), txn:get_var("txn.target"):match("^[^:]*")
  if isInForce(txn, hold) then
    if txn.f:sc2_conn_cur() > ${waitingMax} then return end
    while entries:lookup(slot) do
      -- An old worker never learns that the hold has ended.
      if not isInForce(txn, hold) or txn.f:stopping() == 1 then return end
      core.msleep(${pollMs} + txn.f:sc2_conn_cur() // ${waitingPerPollMs})
    end
  end
  txn:set_var("txn.released", true)
end)
`;

const lookUp = 'var(txn.target),field(1,:),map(node.map)';

/** The condition that the route has a hold, which may have expired. */
export const isHeld = `{ ${lookUp} -m found }`;

/**
 * The condition that a request must enter the proxy again by HTTP/2 before it waits. HAProxy 3.0 reads
 * nothing from an HTTP/1 client until it connects to a server, so it would not notice that one has left.
 */
export const needsSecondHop = `${isHeld} { fc_http_major 1 } !{ req.fhdr(upgrade) -m found }`;

export function holdRules(): string[] {
  const hasHold = '{ var(txn.hold) -m found }';
  const refusal = answer(503, 'The service is restarting. Try again in a moment.');
  return [
    `set-var(txn.hold) ${lookUp}`,
    `track-sc2 var(txn.hold) table ${holdsTable} if ${hasHold}`,
    `lua.hold if ${hasHold}`,
    `${refusal} ${retryAfter} if ${hasHold} !{ var(txn.released) -m found }`,
  ];
}

/** Gives each hold its deadline when the node first sees it. */
export class HoldDeadlines {
  /** Wall-clock times by `WAIT:SERVICE:TASK`. */
  #untilMs = new Map<string, number>();

  /** Takes over the deadlines that an earlier daemon has set. */
  adopt({ maps }: Layout): void {
    for (const [key, entry] of maps['node.map']) {
      const [untilMs, ...hold] = entry.split(':');
      if (slotOf(key) !== undefined) this.#untilMs.set(hold.join(':'), Number(untilMs));
    }
  }

  /** Returns the entries for `node.map` by service id, and forgets all other holds. */
  follow(routes: readonly EdgeRoute[], nowMs: number): ReadonlyMap<string, string> {
    const [before, entries] = [this.#untilMs, new Map<string, string>()];
    this.#untilMs = new Map();
    for (const { owner, hold } of routes) {
      if (hold === undefined) continue;
      const key = [hold.waitMs, owner, hold.taskId].join(':');
      const untilMs = before.get(key) ?? Math.round(nowMs) + hold.waitMs;
      this.#untilMs.set(key, untilMs);
      entries.set(owner, `${untilMs}:${key}`);
    }
    return entries;
  }

  /** Whether requests may be waiting. */
  isAnyInForce(nowMs: number): boolean {
    return [...this.#untilMs.values()].some((untilMs) => untilMs > nowMs);
  }
}
