/** Waits with a deadline, and the errors that end a wait early. */
import { messageOf } from '#lib/errors';
import { settleAll } from '#lib/signal';
import { durationText } from '#lib/text/units';
import { hasStatus } from '#services/client/api';
import type { Systems } from './systems.ts';

/** A group is unreachable while a move waits, so it looks often. */
const pollMs = 100;
/** A wait that is still on after this long is reported, and looks less often. */
const patienceMs = 3_000;
const slowPollMs = 250;
/** Outlasts the election of a leader, or a node that is away for a few seconds. */
const retryMs = 10_000;
const nsPerMs = 1e6;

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

export interface Wait {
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

/** Calls `look` until it returns undefined instead of what it is waiting for. */
export async function until(
  systems: Systems,
  { limitMs, subject }: Wait,
  look: () => Promise<string | undefined>,
): Promise<void> {
  const startMs = systems.monotonicMs();
  let said = { awaited: '', atMs: 0 };
  for (;;) {
    const awaited = await outcomeOf(look);
    if (awaited === undefined) return;
    const waitedMs = systems.monotonicMs() - startMs;
    // A group that has started in time may still prove that it keeps running.
    if (waitedMs >= limitMs + (awaited === unsteadyText ? 2 * steadyMs : 0)) {
      throw new Halt('failed', `${awaited} (waited ${durationText(limitMs * nsPerMs)})`);
    }
    const isNews = awaited !== said.awaited && awaited !== unsteadyText;
    if (isNews && waitedMs - said.atMs >= patienceMs) {
      systems.say(`${subject}: waiting: ${awaited}`);
      said = { awaited, atMs: waitedMs };
    }
    await systems.sleep(waitedMs < patienceMs ? pollMs : slowPollMs);
  }
}

/** Whether a daemon would refuse the same request again. */
export function isRefusal(error: unknown): error is Error {
  return hasStatus(error, 400, 403, 409, 501);
}

/** Repeats a call that fails, for a few seconds from its first failure. */
export async function retried<T>(systems: Systems, call: () => Promise<T>): Promise<T> {
  let endMs: number | undefined;
  for (;;) {
    try {
      return await call();
    } catch (error) {
      endMs ??= systems.monotonicMs() + retryMs;
      const isFinal = error instanceof Halt || isRefusal(error);
      if (isFinal || systems.monotonicMs() >= endMs) throw error;
    }
    await systems.sleep(slowPollMs);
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
