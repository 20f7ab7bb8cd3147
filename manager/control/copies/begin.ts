/** Plans a copy of a stack, creates its objects and begins its restores. */

import { explain, isShoalError, ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import { ignoreRejection } from '#lib/signal';
import { configuredVolumes, placeKey } from '#manager/data/backups/configured';
import { checkAfterLoss } from '#manager/data/backups/missing';
import { beginRestore } from '#manager/data/backups/restore/begin';
import type { Found } from '#manager/data/backups/restore/doubts';
import { readTarget, withDamage } from '#manager/data/backups/restore/read';
import { usualLifetimeMs } from '#manager/data/copies/limits';
import { type CopiedObjects, copyObjects } from '#manager/data/copies/objects';
import { Placement, type RoomOf } from '#manager/data/copies/placement';
import { beginRemoval } from '#manager/data/copies/removal';
import { claimsOf, planCopyData } from '#manager/data/copies/volumes';
import type { DataPlan } from '#manager/data/rebuild/plan';
import { isBeingRemoved, removalRefusal, stackCopies } from '#manager/model/stack-copies';
import type { WriteTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { backupTargets } from '#model/backups/targets';
import { timestampOfMs } from '#model/base/time';
import { validateNetworkSpec } from '#model/checks/network';
import { validateServiceSpec } from '#model/checks/service';
import type { Copying } from '#model/copies/names';
import { routesOf } from '#model/edge/routes';
import { carriedPathLabel } from '#model/files/carried';
import { putOperation } from '#model/volumes/operations';
import { type CopyStackRequest, StackCopyPhase as Phase, StackCopy } from '#proto/gen/swarm';
import { requireKeeper } from '../backups/keeper.ts';
import { admit } from '../service/admission.ts';
import { newService } from '../service/services.ts';
import type { ControlDeps } from '../types.ts';
import { keepingHostUserns } from '../userns.ts';
import {
  refuseCopy,
  refuseEmptyVolumes,
  refuseFaultyBackups,
  validateRequest,
} from './refusals.ts';

/** A node answers from memory and one system call. */
const measureMsMax = 5_000;

/** The record must fit into a log entry. */
const notesMax = 200;

type Write = (tx: WriteTx) => unknown;

/** Ends the transaction of a trial, so that nothing is written. */
const trialEnd = new ShoalError('cancelled', 'the copy is only tried');

function roomOf({ agentOf }: ControlDeps, signal: AbortSignal): RoomOf {
  return async (nodeId) => {
    try {
      const room = await agentOf?.(nodeId).measureRoom({}, { signal, deadlineMs: measureMsMax });
      return room?.roomBytes ?? 'this manager calls no nodes';
    } catch (error) {
      if (!isShoalError(error)) throw error;
      return error.message;
    }
  };
}

/** Takes only backups of which their target has all data. Any target may have the newest. */
async function planData(
  deps: ControlDeps,
  copy: Copying,
  { services }: CopiedObjects,
  signal: AbortSignal,
): Promise<DataPlan> {
  const { store } = deps;
  const plan = (found: readonly Found[]): DataPlan =>
    planCopyData({ view: store.view, found }, copy, services);
  const targets = backupTargets.all(store.view);
  if (targets.length === 0 || claimsOf(store.view, services).length === 0) return plan([]);
  const { repositories } = requireKeeper(deps);
  const lists = await Promise.all(
    targets.map((target) => readTarget(store.view, target, repositories, signal)),
  );
  const chosen = (found: readonly Found[]) =>
    plan(found).volumes.flatMap((one) => one.backup ?? []);
  const listing = { view: store.view, found: lists.flat() };
  const found = await withDamage(listing, chosen, repositories, signal);
  await checkAfterLoss(store, found);
  return plan(found);
}

async function planCopy(deps: ControlDeps, request: CopyStackRequest, signal: AbortSignal) {
  const { store, random, clock } = deps;
  const { source, stack, drillJobId } = request;
  const [copy, startMs] = [{ id: newId(random), source, stack }, clock.now()];
  const objects = copyObjects(store.view, copy, () => newId(random));
  if (objects.services.length === 0)
    throw new ShoalError('failed_precondition', 'it has only jobs');
  const data = await planData(deps, copy, objects, signal);
  const configured = new Set(configuredVolumes(store.view).map(placeKey));
  if (drillJobId !== '') refuseFaultyBackups(data.volumes, (one) => configured.has(placeKey(one)));
  else if (!request.allowsEmpty) refuseEmptyVolumes(data.volumes);
  const placement = new Placement(store.view, copy, objects.services, roomOf(deps, signal));
  const volumes = await placement.place(data.volumes);
  const hosts = store.view.service
    .all()
    .filter(({ spec }) => stackOf(spec?.annotations) === source)
    .flatMap(({ spec }) => routesOf(spec).map(({ host }) => host));
  const record = StackCopy.create({
    ...{ ...copy, drillJobId, volumes, hosts: [...new Set(hosts)] },
    createdAt: timestampOfMs(startMs),
    expiresAt: expiryOf(deps, request),
    secrets: objects.secrets
      .filter(({ object }) => object.spec?.annotations?.labels[carriedPathLabel] === undefined)
      .map(({ object: _, ...names }) => names),
    configs: objects.configs.map(({ object: _, ...names }) => names),
    serviceNames: objects.services.map(({ spec }) => spec.annotations?.name ?? ''),
    notes: [...objects.notes, ...data.notes].slice(0, notesMax),
  });
  return { record, objects };
}

function expiryOf({ clock }: ControlDeps, { lifetimeMs }: CopyStackRequest) {
  return timestampOfMs(clock.now() + (lifetimeMs || usualLifetimeMs));
}

function beginRestores({ clock, random }: ControlDeps, tx: WriteTx, copy: StackCopy): StackCopy {
  const due = copy.volumes.filter(({ backup }) => backup !== undefined);
  const operationIds = [...Map.groupBy(due, (one) => `${one.group} ${one.backup?.target}`)].map(
    ([, group]) => {
      const { toNodeId = '', backup } = group[0] ?? {};
      const volumes = group.map(({ toName: name, backup }) => ({ name, backup }));
      const request = { volumes, fromNodeId: toNodeId, toNodeId, isRecovery: false };
      const moment = { nowMs: clock.now(), random };
      const operation = beginRestore(tx, { ...request, target: backup?.target ?? '' }, moment);
      const taken = operation.volumes.find(({ presentId }) => presentId !== '');
      if (taken !== undefined) {
        const why = `node ${operation.toHostname} has a volume ${taken.name}`;
        throw new ShoalError('failed_precondition', `${why}; choose another name for the copy`);
      }
      putOperation(tx, { ...operation, copyId: copy.id, stack: copy.stack });
      return operation.id;
    },
  );
  return { ...copy, operationIds, phase: Phase.RESTORING };
}

/** One transaction for each object, because secrets and specs may be large. */
function writesOf(
  deps: ControlDeps,
  request: CopyStackRequest,
  { id: copyId, stack }: StackCopy,
  { networks, secrets, configs, services }: CopiedObjects,
): Write[] {
  const writes: ((tx: WriteTx, copy: StackCopy) => unknown)[] = [
    ...networks.map((network) => (tx: WriteTx) => {
      validateNetworkSpec(network.spec);
      tx.create('network', deps.allocateNetwork(tx, network));
    }),
    ...secrets.map(
      ({ object }) =>
        (tx: WriteTx) =>
          tx.create('secret', object),
    ),
    ...configs.map(
      ({ object }) =>
        (tx: WriteTx) =>
          tx.create('config', object),
    ),
    ...services.map(({ id, source, spec }) => (tx: WriteTx) => {
      validateServiceSpec(spec, source.spec);
      const admitted = admit({
        cause: 'create',
        view: tx,
        deps,
        spec: keepingHostUserns(tx, spec, source),
        stored: undefined,
        rights: undefined,
      });
      // The restored files may be named after the hostnames of the original.
      const { hostnameSeed } = source;
      const service = { ...newService(deps, tx, id, admitted), hostnameSeed };
      tx.create('service', { ...service, copyId, awaitsData: true });
    }),
    (tx, copy) => stackCopies.put(tx, stack, beginRestores(deps, tx, copy)),
  ];
  return writes.map((write) => (tx) => {
    const copy = stackCopies.get(tx, request.stack);
    if (copy?.id === copyId && copy.phase === Phase.CLONING) return write(tx, copy);
    throw new ShoalError('failed_precondition', 'the copy was removed while it was made');
  });
}

async function create(deps: ControlDeps, request: CopyStackRequest, signal: AbortSignal) {
  const { store } = deps;
  refuseCopy(store.view, request);
  const { record, objects } = await planCopy(deps, request, signal);
  const writes = writesOf(deps, request, record, objects);
  const open = (tx: WriteTx): void => {
    refuseCopy(tx, request);
    stackCopies.put(tx, record.stack, { ...record, creator: tx.actor });
  };
  await store
    .update((tx) => {
      for (const write of [open, ...writes]) write(tx);
      throw trialEnd;
    })
    .catch((error: unknown) => (error === trialEnd ? undefined : Promise.reject(error)));
  if (request.isDryRun) return record;
  signal.throwIfAborted();
  await store.update(open);
  try {
    await Promise.all(writes.slice(0, -1).map((write) => store.update(write)));
    for (const write of writes.slice(-1)) await store.update(write);
  } catch (error) {
    // If this fails, too, another manager leads, and removes the copy.
    await ignoreRejection(store.update((tx) => abandon(tx, record)));
    throw error;
  }
  return stackCopies.get(store.view, record.stack) ?? record;
}

function abandon(tx: WriteTx, { stack, id }: StackCopy): void {
  const copy = stackCopies.get(tx, stack);
  if (copy?.id === id) beginRemoval(tx, copy);
}

/** A repeated request goes on with the copy that is there. Undefined if there is none. */
function renew(deps: ControlDeps, request: CopyStackRequest): Promise<StackCopy | undefined> {
  return deps.store.update((tx) => {
    const copy = stackCopies.get(tx, request.stack);
    if (copy !== undefined && isBeingRemoved(copy)) throw removalRefusal(copy);
    if (copy?.source !== request.source || copy.drillJobId !== '') return undefined;
    const next = { ...copy, expiresAt: expiryOf(deps, request) };
    if (!request.isDryRun) stackCopies.put(tx, copy.stack, next);
    return next;
  });
}

export async function copyStack(
  deps: ControlDeps,
  request: CopyStackRequest,
  signal: AbortSignal,
): Promise<StackCopy> {
  validateRequest(request);
  try {
    return (await renew(deps, request)) ?? (await create(deps, request, signal));
  } catch (error) {
    if (!isShoalError(error)) throw error;
    // Another request for the same copy may have come first.
    const other = error.code === 'failed_precondition' ? await renew(deps, request) : undefined;
    if (other !== undefined) return other;
    const message = `cannot copy stack ${request.source}: ${explain(error)}`;
    throw new ShoalError(error.code, message, { details: error.details });
  }
}
