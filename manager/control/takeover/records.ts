/** Reads and writes the records of a takeover. Each write names the version that it replaces. */
import { createHash } from 'node:crypto';
import { sum } from '#lib/collections';
import { refusal, ShoalError } from '#lib/errors';
import { poll } from '#lib/poll';
import { writeInBatches } from '#manager/sources/takeover/batches';
import {
  groupPieces,
  groupsByService,
  piecesOf,
  putGroup,
  removeGroup,
  storedDetails,
  storedGroup,
  storedGroups,
} from '#manager/sources/takeover/groups';
import { applyGroups } from '#manager/sources/takeover/keeper';
import { originOf, origins } from '#manager/sources/takeover/origins';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { isTerminal, observedState } from '#model/base/task-state';
import { isLost } from '#model/node/basics';
import {
  isReleasedIn,
  isTakingOver,
  takeoverOf,
  takeovers,
  validateGroup,
  validateTakeover,
} from '#model/takeover/records';
import {
  type GetTakeoverResponse,
  type RemoveTakeoverGroupRequest,
  type Service,
  Takeover,
  TakeoverGroup,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { refuseClosedPaths } from '../public-traffic.ts';
import type { ControlDeps } from '../types.ts';
import { namesOf, requireMoving, requireTakeover } from './refusals.ts';

/** All records are returned in one message, which may have 16 MiB. */
const recordsBytesMax = 12 * 1024 * 1024;
/** The caller has seen the containers end, so only the reports of their nodes are missing. */
const stopWaitMs = 10_000;
const stopPollMs = 25;

export function getTakeover(view: ReadTx): GetTakeoverResponse {
  return {
    takeover: takeoverOf(view),
    groups: storedGroups(view).map((group) => ({
      ...group,
      details: Buffer.concat(storedDetails(view, group)),
    })),
    dockerServiceIds: servicesInDocker(view).map(({ id }) => id),
  };
}

function servicesInDocker(view: ReadTx): Service[] {
  return view.service.all().filter(({ runsInDocker }) => runsInDocker);
}

function outOfSequence(what: string): ShoalError {
  return new ShoalError(
    'aborted',
    `another takeover command has changed ${what}: let it end, and then repeat this one`,
  );
}

/** Returns the new version. */
export async function saveTakeover(
  deps: ControlDeps,
  takeover: Takeover = Takeover.create(),
): Promise<number> {
  validateTakeover(takeover);
  const { store } = deps;
  const { phase } = takeover;
  await applyGroups(deps);
  const version = await store.update((tx) => {
    const stored = takeoverOf(tx);
    if ((stored?.version ?? 0) !== takeover.version) throw outOfSequence('the takeover');
    if (stored?.phase === 'finished' && phase !== 'finished') requireMoving(tx);
    if (phase !== 'moving') refuseUnmoved(tx);
    takeovers.put(tx, takeovers.kind, { ...takeover, version: 0 });
    tx.record({ type: 'takeover', action: 'update', attributes: { phase } });
    return requireTakeover(tx).version;
  });
  if (phase !== 'finished') return version;
  await writeInBatches(store, origins.resources(store.view), (tx, batch) => {
    for (const { id } of batch) if (tx.resource.get(id) !== undefined) tx.remove('resource', id);
  });
  return version;
}

/** A service that is still in Docker when that ends would run nowhere. */
function refuseUnmoved(view: ReadTx): void {
  const left = servicesInDocker(view);
  if (left.length > 0) {
    throw refusal(
      `the takeover cannot finish while services run in Docker (${namesOf(left)}): ` +
        'run "shoal takeover move --all", or remove them in Docker',
    );
  }
  const leaving = storedGroups(view).find(({ phase }) => !isReleasedIn(phase));
  if (leaving === undefined) return;
  throw refusal(
    `the takeover cannot finish while group ${leaving.name} is not in Shoal: ` +
      `run "shoal takeover move ${leaving.name}"`,
  );
}

/** Returns the new version once the services follow the record. */
export async function saveTakeoverGroup(
  deps: ControlDeps,
  sent: TakeoverGroup | undefined,
  signal: AbortSignal,
): Promise<number> {
  const given = sent ?? TakeoverGroup.create();
  validateGroup(given);
  const detailsDigest = createHash('sha256').update(given.details).digest('base64url');
  const group = { ...given, detailsDigest };
  const { store } = deps;
  const pieces = piecesOf(group);
  await applyGroups(deps);
  if (group.phase === 'leaving-docker' && group.version === 0)
    await refuseClosedPaths(deps, group.name);
  if (group.phase === 'entering-docker') await awaitStop(deps, group, signal);
  for (const { key, bytes } of pieces) {
    await store.update((tx) => {
      checkGroup(tx, group);
      groupPieces.put(tx, key, bytes);
    });
  }
  const version = await store.update((tx) => {
    checkGroup(tx, group);
    if (pieces.some(({ key }) => groupPieces.get(tx, key) === undefined)) {
      throw outOfSequence(`group ${group.name}`);
    }
    recordGroup(tx, 'update-group', group);
    return putGroup(tx, group);
  });
  await applyGroups(deps);
  return version;
}

function recordGroup(tx: WriteTx, action: string, { name, phase }: TakeoverGroup): void {
  tx.record({ type: 'takeover', action, id: name, attributes: { name, phase } });
}

function checkGroup(view: ReadTx, group: TakeoverGroup): void {
  const { name, phase, serviceIds } = group;
  requireMoving(view);
  const stored = storedGroup(view, name);
  if ((stored?.version ?? 0) !== group.version) throw outOfSequence(`group ${name}`);
  const members = new Set(serviceIds);
  // Docker may run a service again once it has no record.
  refuseRunning(view, name, stored?.serviceIds.filter((id) => !members.has(id)) ?? []);
  if (phase === 'entering-docker') refuseRunning(view, name, serviceIds);
  const owners = groupsByService(view);
  for (const id of serviceIds) {
    const owner = owners.get(id)?.name;
    if (owner === undefined) refuseOutdated(view, name, id);
    else if (owner !== name) {
      throw refusal(
        `group ${name} cannot move: service ${id} already belongs to group ${owner}; ` +
          `run "shoal takeover undo ${owner}" first`,
      );
    }
  }
  refuseTooLarge(view, group);
}

/** A service may begin to move only if Shoal has it as it is in Docker. */
function refuseOutdated(view: ReadTx, name: string, serviceId: string): void {
  const { problem } = originOf(view, serviceId);
  if (problem !== '') throw refusal(`group ${name} cannot move: ${problem}`);
  if (view.service.get(serviceId)?.runsInDocker === true) return;
  throw refusal(`group ${name} cannot move: Shoal does not hold service ${serviceId}; try again`);
}

function refuseTooLarge(view: ReadTx, group: TakeoverGroup): void {
  const others = storedGroups(view).filter(({ name }) => name !== group.name);
  const details = others.flatMap((other) => storedDetails(view, other));
  const ids = [...others, group].flatMap(({ serviceIds, networks }) => [serviceIds, networks]);
  const bytes = sum([...details, group.details, ...ids.flat()].map(({ length }) => length));
  if (bytes <= recordsBytesMax) return;
  throw refusal(
    `group ${group.name} cannot move: the saved specs of all groups would exceed ` +
      `${recordsBytesMax} bytes; move large values from environments into configs`,
  );
}

/** The caller decides about nodes that are down: Shoal cannot learn what runs on them. */
function mayRun(view: ReadTx, task: Task): boolean {
  const state = observedState(task);
  if (isTerminal(state)) return false;
  if (state < TaskState.ASSIGNED) return task.desiredState <= TaskState.COMPLETE;
  return !isLost(view.node.get(task.nodeId));
}

function runningServices(view: ReadTx, ids: readonly string[]): Service[] {
  return ids
    .flatMap((id) => view.service.get(id) ?? [])
    .filter(
      ({ id, runsInDocker }) =>
        !runsInDocker || view.task.where('service', id).some((task) => mayRun(view, task)),
    );
}

function refuseRunning(view: ReadTx, name: string, ids: readonly string[]): void {
  const running = runningServices(view, ids);
  if (running.length === 0) return;
  throw refusal(
    `group ${name} cannot return to Docker while Shoal may run tasks of ${namesOf(running)}: ` +
      `run "shoal takeover undo ${name}" again`,
  );
}

/** Waits for a while until the tasks of a leaving group have ended. The transaction checks again. */
async function awaitStop(
  { store, clock }: ControlDeps,
  { name, version }: RemoveTakeoverGroupRequest,
  signal: AbortSignal,
): Promise<void> {
  await poll(clock, { limitMs: stopWaitMs, pauseMs: stopPollMs, signal }, () => {
    const group = storedGroup(store.view, name);
    if (group?.version !== version || isReleasedIn(group.phase)) return true;
    return runningServices(store.view, group.serviceIds).length === 0;
  });
}

/** Before the takeover has finished, this leaves the group to Docker. */
export async function removeTakeoverGroup(
  deps: ControlDeps,
  request: RemoveTakeoverGroupRequest,
  signal: AbortSignal,
): Promise<void> {
  const { name, version } = request;
  await applyGroups(deps);
  await awaitStop(deps, request, signal);
  await deps.store.update((tx) => {
    const group = storedGroup(tx, name);
    if (group?.version !== version) throw outOfSequence(`group ${name}`);
    if (isTakingOver(tx)) {
      if (isReleasedIn(group.phase)) {
        throw refusal(`group ${name} runs in Shoal: run "shoal takeover undo ${name}"`);
      }
      refuseRunning(tx, name, group.serviceIds);
    }
    recordGroup(tx, 'remove-group', group);
    removeGroup(tx, name);
  });
}
