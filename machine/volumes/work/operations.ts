/**
 * Orders the calls of operations. It refuses those of an older term or a released operation, and
 * ends copies that a newer call makes obsolete, so that nothing writes behind a later step.
 */

import { RecentMap } from '#lib/collections';
import { ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { withEither } from '#lib/signal';
import type { Fences } from './fences.ts';
import type { Work } from './types.ts';

/** A late call arrives within minutes. This many cover hours of a busy node. */
const rememberedMax = 1_000;

interface Activity {
  readonly operationId: string;
  readonly key: string;
  readonly abort: AbortController;
  readonly end: Promise<void>;
}

export class Operations {
  readonly #fences: Pick<Fences, 'find'>;
  readonly #mutex = new KeyedMutex();
  /** The newest term of each operation, oldest entry first. Infinity once it is released. */
  readonly #terms = new RecentMap<string, number>(rememberedMax);
  readonly #activities = new Set<Activity>();

  constructor(fences: Pick<Fences, 'find'>) {
    this.#fences = fences;
  }

  /** Runs `step` after the earlier steps of the operation, whatever its term. */
  inTurn<T>(operationId: string, step: () => Promise<T>): Promise<T> {
    return this.#mutex.run(operationId, step);
  }

  /** Like `inTurn`, unless the call is outdated. A newer term first ends what older ones began. */
  step<T>({ operationId, term }: Work, step: () => Promise<T>): Promise<T> {
    return this.inTurn(operationId, async () => {
      const known = this.#terms.get(operationId) ?? this.#fences.find(operationId)?.term ?? 0;
      if (known === Number.POSITIVE_INFINITY) throw endedError(operationId);
      if (term < known) {
        const why = `the leader of term ${known} has taken it over from that of term ${term}`;
        throw new ShoalError('failed_precondition', `operation ${operationId}: ${why}`);
      }
      this.#terms.set(operationId, term);
      if (term > known) await this.interrupt(operationId, 'another leader has taken over');
      return step();
    });
  }

  /**
   * Runs `prepare` as a step, and then `run` beside further steps. It first ends the activity with
   * the same `key`. `run` must not wait for a step, because a step may wait for its end.
   */
  async activity<P, T>(
    work: Work,
    { key, signal }: { readonly key: string; readonly signal: AbortSignal },
    prepare: () => Promise<P>,
    run: (prepared: P, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const { operationId } = work;
    const end = Promise.withResolvers<void>();
    const activity = { operationId, key, abort: new AbortController(), end: end.promise };
    try {
      const prepared = await this.step(work, async () => {
        // A call that its leader has given up must not end the one that replaces it.
        signal.throwIfAborted();
        await this.interrupt(operationId, 'the leader has asked again', (other) => other === key);
        const result = await prepare();
        this.#activities.add(activity);
        return result;
      });
      return await withEither([signal, activity.abort.signal], (either) => run(prepared, either));
    } finally {
      this.#activities.delete(activity);
      end.resolve();
    }
  }

  /** Ends the operation's activities, and waits for them. Call this within a step. */
  async interrupt(
    operationId: string,
    why: string,
    isChosen: (key: string) => boolean = () => true,
  ): Promise<void> {
    const chosen = [...this.#activities].filter(
      (each) => each.operationId === operationId && isChosen(each.key),
    );
    const reason = new ShoalError('aborted', `operation ${operationId}: ${why}`);
    for (const { abort } of chosen) abort.abort(reason);
    await Promise.all(chosen.map(({ end }) => end));
  }

  /** Ends the activities, and refuses all further calls of the operation. Call this in its turn. */
  async close(operationId: string): Promise<void> {
    this.#terms.set(operationId, Number.POSITIVE_INFINITY);
    await this.interrupt(operationId, 'it has ended');
  }
}

function endedError(operationId: string): ShoalError {
  return new ShoalError('failed_precondition', `operation ${operationId} has ended on this node`);
}
