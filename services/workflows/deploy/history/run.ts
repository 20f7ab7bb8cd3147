/** Keeps the record of one deployment: takes the stack's lease, renews it, and stores the result. */

import { messageOf } from '#lib/errors';
import { Exit } from '#lib/process/exit';
import { visible } from '#lib/text/visible';
import { warningText } from '#lib/text/warning';
import { isRefusedAs } from '#model/reasons/refusals';
import { deploymentLimits, leaseMs, type VersionName } from '#model/updates/deployment';
import type { DeploymentJson } from '#services/shared/api-types/deployments';
import { type Answer, Api, type CallOptions, path } from '#services/shared/client/api';
import { untilClear, type Wait } from '#services/shared/client/wait';
import {
  type DeploymentMark,
  markHeader,
  markText,
} from '#services/shared/service-spec/deployment-mark';
import type { DeployContext } from '../context.ts';
import { writeOnce } from '../wait/elections.ts';
import type { WaitFlags } from '../wait/wait.ts';
import { nextNumber } from './deployments.ts';
import { type Past, readRecords } from './past.ts';

/** Several reports in a row may fail, as they do during an election. */
const renewalMs = leaseMs / 5;
/** A change needs a fresher lease than a read, because a rollback may have taken over. */
export const changeRenewalMs = 500;

/** Waits until no deployment of the stack runs. */
export async function awaitTurn(
  context: DeployContext,
  stack: string,
  { waitTimeout = Infinity }: WaitFlags,
): Promise<void> {
  let named = '';
  const wait: Wait<void> = {
    limitMs: waitTimeout,
    pace: 'steady',
    onWait: (other) => {
      const advice = `If it hangs, "shoal stack rollback ${stack}" ends it`;
      if (named !== other) context.note(`Waiting for the end of ${other}. ${advice}.\n`);
      named = other;
    },
    atLimit: (other) => {
      throw new Error(`nothing was changed: ${other}, still runs`);
    },
  };
  await untilClear(context, wait, async () => {
    const last = (await readRecords(context.client(), stack))?.Deployments.at(-1);
    if (last?.State !== 'running') return undefined;
    return `deployment ${last.Number} of stack ${stack}, by ${visible(last.Actor)}`;
  });
}

export interface Intent extends VersionName, Omit<DeploymentMark, 'number'> {
  readonly stack: string;
  readonly changes: readonly string[];
  /** The names of the variables that the files use, and that have a value. */
  readonly variables?: readonly string[];
}

export function errorText(error: unknown): string {
  const errors: readonly unknown[] = error instanceof AggregateError ? error.errors : [error];
  return errors.map(messageOf).join('; ').replace(/\s+/g, ' ');
}

/**
 * A client whose changes belong to the deployment. Its calls renew the lease, so a command that hangs
 * loses it just as one that was killed.
 */
export class Run extends Api {
  readonly number: number;
  readonly #context: DeployContext;
  readonly #intent: Intent;
  readonly #hasRecord: boolean;
  /** Without a history the number is a guess, and would join unrelated revisions. */
  readonly #hasNumber: boolean;
  #reportedAtMs: number;

  private constructor(context: DeployContext, past: Past, intent: Intent) {
    super();
    this.number = nextNumber(past.deployments);
    this.#context = context;
    this.#intent = intent;
    this.#hasRecord = past.records !== undefined;
    this.#hasNumber = past.services.length === 0 || past.deployments.length > 0;
    this.#reportedAtMs = context.nowMs();
  }

  /** Is refused as `out-of-sequence` if another deployment has begun since `past` was read. */
  static async begin(context: DeployContext, past: Past, intent: Intent): Promise<Run> {
    const run = new Run(context, past, intent);
    if (!run.#hasRecord) return run;
    const client = context.client();
    const ID = await context.journal?.open(client, intent);
    const body = {
      ID,
      Number: run.number,
      Restored: intent.restored,
      Commit: intent.commit,
      Message: intent.message,
      Changes: intent.changes.slice(0, deploymentLimits.changes),
    };
    const target = path`/shoal/v1/stacks/${intent.stack}/deployments`;
    // Without an id, a stored record may be that of another client, so a second attempt is refused then.
    const findOwn = async (): Promise<unknown> =>
      (await readRecords(client, intent.stack))?.Deployments.find(
        (one) => ID !== undefined && one.ID === ID && one.Number === run.number,
      );
    const variables = `${intent.variables ?? ''},`.slice(0, deploymentLimits.variableChars);
    const query = { variables: variables.slice(0, variables.lastIndexOf(',')) || undefined };
    await writeOnce(() => client.post<unknown>(target, { body, query }), findOwn);
    context.journal?.handOver();
    return run;
  }

  override async open(method: string, target: string, options?: CallOptions): Promise<Answer> {
    const ageMs = Math.abs(this.#context.nowMs() - this.#reportedAtMs);
    if (ageMs >= (method === 'GET' ? renewalMs : changeRenewalMs)) await this.report('running');
    const mark = markText({ ...this.#intent, number: this.number });
    const headers = { ...options?.headers, ...(this.#hasNumber && { [markHeader]: mark }) };
    return this.#context.client().open(method, target, { ...options, headers });
  }

  /** Fails only if it is cancelled, or another has taken over: services matter more than their record. */
  async report(State: DeploymentJson['State'], error?: unknown): Promise<void> {
    if (!this.#hasRecord) return;
    const { journal } = this.#context;
    const text = error === undefined ? '' : errorText(error);
    const body = { State, Error: journal?.masked(text) ?? text };
    if (State !== 'running') await journal?.flush();
    const target = path`/shoal/v1/stacks/${this.#intent.stack}/deployments/${String(this.number)}`;
    const client = this.#context.client();
    const findResult = async (): Promise<DeploymentJson | undefined> => {
      const { Deployments = [] } = (await readRecords(client, this.#intent.stack)) ?? {};
      return Deployments.find((one) => one.Number === this.number && one.State === State);
    };
    try {
      const send = (): Promise<unknown> => client.post(target, { body });
      await writeOnce(send, State === 'running' ? undefined : findResult);
    } catch (cause) {
      const isEnded = isRefusedAs(cause, 'out-of-sequence') || isRefusedAs(cause, 'cancelled');
      if (cause instanceof Exit || isEnded) throw cause;
      if (State === 'succeeded' || State === 'detached') {
        this.#context.note(
          warningText(
            `the history may list deployment ${this.number} as interrupted, because its result was not stored: ${errorText(cause)}`,
          ),
        );
      }
    }
    this.#reportedAtMs = this.#context.nowMs();
  }

  /** Runs `work` with this client, and stores how it has ended. */
  async carryOut<T>(
    { detach }: WaitFlags,
    work: (context: DeployContext) => Promise<T>,
  ): Promise<T> {
    this.#context.onBegin?.(this.number);
    try {
      const result = await work({ ...this.#context, client: () => this });
      await this.report(detach === true ? 'detached' : 'succeeded');
      return result;
    } catch (error) {
      const ended =
        error instanceof Exit ? this.report('interrupted') : this.report('failed', error);
      // A rollback has ended the record already.
      await ended.catch(() => undefined);
      throw error;
    }
  }
}
