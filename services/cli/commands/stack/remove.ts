/** `shoal stack rm`. */

import { messageOf } from '#lib/errors';
import { withInterrupt } from '#lib/process/exit';
import { nsPerMs } from '#lib/time-units';
import type { TaskJson } from '#services/shared/api-types/cluster';
import { path } from '#services/shared/client/api';
import { NotYet, until } from '#services/shared/client/wait';
import { removeCopy } from '#services/workflows/copy/copy';
import { readCopies } from '#services/workflows/deploy/stack/copies';
import {
  checkStackName,
  findStack,
  inRemovalOrder,
  stackFilter,
} from '#services/workflows/deploy/stack/objects';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { unfollow } from './follow.ts';
import { readFollowed } from './followed.ts';

/** Beyond their grace period. Tasks on a node that is down may never be reported as ended. */
const stopMsMax = 15 * 60_000;
const endedStates = new Set(['complete', 'shutdown', 'failed', 'rejected', 'remove', 'orphaned']);

async function tasksEnded(context: Context, stack: string): Promise<undefined | NotYet> {
  const tasks = await context.client().list<TaskJson>('/tasks', [stackFilter(stack)]);
  const left = tasks.filter(({ Status }) => !endedStates.has(Status.State));
  if (left.length === 0) return undefined;
  const graceNs = Math.max(...left.map(({ Spec }) => Spec?.ContainerSpec?.StopGracePeriod ?? 0));
  const what = left.length === 1 ? '1 task has' : `${left.length} tasks have`;
  const advice = '"shoal node ls" shows whether a node is down';
  return new NotYet(
    `stack ${stack} is removed, but ${what} not stopped: ${advice}`,
    graceNs / nsPerMs,
  );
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

async function removeStacks(
  context: Context,
  stacks: readonly string[],
  { detach }: { readonly detach?: boolean },
): Promise<void> {
  stacks.forEach(checkStackName);
  const failed: string[] = [];
  for (const stack of stacks) {
    const [copy] = await readCopies(context.client(), stack);
    if (copy !== undefined) {
      context.print(`Removing the copy ${stack} with its volumes\n`);
      await removeCopy(context, copy, detach === false);
    } else if (!(await removeStack(context, stack))) failed.push(stack);
    else if (detach === false) {
      await withInterrupt(context, (interrupted) =>
        until(context, { limitMs: stopMsMax, pace: 'quick', interrupted }, () =>
          tasksEnded(context, stack),
        ),
      );
    }
  }
  if (failed.length === 0) return;
  throw new Error(`failed to remove some resources from stack: ${failed.join(', ')}`);
}

export function addRemoveCommand(stack: ShoalCommand, context: Context): void {
  stack
    .command('rm')
    .aliases(['remove', 'down'])
    .description(
      'Remove stacks with their services, networks, secrets and configs; a copy also with its volumes',
    )
    .argument('<stack...>')
    .option('-d, --detach', 'Do not wait until the tasks have ended', true)
    .examples('shoal stack rm shop', 'shoal stack rm --detach=false shop')
    .action((names: string[], flags: { detach: boolean }) => removeStacks(context, names, flags));
}
