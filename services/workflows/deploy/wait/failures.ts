/** Counts the tasks of a service that fail while a command waits. Earlier failures prove nothing. */
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { accepts } from '#services/shared/service-spec/placement';
import { hasFailed, isGlobal, isJob, slotOf } from './convergence.ts';
import type { Observation } from './observe.ts';
import { codeOf } from './reasons.ts';
import type { Problem } from './standing.ts';

/** Fewer failures of a replica may be bad luck. */
export const failuresMax = 3;
/** The exit codes of a shell or an init program that cannot execute or find the command. */
const notExecutedCodes = [126, 127];

function wasNotExecuted(task: TaskJson): boolean {
  const code = codeOf(task);
  if (code === 'not-started' || code === 'bad-command') return true;
  return notExecutedCodes.includes(task.Status.ContainerStatus?.ExitCode ?? 0);
}

/** A program that should go on has also failed if it exits with code 0. */
export function isFailure(service: ServiceJson, task: TaskJson): boolean {
  const { Condition = 'any' } = service.Spec.TaskTemplate.RestartPolicy ?? {};
  const mustGoOn = Condition === 'any' && !isJob(service);
  return hasFailed(task) || (mustGoOn && task.Status.State === 'complete');
}

export function failureText({ Status: { Err, State } }: TaskJson): string {
  return Err || (State === 'complete' ? 'the program exited with code 0' : State);
}

/** Makes the errors of successive tasks comparable, which may name their own task. */
export function withoutIds(text: string): string {
  return text.replace(/\b[a-z\d]{25}\b/g, '');
}

function problemOf(failures: readonly TaskJson[], what: string): Problem {
  const last = failures.at(-1);
  const verb = last?.Status.State === 'complete' ? 'has ended' : what;
  const reason = last === undefined ? '' : failureText(last);
  return { what: `a replica ${verb} ${failures.length} times`, reason, taskId: last?.ID };
}

/** Whether the restart policy gives up by itself. */
function hasLimitedAttempts({ service }: Observation): boolean {
  const { MaxAttempts = 0, Window = 0 } = service.Spec.TaskTemplate.RestartPolicy ?? {};
  return MaxAttempts > 0 && Window === 0;
}

/** Whether no attempt got as far as the program, and no other node is left to try. */
function cannotStart({ service, nodes }: Observation, failures: readonly TaskJson[]): boolean {
  if (failures.every(wasNotExecuted)) return true;
  if (!failures.every(({ Status }) => Status.State === 'rejected')) return false;
  if (isGlobal(service)) return true;
  const tried = new Set(failures.map(({ NodeID }) => NodeID));
  return nodes.every(
    (node) => tried.has(node.ID) || node.Status.State !== 'ready' || !accepts(node, service.Spec),
  );
}

export interface News {
  /** A task that has failed since the last look. */
  readonly failure: TaskJson | undefined;
  /** A replica has failed again and again, and did so since the last look. */
  readonly loop: Problem | undefined;
  /** The same, and its program was never executed. */
  readonly cannotStart: Problem | undefined;
}

export class Failures {
  #known: ReadonlySet<string> | undefined;
  readonly #bySlot = new Map<string | number, TaskJson[]>();

  /** Whether a replica has failed again and again. */
  get hasLoop(): boolean {
    return [...this.#bySlot.values()].some((failures) => failures.length >= failuresMax);
  }

  /** Forgets the failures so far, once the service runs. */
  clear(): void {
    this.#bySlot.clear();
  }

  add(seen: Observation): News {
    const { service, tasks } = seen;
    const failed = tasks.filter((task) => isFailure(service, task));
    const fresh = failed.filter(({ ID }) => this.#known?.has(ID) === false);
    this.#known = new Set([...(this.#known ?? []), ...failed.map(({ ID }) => ID)]);
    const lists = fresh.map((task) => {
      const failures = this.#bySlot.get(slotOf(service, task)) ?? [];
      this.#bySlot.set(slotOf(service, task), failures);
      failures.push(task);
      return failures;
    });
    const loops = hasLimitedAttempts(seen) ? [] : lists.filter((l) => l.length >= failuresMax);
    const hopeless = loops.find((failures) => cannotStart(seen, failures));
    return {
      failure: fresh[0],
      loop: loops[0] && problemOf(loops[0], 'has failed'),
      cannotStart: hopeless && problemOf(hopeless, 'could not be started'),
    };
  }
}
