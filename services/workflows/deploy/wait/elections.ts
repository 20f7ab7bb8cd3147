/** Carries a deployment through a change of the leader, without making any change twice. */

import { Exit, interruptedCode, withInterrupt } from '#lib/process/exit';
import { visible } from '#lib/text/visible';
import { isRefusedAs } from '#model/reasons/refusals';
import {
  type Answer,
  Api,
  ApiError,
  type CallOptions,
  hasStatus,
} from '#services/shared/client/api';
import { NotYet, until } from '#services/shared/client/wait';
import type { DeployContext } from '../context.ts';

/** Overloaded managers may need several elections. After this time, the majority is gone. */
const leaderlessMsMax = 60_000;
/** Each attempt takes another lost leader. */
const attemptsMax = 5;

/** Whether the leader was lost during a write, which it may or may not have stored. */
function isInDoubt(error: unknown): boolean {
  if (isRefusedAs(error, 'leader-lost')) return hasStatus(error, 500);
  return error instanceof Error && isInDoubt(error.cause);
}

/** Repeats reads, and the writes that had no effect, until the swarm has a leader again. */
class PatientClient extends Api {
  readonly #context: DeployContext;
  readonly #limitMs: number;
  #isInterrupted = false;
  /** All calls share one wait, so that the clean-up after a failure does not wait again. */
  #leaderlessSinceMs: number | undefined;

  constructor(context: DeployContext, limitMs: number) {
    super();
    this.#context = context;
    this.#limitMs = limitMs;
  }

  override async open(method: string, target: string, options?: CallOptions): Promise<Answer> {
    const context = this.#context;
    const first = await this.#try(method, target, options);
    if (!(first instanceof NotYet)) return first;
    const atInterrupt = (): never => {
      this.#isInterrupted = true;
      throw new Exit(interruptedCode);
    };
    // `#try` has the limit, which all calls share.
    const wait = { limitMs: Infinity, pace: 'steady', pausesFirst: true, atInterrupt } as const;
    return withInterrupt(context, (interrupted) =>
      until(context, { ...wait, interrupted }, () => this.#try(method, target, options)),
    );
  }

  async #try(method: string, target: string, options?: CallOptions): Promise<Answer | NotYet> {
    const context = this.#context;
    try {
      const answer = await context.client().open(method, target, options);
      this.#leaderlessSinceMs = undefined;
      return answer;
    } catch (error) {
      if (!(error instanceof ApiError && isRefusedAs(error, 'leader-lost'))) throw error;
      if (method !== 'GET' && isInDoubt(error)) throw error;
      if (this.#isInterrupted) throw new Exit(interruptedCode);
      if (this.#leaderlessSinceMs === undefined) {
        this.#leaderlessSinceMs = context.nowMs();
        context.note(`Waiting for a leader: ${visible(error.message)}\n`);
      }
      if (context.nowMs() - this.#leaderlessSinceMs < this.#limitMs)
        return new NotYet(error.message);
      // This error has no reason, so that no caller repeats the call.
      throw new ApiError(error.status, error.message);
    }
  }
}

/** Returns a context whose calls wait for a leader. Do not pass the context of a dry run. */
export function patient(
  context: DeployContext,
  { waitTimeout = Infinity }: { readonly waitTimeout?: number },
): DeployContext {
  const client = new PatientClient(context, Math.min(waitTimeout, leaderlessMsMax));
  return { ...context, client: () => client };
}

/**
 * Makes a change once. If the leader is lost meanwhile, `findResult` asks the next leader, which
 * knows the outcome for good, and returns undefined if the change was not stored. A `write` that
 * skips what is already stored needs no `findResult`.
 */
export async function writeOnce<T>(
  write: () => Promise<T>,
  findResult?: () => Promise<T | undefined>,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await write();
    } catch (error) {
      if (attempt === attemptsMax || !isInDoubt(error)) throw error;
      const result = await findResult?.().catch((cause: unknown) => {
        // Only the first error says that the change may have been made.
        throw cause instanceof ApiError ? error : cause;
      });
      if (result !== undefined) return result;
    }
  }
}
