/** Waits for moves, backups and restores of volumes, and then for the tasks that use them. */

import { messageOf } from '#lib/errors';
import { withInterrupt } from '#lib/process/exit';
import { warningText } from '#lib/text/warning';
import type { OperationJson, ReplicaJson } from '#services/shared/api-types/volume-operations';
import { ApiError, hasStatus, path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { NotYet, type Retry, retrying, until } from '#services/shared/client/wait';
import type { WorkflowContext } from '#services/workflows/context/context';
import { stalledMsMax } from '#services/workflows/deploy/wait/wait';
import { failureText, isEnded, type Step, StepDisplay, stepOf, successText } from './text.ts';

/** Enough for an election, and for a restart of the daemon that this client talks to. */
const outageMsMax = 120_000;
/** A program that cannot use its data mostly exits at once. */
const runningMsMin = 2_000;

export const operationsPath = '/shoal/v1/volume-operations';

export interface FollowFlags {
  readonly detach?: boolean;
  readonly quiet?: boolean;
}

export interface MovePlaces {
  readonly to?: string;
  readonly from?: string;
}

function isOutage(error: unknown): boolean {
  return !(error instanceof ApiError) || hasStatus(error, 500, 502, 503, 504);
}

export class Follower {
  readonly display: StepDisplay;
  readonly #context: WorkflowContext;
  readonly #interrupted: AbortSignal;
  readonly #killed = new Set<string>();

  constructor(context: WorkflowContext, flags: FollowFlags, interrupted: AbortSignal) {
    this.display = new StepDisplay(context, flags.quiet === true);
    this.#context = context;
    this.#interrupted = interrupted;
  }

  /**
   * Repeats `look` until it has a result, and throws at Ctrl-C. It needs no limit where the
   * managers end the work in any case.
   */
  until<T>(look: () => Promise<T | NotYet>, limitMs = Infinity): Promise<T> {
    return until(this.#context, { limitMs, pace: 'quick', interrupted: this.#interrupted }, look);
  }

  /** Shows the steps, and returns the answer with which a look goes on waiting. */
  waitingFor(steps: readonly Step[], reason = steps.map(({ text }) => text).join('; ')): NotYet {
    this.display.show(steps);
    return new NotYet(reason);
  }

  /** The operations outlive a leader, so this tries again while there is none. */
  read<T>(route: string, query?: Parameters<Client['get']>[1]): Promise<T> {
    const unknown = 'the outcome is not known, "shoal volume operations --all" shows it later';
    const retry: Retry = {
      limitMs: outageMsMax,
      pace: 'quick',
      interrupted: this.#interrupted,
      isTemporary: isOutage,
      onWait: () =>
        this.display.show([{ key: 'outage', text: 'waiting for the managers to answer' }]),
      lastError: (cause) => new Error(`${unknown}: ${messageOf(cause)}`, { cause }),
    };
    return retrying(this.#context, retry, () => this.#context.client().get<T>(route, query));
  }

  print(line: string): void {
    this.display.leave();
    this.#context.print(`${line}\n`);
  }

  /** Warns once for each replica that its task had to be killed. */
  warnOfKill(replica: string, error: string): void {
    if (this.#killed.has(replica)) return;
    this.#killed.add(replica);
    this.#warn(`task ${replica}: ${error}`);
  }

  #warn(text: string): void {
    this.display.leave();
    this.#context.note(warningText(text));
  }

  /** Returns the operations as they have ended, and prints each success. */
  async awaitEnds(begun: readonly OperationJson[]): Promise<readonly OperationJson[]> {
    const ended: OperationJson[] = [];
    let open: readonly OperationJson[] | undefined;
    return this.until(async () => {
      const seen = open === undefined ? [...begun] : [];
      for (const { ID } of open ?? []) seen.push(await this.read(operationPath(ID)));
      for (const operation of seen.filter(isEnded)) {
        if (operation.Phase === 'succeeded') this.print(successText(operation));
        for (const note of operation.Notes ?? []) this.#warn(note);
        ended.push(operation);
      }
      open = seen.filter((operation) => !isEnded(operation));
      return open.length === 0 ? ended : this.waitingFor(open.map(stepOf));
    });
  }

  /** Waits until the tasks run that the operations have stopped. Returns an error for each other. */
  async awaitTasks(operations: readonly OperationJson[]): Promise<readonly Error[]> {
    const stopping = operations.filter(
      ({ Kind, Phase, Quiesce }) =>
        Phase === 'succeeded' && (Kind !== 'backup' || Quiesce === 'stop'),
    );
    const subject = (name: string): string => `the data is in place, but task ${name}`;
    return this.awaitReplicas(subject, async () => {
      const replicas: ReplicaJson[] = [];
      for (const { ID } of stopping) {
        replicas.push(...(await this.read<ReplicaJson[]>(`${operationPath(ID)}/replicas`)));
      }
      for (const { Name, StopError } of replicas) if (StopError) this.warnOfKill(Name, StopError);
      return replicas;
    });
  }

  /** Waits until the replicas run. Returns an error about `subject` for each that will not. */
  async awaitReplicas(
    subject: (name: string) => string,
    read: () => Promise<readonly ReplicaJson[]>,
  ): Promise<readonly Error[]> {
    const watch = new ReplicaWatch();
    return this.until(async () => {
      const { awaited, hopeless } = watch.judge(await read(), this.#context.nowMs());
      if (awaited.length === 0) return hopeless.map((one) => notRunning(subject(one.Name), one));
      return this.waitingFor(awaited.map(replicaStep));
    });
  }
}

export function operationPath(id: string): string {
  return `${operationsPath}${path`/${id}`}`;
}

export function beginMove(
  context: WorkflowContext,
  name: string,
  { to, from }: MovePlaces,
): Promise<OperationJson> {
  const body = { From: from, To: to };
  return context.client().post<OperationJson>(path`/shoal/v1/volumes/${name}/move`, { body });
}

function replicaStep({ Name, State, Problem }: ReplicaJson): Step {
  return { key: Name, text: `task ${Name}: ${State}${Problem ? ` (${Problem})` : ''}` };
}

function notRunning(subject: string, { Name, State, Problem = State }: ReplicaJson): Error {
  const advice = `"shoal service explain ${Name.replace(/\.[^.]*$/, '')}" says more`;
  return new Error(`${subject} does not run: ${Problem}; ${advice}`);
}

/** A task that pulls its image or waits for its health check has no problem, and no time limit. */
class ReplicaWatch {
  /** By task id. */
  readonly #runningSinceMs = new Map<string, number>();
  /** By replica, because a task that fails is replaced. */
  readonly #problemSinceMs = new Map<string, number>();

  judge(
    replicas: readonly ReplicaJson[],
    nowMs: number,
  ): Record<'awaited' | 'hopeless', ReplicaJson[]> {
    const ageMs = (since: Map<string, number>, key: string): number => {
      if (!since.has(key)) since.set(key, nowMs);
      return nowMs - (since.get(key) ?? nowMs);
    };
    const awaited: ReplicaJson[] = [];
    const hopeless: ReplicaJson[] = [];
    for (const replica of replicas) {
      const { Name, TaskID, State, Problem, ReadyTimeoutMs: patienceMs = stalledMsMax } = replica;
      if (State === 'running') {
        if (ageMs(this.#runningSinceMs, TaskID) < runningMsMin) awaited.push(replica);
        continue;
      }
      const isStuck = Problem !== undefined || !['preparing', 'starting'].includes(State);
      const isHopeless = isStuck && ageMs(this.#problemSinceMs, Name) >= patienceMs;
      (isHopeless ? hopeless : awaited).push(replica);
    }
    return { awaited, hopeless };
  }
}

/** Runs `work` until Ctrl-C, which prints `goesOn` and leaves the operations alone. */
export function following<T>(
  context: WorkflowContext,
  flags: FollowFlags,
  goesOn: string,
  work: (follower: Follower) => Promise<T>,
): Promise<T> {
  return withInterrupt(context, async (interrupted) => {
    const follower = new Follower(context, flags, interrupted);
    try {
      return await work(follower);
    } finally {
      follower.display.leave();
      if (interrupted.aborted) context.note(`${goesOn}\n`);
    }
  });
}

export function throwAll(failures: readonly unknown[]): void {
  if (failures.length > 0) throw new AggregateError(failures, 'not all could be done');
}

/** Returns what has failed. With `--detach` it only prints the ids of the operations. */
export async function followOperations(
  context: WorkflowContext,
  begun: readonly OperationJson[],
  flags: FollowFlags,
): Promise<readonly Error[]> {
  if (flags.detach === true) {
    for (const { ID } of begun) context.print(`${ID}\n`);
    return [];
  }
  const goesOn =
    'The managers go on in the background: "shoal volume operations" shows how far, and ' +
    '"shoal volume cancel NAME" stops them.';
  return following(context, flags, goesOn, async (follower) => {
    const ended = await follower.awaitEnds(begun);
    const failed = ended.filter(({ Phase }) => Phase === 'failed');
    const errors = failed.map((operation) => new Error(failureText(operation)));
    return [...errors, ...(await follower.awaitTasks(ended))];
  });
}
