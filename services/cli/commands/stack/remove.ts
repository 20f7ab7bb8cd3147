/** `shoal stack rm`. */
import { type Client, path } from '../../client.ts';
import type { Context } from '../../context.ts';
import { Exit, interruptedCode } from '../../exit.ts';
import { compareNatural } from '../../output/natural.ts';
import { findTasks } from '../tasks.ts';
import { checkStackName, findStack, type StackObjects, stackFilter } from './objects.ts';

const pollMs = 200;
const endedStates = new Set(['complete', 'shutdown', 'failed', 'rejected', 'remove', 'orphaned']);

interface Removal {
  readonly kind: string;
  readonly id: string;
  readonly name: string;
}

/** Services come first, because they use the other objects. */
function removalsOf({ services, secrets, configs, networks }: StackObjects): Removal[] {
  const sorted = (kind: string, list: readonly Omit<Removal, 'kind'>[]): Removal[] =>
    list.map((item) => ({ kind, ...item })).sort((a, b) => compareNatural(a.name, b.name));
  const named = ({ ID, Spec }: { ID: string; Spec: { Name: string } }) => ({
    id: ID,
    name: Spec.Name,
  });
  return [
    ...sorted('service', services.map(named)),
    ...sorted('secret', secrets.map(named)),
    ...sorted('config', configs.map(named)),
    ...sorted(
      'network',
      networks.map(({ Id, Name }) => ({ id: Id, name: Name })),
    ),
  ];
}

async function waitForTasks(context: Context, client: Client, stack: string): Promise<void> {
  const interruption = new AbortController();
  const forget = context.onInterrupt(() => interruption.abort());
  try {
    while (!interruption.signal.aborted) {
      const tasks = await findTasks(client, [stackFilter(stack)]);
      if (tasks.every(({ Status }) => endedStates.has(Status.State))) return;
      await context.sleep(pollMs, interruption.signal);
    }
    throw new Exit(interruptedCode);
  } finally {
    forget();
  }
}

/** Returns whether everything could be removed. */
async function removeStack(context: Context, stack: string): Promise<boolean> {
  const client = context.client();
  const removals = removalsOf(await findStack(client, stack));
  if (removals.length === 0) context.note(`Nothing found in stack: ${stack}\n`);
  let isComplete = true;
  for (const { kind, id, name } of removals) {
    context.print(`Removing ${kind} ${name}\n`);
    try {
      await client.delete(path`/${`${kind}s`}/${id}`);
    } catch (error) {
      isComplete = false;
      const message = error instanceof Error ? error.message : String(error);
      context.note(`Failed to remove ${kind} ${id}: ${message}\n`);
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
    else if (detach === false) await waitForTasks(context, context.client(), stack);
  }
  if (failed.length === 0) return;
  throw new Error(`failed to remove some resources from stack: ${failed.join(', ')}`);
}
