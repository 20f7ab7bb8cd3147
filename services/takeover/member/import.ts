/** Brings Docker's state into Shoal: all of it at the first `start`, and its changes at later ones. */

import { warningText } from '#lib/text/warning';
import { firstState } from '#manager/sources/takeover/first-state';
import type { Finding } from '#services/daemon/takeover/finding';
import { isBlocking } from '#services/daemon/takeover/finding';
import type { Inventory, Progress } from '#services/daemon/takeover/steps';
import type { Client } from '#services/shared/client/client';
import { formatHostPort } from '#services/shared/host/address';
import type { TakeoverContext } from '../context.ts';
import { ShoalTakeover } from '../shoal.ts';
import type { DockerState } from '../state/types.ts';
import { type MemberDeps, noteFindings } from './deps.ts';
import { enterFirst, type LocalEngine } from './local-node.ts';
import type { DockerNode } from './nodes.ts';

/** What `start` has found on this machine. */
export interface Start {
  readonly context: TakeoverContext;
  readonly deps: MemberDeps;
  readonly shoal: Client;
  readonly engine: Client;
  readonly local: LocalEngine;
  readonly state: DockerState;
  readonly nodes: readonly DockerNode[];
  readonly progress: Progress;
}

function refuseBlocked(context: TakeoverContext, blockers: readonly Finding[]): void {
  if (blockers.length === 0) return;
  noteFindings(context, 'These block the takeover:', blockers);
  throw new Error('nothing was changed: apply the remedies above, then repeat this command');
}

/** Makes this node the first manager. Changes nothing while anything blocks. */
export async function importState(start: Start, port: number): Promise<void> {
  const { context, deps, shoal, engine, local, state, progress } = start;
  const { store, findings } = deps.convertState(state.store, [await deps.readInventory(engine)]);
  refuseBlocked(context, findings.filter(isBlocking));
  const kept = await deps.adoptOptions({ engine, shoal }, deps.clock, progress);
  noteFindings(context, 'These settings differ:', kept);
  const { nodeId } = local.member;
  const others = start.nodes
    .filter(({ id, isManager, host }) => isManager && id !== nodeId && host !== '')
    .map(({ host }) => formatHostPort({ host, port }));
  progress("importing Docker's state, with all services held");
  await enterFirst(shoal, local, { port, others }, firstState(store, { phase: 'moving', nodeId }));
}

/**
 * Takes what has changed in Docker since the import, new nodes included. A service or container that
 * blocks by now keeps only its group from moving.
 */
export async function importChanges(
  start: Start,
  inventories: readonly Inventory[],
): Promise<void> {
  const { context, deps, shoal, state, progress } = start;
  const { store, findings } = deps.convertState(state.store, inventories);
  refuseBlocked(
    context,
    findings.filter(isBlocking).filter(({ Kind }) => Kind === 'swarm' || Kind === 'node'),
  );
  progress("the takeover has been started before: taking Docker's changes");
  for (const { subject, problem } of await new ShoalTakeover(shoal).sync(store)) {
    context.note(warningText(`${subject}: ${problem}`));
  }
}
