/**
 * The tasks that this node keeps although the leader does not list them, because the swarm's state
 * has gone back. No other task starts with their data: it may be an older version of the same one.
 */
import { isTerminal } from '#model/base/task-state';
import { storageOf } from '#model/volumes/users';
import type { Node, Task } from '#proto/gen/swarm';
import type { Runner } from './runner.ts';

export class UnknownTasks {
  /** A task stays here after the admin's decision, until its container is gone. */
  readonly #runners = new Map<string, Pick<Runner, 'task' | 'status'>>();

  get ids(): string[] {
    return [...this.#runners.keys()];
  }

  add(runner: Pick<Runner, 'task' | 'status'>): void {
    this.#runners.set(runner.task.id, runner);
  }

  delete(taskId: string): void {
    this.#runners.delete(taskId);
  }

  /** Whether one of these tasks has a volume or folder of `task`, and either may write to it. */
  blocks(task: Task, node: Node | undefined): boolean {
    if (this.#runners.size === 0 || this.#runners.has(task.id)) return false;
    const wanted = storageOf(task, node);
    return [...this.#runners.values()]
      .filter(({ status }) => !isTerminal(status.state))
      .flatMap((runner) => storageOf(runner.task, node))
      .some(({ name, mount }) =>
        wanted.some((one) => one.name === name && !(one.mount.readonly && mount.readonly)),
      );
  }
}
