/** `shoal stack rm`. */
import { messageOf } from '#lib/errors';
import { Exit, interruptedCode, withInterrupt } from '#lib/process/exit';
import type { TaskJson } from '#services/api-types/cluster';
import { path } from '#services/client/api';
import {
  checkStackName,
  findStack,
  inRemovalOrder,
  stackFilter,
} from '#services/deploy/stack/objects';
import type { Context } from '../../context.ts';
import { unfollow } from './follow.ts';
import { readFollowed } from './followed.ts';

const pollMs = 200;
const endedStates = new Set(['complete', 'shutdown', 'failed', 'rejected', 'remove', 'orphaned']);

async function waitForTasks(
  context: Context,
  stack: string,
  interrupted: AbortSignal,
): Promise<void> {
  while (!interrupted.aborted) {
    const tasks = await context.client().list<TaskJson>('/tasks', [stackFilter(stack)]);
    if (tasks.every(({ Status }) => endedStates.has(Status.State))) return;
    await context.sleep(pollMs, interrupted);
  }
  throw new Exit(interruptedCode);
}

/** Returns whether everything could be removed. */
async function removeStack(context: Context, stack: string): Promise<boolean> {
  const client = context.client();
  if ((await readFollowed(context, stack)).length > 0) await unfollow(context, stack);
  const removals = inRemovalOrder(await findStack(client, stack));
  if (removals.length === 0) context.note(`Nothing found in stack: ${stack}\n`);
  let isComplete = true;
  for (const { kind, id, name } of removals) {
    context.print(`Removing ${kind} ${name}\n`);
    try {
      await client.delete(path`/${`${kind}s`}/${id}`);
    } catch (error) {
      isComplete = false;
      context.note(`Failed to remove ${kind} ${id}: ${messageOf(error)}\n`);
    }
  }
  return isComplete;
}

export async function removeStacks(
  context: Context,
  stacks: readonly string[],
  { detach }: { readonly detach?: boolean },
): Promise<void> {
  stacks.forEach(checkStackName);
  const failed: string[] = [];
  for (const stack of stacks) {
    if (!(await removeStack(context, stack))) failed.push(stack);
    else if (detach === false) {
      await withInterrupt(context, (signal) => waitForTasks(context, stack, signal));
    }
  }
  if (failed.length === 0) return;
  throw new Error(`failed to remove some resources from stack: ${failed.join(', ')}`);
}
