/** The calls that make, list, finish and remove copies of stacks. */

import { ShoalError } from '#lib/errors';
import { beginRemoval } from '#manager/data/copies/removal';
import { dueLoads, withLoadExec, withLoaded } from '#manager/data/rebuild/phases';
import { isBeingRemoved, removalRefusal, stackCopies } from '#manager/model/stack-copies';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { timestampOfMs } from '#model/base/time';
import { hostnameOf } from '#model/node/basics';
import { volumeOperations } from '#model/volumes/operations';
import {
  type AdvanceStackCopyRequest,
  StackCopyPhase as Phase,
  type StackCopy,
  type StackCopyStatus,
  AdvanceStackCopyRequestStep as Step,
} from '#proto/gen/swarm';
import type { ControlDeps, ControlHandlers } from '../types.ts';
import { statusOf } from '../volumes/status.ts';
import { copyStack } from './begin.ts';

function isUsed(view: ReadTx, secretId: string): boolean {
  return view.service.where('secret', secretId).length > 0;
}

function statusOfCopy(deps: ControlDeps, copy: StackCopy): StackCopyStatus {
  const { view } = deps.store;
  const operations = copy.operationIds.flatMap((id) => volumeOperations.get(view, id) ?? []);
  const nodes = copy.volumes.flatMap(({ toNodeId }) => view.node.get(toNodeId) ?? []);
  const isPlan = stackCopies.get(view, copy.stack)?.id !== copy.id;
  const kept = copy.secrets.filter(({ id }) => isPlan || isUsed(view, id));
  return {
    copy,
    operations: operations.map((operation) => statusOf(deps, operation)),
    loads: dueLoads(copy),
    sourceSecrets: [...new Set(kept.map(({ sourceName }) => sourceName))].sort(),
    hostnames: Object.fromEntries(nodes.map((node) => [node.id, hostnameOf(node)])),
  };
}

function advance({ clock }: ControlDeps, tx: WriteTx, request: AdvanceStackCopyRequest): StackCopy {
  const { stack, id, step, name } = request;
  const copy = stackCopies.get(tx, stack);
  if (copy === undefined || (id !== '' && copy.id !== id))
    throw new ShoalError('not_found', `the copy ${stack} does not exist`);
  if (step === Step.REMOVE) return beginRemoval(tx, copy);
  if (isBeingRemoved(copy)) throw removalRefusal(copy);
  const refuse = (why: string): ShoalError =>
    new ShoalError('failed_precondition', `the copy ${stack} ${why}`);
  if (copy.phase < Phase.STARTING) throw refuse('is still restoring its volumes');
  if (step === Step.LOAD) return withLoadExec(copy, request);
  if (step === Step.LOADED) return withLoaded(copy, name);
  if (dueLoads(copy).length > 0) throw refuse('has not loaded its dumps');
  return { ...copy, phase: Phase.READY, readyAt: copy.readyAt ?? timestampOfMs(clock.now()) };
}

export function copyHandlers(
  deps: ControlDeps,
): Pick<ControlHandlers, 'copyStack' | 'listStackCopies' | 'advanceStackCopy'> {
  const { store } = deps;
  return {
    copyStack: async (request, { signal }) =>
      statusOfCopy(deps, await copyStack(deps, request, signal)),
    listStackCopies: async ({ stack }) => ({
      copies: stackCopies
        .all(store.view)
        .filter((copy) => stack === '' || copy.stack === stack)
        .map((copy) => statusOfCopy(deps, copy)),
    }),
    advanceStackCopy: async (request) => {
      const copy = await store.update((tx) => {
        const next = advance(deps, tx, request);
        stackCopies.put(tx, next.stack, next);
        return next;
      });
      return statusOfCopy(deps, copy);
    },
  };
}
