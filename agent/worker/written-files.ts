/**
 * Follows the anonymous volumes of the node's tasks: reports to which ones a running task has
 * written, and sets those of an ended task aside. No step of a task waits for this loop.
 */
import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { abortable } from '#lib/signal';
import type { AnonymousVolumes } from '#machine/volumes/anonymous/anonymous-volumes';
import { isTerminal } from '#model/base/task-state';
import { anonymousVolumeName, firstTaskIdOf } from '#model/volumes/anonymous';
import { TaskState } from '#proto/gen/swarm';
import { originOf } from '../task/origins.ts';
import { isMeantToEnd } from '../task/surviving-files.ts';
import type { Runner } from './runner.ts';

/** Most programs write soon after their start or never, so the pauses between looks double. */
const lookMsMin = 5_000;
const lookMsMax = 60_000;
/** The loop rests this many times as long as it has worked. */
const restFactor = 100;

type Followed = Pick<Runner, 'task' | 'status' | 'noteContainer'>;

export interface WrittenFilesDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly anonymous: Pick<AnonymousVolumes, 'adopt' | 'writtenPaths' | 'setAside'>;
  runners(): readonly Followed[];
}

function pathsOf({ task, status }: Followed): readonly string[] {
  return isMeantToEnd(task) ? [] : (status.container?.anonymousPaths ?? []);
}

function isHeir({ task }: Followed): boolean {
  return firstTaskIdOf(task) !== task.id;
}

/** Whether the task's anonymous volumes may have written files. Inherited ones may before it runs. */
export function mayHaveFiles(one: Followed): boolean {
  return pathsOf(one).length > 0 && (one.status.state >= TaskState.RUNNING || isHeir(one));
}

export class WrittenFiles extends ReconcileLoop {
  readonly #deps: WrittenFilesDeps;
  readonly #adopted = new WeakSet<Followed>();
  /** Ended tasks that need nothing more, and running ones that have written to all their paths. */
  readonly #settled = new WeakMap<Followed, TaskState>();
  /** On the monotonic clock. */
  #lookAtMs = 0;
  #pauseMs = lookMsMin;
  readonly #seen = new WeakSet<Followed>();

  constructor(deps: WrittenFilesDeps) {
    super({ ...deps, timing: 'rough', round: (signal) => abortable(this.#round(signal), signal) });
    this.#deps = deps;
  }

  #open(): readonly Followed[] {
    return this.#deps
      .runners()
      .filter(mayHaveFiles)
      .filter((one) => this.#settled.get(one) !== one.status.state);
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { clock, log } = this.#deps;
    const startMs = clock.monotonic();
    const open = this.#open();
    for (const one of open.filter((each) => !this.#seen.has(each))) {
      this.#seen.add(one);
      this.#pauseMs = lookMsMin;
      this.#lookAtMs = Math.min(this.#lookAtMs, startMs + (isHeir(one) ? 0 : lookMsMin));
    }
    const isDue = startMs >= this.#lookAtMs;
    for (const one of open) {
      const { state } = one.status;
      if (signal.aborted || !(isDue || isTerminal(state))) continue;
      try {
        const isSettled = await (isTerminal(state) ? this.#keep(one) : this.#look(one, signal));
        if (isSettled) this.#settled.set(one, state);
      } catch (error) {
        const fields = { task: one.task.id, err: explain(error) };
        log.debug('an anonymous volume will be examined again', fields);
      }
    }
    if (isDue) {
      const restMs = Math.max(this.#pauseMs, restFactor * (clock.monotonic() - startMs));
      this.#lookAtMs = clock.monotonic() + Math.min(lookMsMax, restMs);
      this.#pauseMs = Math.min(lookMsMax, 2 * this.#pauseMs);
    }
    if (this.#open().length === 0) return Number.POSITIVE_INFINITY;
    return clock.now() + this.#lookAtMs - clock.monotonic();
  }

  async #look(one: Followed, signal: AbortSignal): Promise<boolean> {
    const { anonymous } = this.#deps;
    const paths = pathsOf(one);
    for (const path of this.#adopted.has(one) ? [] : paths) {
      const origin = originOf(one.task, path);
      if (origin !== undefined) await anonymous.adopt(one.task.id, origin);
    }
    this.#adopted.add(one);
    const known = one.status.container?.writtenPaths ?? [];
    const others = paths.filter((path) => !known.includes(path));
    const found = await anonymous.writtenPaths(firstTaskIdOf(one.task), others, signal);
    if (found.length > 0) one.noteContainer({ writtenPaths: [...known, ...found] });
    return found.length === others.length;
  }

  async #keep(one: Followed): Promise<boolean> {
    const { task } = one;
    for (const path of pathsOf(one))
      await this.#deps.anonymous.setAside(anonymousVolumeName(firstTaskIdOf(task), path), task.id);
    return true;
  }
}
