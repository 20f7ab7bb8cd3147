/** Any history of assignments, crashes and power cuts: the worker must end with the desired tasks. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { containerIdOf } from '#model/base/container-ids';
import { isTerminal } from '#model/base/task-state';
import type { Task } from '#proto/gen/swarm';
import { TaskState } from '#proto/gen/swarm';
import { managersWaitMs } from '../worker.ts';
import { type Node, onNode, taskOf } from './node.ts';

type Action =
  | { readonly kind: 'assign' | 'hold' | 'stop' | 'remove' | 'end'; readonly id: number }
  | { readonly kind: 'crash' | 'complete' | 'away' | 'back' | 'settle' }
  /** `isAlone`: no manager answers until tasks that ran before may start again. */
  | { readonly kind: 'reboot'; readonly isAlone: boolean }
  | { readonly kind: 'pass'; readonly rounds: number };

const anyAction: fc.Arbitrary<Action> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constantFrom('assign', 'assign', 'assign', 'hold', 'stop', 'remove', 'end'),
      id: fc.nat(9),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constantFrom('crash', 'complete', 'away', 'back') }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constant('reboot'), isAlone: fc.boolean() }),
  },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('settle') }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('pass'), rounds: fc.nat(30) }) },
);

/** The desired tasks, kept outside the node as a dispatcher would. A removed id never returns. */
class DesiredTasks {
  readonly tasks = new Map<string, Task>();
  readonly #removed = new Set<string>();
  /** After a crash without a reboot, tasks may need a manager to start. */
  #hasCrashed = false;

  async take(action: Action, node: Node): Promise<void> {
    switch (action.kind) {
      case 'assign':
        return this.#set(node, action.id, TaskState.RUNNING);
      case 'hold':
        return this.#set(node, action.id, TaskState.READY);
      case 'stop':
        return this.#set(node, action.id, TaskState.SHUTDOWN);
      case 'remove': {
        const task = this.tasks.get(`t${action.id}`);
        if (task === undefined) return;
        this.tasks.delete(task.id);
        this.#removed.add(task.id);
        return node.change([], [task]);
      }
      case 'end':
        return node.runtime.end(containerIdOf(`t${action.id}`), action.id % 2);
      case 'crash':
        this.#hasCrashed = true;
        return node.crash();
      case 'reboot':
        this.#hasCrashed = false;
        await node.reboot();
        if (action.isAlone) node.clock.advance(managersWaitMs);
        return;
      case 'complete':
        if (!node.runtime.isAway) await node.complete([...this.tasks.values()]);
        return;
      case 'settle':
        if (node.runtime.isAway) return;
        if (this.#hasCrashed) await node.complete([...this.tasks.values()]);
        return this.untilSettled(node);
      case 'away':
      case 'back':
        node.runtime.isAway = action.kind === 'away';
        return;
      case 'pass': {
        let rounds = 0;
        return node.until('time', () => rounds++ >= action.rounds);
      }
    }
  }

  /** Lets time pass until every task has reached its desired state or has ended. */
  untilSettled(node: Node): Promise<void> {
    const tasks = [...this.tasks.values()];
    return node.until('all tasks are where they should be', () =>
      tasks.every(({ id, desiredState }) => {
        const state = node.stateOf(id) ?? TaskState.NEW;
        const goal = desiredState === TaskState.READY ? TaskState.READY : TaskState.RUNNING;
        return isTerminal(state) || (desiredState < TaskState.SHUTDOWN && state === goal);
      }),
    );
  }

  async #set(node: Node, index: number, desired: TaskState): Promise<void> {
    const id = `t${index}`;
    if (this.#removed.has(id)) return;
    const known = this.tasks.get(id)?.desiredState ?? TaskState.NEW;
    const task = taskOf(id, known > desired ? known : desired);
    this.tasks.set(id, task);
    await node.change([task], []);
  }
}

/** Defines the test; `runs` says how many histories it tries. */
export function describeAssignmentHistories(runs: fc.Parameters<unknown>): void {
  test('worker: any assignments, crashes and reboots → the desired tasks run, each started once per boot', async () => {
    await fc.assert(
      fc.property(fc.array(anyAction, { maxLength: 25, size: 'max' }), (actions) =>
        onNode(async (node) => {
          const requested = new DesiredTasks();
          for (const action of actions) await requested.take(action, node);
          node.runtime.isAway = false;
          await node.complete([...requested.tasks.values()]);
          const wanted = [...requested.tasks.values()];
          await requested.untilSettled(node);
          await node.until(
            'removed tasks are gone',
            () => node.worker.tasks().length === wanted.length,
          );
          // After a reboot, a task is RUNNING until the worker finds that its container is lost.
          const namesOfRunning = (): string[] =>
            wanted
              .filter(({ id }) => node.stateOf(id) === TaskState.RUNNING)
              .map(({ id }) => `web.1.${id}`);
          await node.until(
            'exactly the running tasks have running containers',
            async () => (await node.runtime.running()).join() === namesOfRunning().sort().join(),
          );
          for (const [id, count] of node.runtime.starts) assert.equal(count, 1, `starts of ${id}`);
          for (const id of await node.runtime.ids()) {
            assert.ok(
              wanted.some((task) => containerIdOf(task.id) === id),
              'no orphan is left',
            );
          }
        }),
      ),
      runs,
    );
  });
}
