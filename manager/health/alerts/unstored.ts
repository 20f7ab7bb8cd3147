/**
 * Announces problems that cannot be stored, because the managers' disks hang. The ledger is in
 * memory, so the receiver gets no end if the leader changes first.
 */
import { newId } from '#lib/ids';
import type { Random } from '#lib/random';
import { alertMutes, secretNameOf, swarmLabels } from '#model/alerts/records';
import { AlertLedger, type Problem } from '#proto/gen/swarm';
import { attempt, type CourierDeps } from './courier.ts';
import { decide, type Memory } from './decide.ts';

/** No commit announces such a problem, so the loop must look. */
const lookMs = 10_000;

export interface UnstoredDeps extends CourierDeps {
  readonly random: Random;
  readonly unstoredProblems: () => readonly Problem[];
}

export class UnstoredAlerts {
  readonly #deps: UnstoredDeps;
  #ledger = AlertLedger.create();
  #memory: Memory | undefined;

  constructor(deps: UnstoredDeps) {
    this.#deps = deps;
  }

  /** Returns when the next round is due, on the monotonic clock. */
  async round(signal: AbortSignal): Promise<number> {
    const { store, clock, random, unstoredProblems } = this.#deps;
    if (secretNameOf(swarmLabels(store.view), 'receiver') === '') return Infinity;
    const facts = {
      open: unstoredProblems(),
      mutes: alertMutes.all(store.view),
      ledger: this.#ledger,
      nowMs: clock.now(),
      monotonicMs: clock.monotonic(),
    };
    const {
      ledger = this.#ledger,
      memory,
      dueMs,
    } = decide(facts, this.#memory, () => newId(random));
    this.#memory = memory;
    const failure = ledger.pending && (await attempt(this.#deps, ledger.pending, signal));
    this.#ledger = failure ? ledger : { ...ledger, pending: undefined };
    if (failure) return clock.monotonic() + Math.max(lookMs, failure.retryAfterMs ?? 0);
    return Math.min(dueMs, clock.monotonic() + lookMs);
  }
}
