/** Waits with a deadline, and the errors that end a wait early. */

import { messageOf } from '#lib/errors';
import { settleAll } from '#lib/signal';
import { durationText } from '#lib/text/units';
import { nsPerMs } from '#lib/time-units';
import { hasStatus } from '#services/shared/client/api';
import { NotYet, paces, retrying, type Time, until, type Wait } from '#services/shared/client/wait';
import type { Systems } from './systems.ts';

/**
 * A group is unreachable while a move waits, so it looks often. A wait that is still on after this
 * long is reported, and looks less often.
 */
const patienceMs = 3_000;
/** Outlasts the election of a leader, or a node that is away for a few seconds. */
const retryMs = 10_000;

/** A program that misses its configuration or its database usually ends within this time. */
export const steadyMs = 3_000;
/** Every move waits for this at its end, so it is not reported as progress. */
export const unsteadyText = 'the containers have not run for long enough';

/** Ends a wait, because waiting longer cannot help. Other errors count as temporary. */
export class Halt extends Error {
  /**
   * `changed`: Docker's spec is no longer the one that was saved. `superseded`: another command has
   * written the group's record, and this one must change nothing more.
   */
  readonly kind: 'failed' | 'changed' | 'interrupted' | 'superseded';

  constructor(kind: Halt['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}

export function interruption(): Halt {
  return new Halt('interrupted', 'the move was interrupted');
}

export function isHalt(error: unknown, kind: Halt['kind']): boolean {
  return error instanceof Halt && error.kind === kind;
}

export interface Goal {
  readonly limitMs: number;
  /** Begins each line of progress. */
  readonly subject: string;
}

async function outcomeOf(look: () => Promise<string | undefined>): Promise<string | undefined> {
  try {
    return await look();
  } catch (error) {
    if (error instanceof Halt) throw error;
    return messageOf(error);
  }
}

function timeOf({ monotonicMs, sleep }: Systems): Time {
  return { nowMs: monotonicMs, sleep };
}

/** Calls `look` until it returns undefined instead of what it is waiting for. */
export function awaitGroup(
  systems: Systems,
  { limitMs, subject }: Goal,
  look: () => Promise<string | undefined>,
): Promise<void> {
  let said = { awaited: '', atMs: 0 };
  const wait: Wait<void> = {
    limitMs,
    pace: (waitedMs) => (waitedMs < patienceMs ? paces.urgent : paces.quick),
    onWait: (awaited, waitedMs) => {
      const isNews = awaited !== said.awaited && awaited !== unsteadyText;
      if (!isNews || waitedMs - said.atMs < patienceMs) return;
      systems.say(`${subject}: waiting: ${awaited}`);
      said = { awaited, atMs: waitedMs };
    },
    atLimit: (awaited) => {
      throw new Halt('failed', `${awaited} (waited ${durationText(limitMs * nsPerMs)})`);
    },
  };
  return until<void>(timeOf(systems), wait, async () => {
    const awaited = await outcomeOf(look);
    if (awaited === undefined) return undefined;
    // A group that has started in time may still prove that it keeps running.
    return new NotYet(awaited, awaited === unsteadyText ? 2 * steadyMs : 0);
  });
}

/** Whether a daemon would refuse the same request again. */
export function isRefusal(error: unknown): error is Error {
  return hasStatus(error, 400, 403, 409, 501);
}

/** Repeats a call that fails, for a few seconds from its first failure. */
export async function retried<T>(systems: Systems, call: () => Promise<T>): Promise<T> {
  const isTemporary = (error: unknown): boolean => !(error instanceof Halt || isRefusal(error));
  try {
    return await call();
  } catch (error) {
    if (!isTemporary(error)) throw error;
    const retry = { limitMs: retryMs, pace: 'quick', pausesFirst: true, isTemporary } as const;
    return retrying(timeOf(systems), retry, call);
  }
}

/** Works on all items at once. Waits for all, so that no call outlives the phase that made it. */
export function forEach<Item, Result>(
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  return settleAll<Result[]>(items.map(work));
}

/** An error that lists its reasons, one on each line. */
export function refusal(what: string, reasons: readonly string[]): Halt {
  const [only, ...more] = reasons;
  const why = more.length === 0 ? ` ${only}` : reasons.map((one) => `\n  ${one}`).join('');
  return new Halt('failed', `${what}:${why}`);
}
