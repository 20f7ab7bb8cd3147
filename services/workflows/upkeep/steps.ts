/** The steps that upgrades and reboots share: asking the machines, and waiting for results. */

import { messageOf } from '#lib/errors';
import { Exit } from '#lib/process/exit';
import { durationText } from '#lib/text/units';
import { nsPerMs } from '#lib/time-units';
import type { NodeJson } from '#services/shared/api-types/cluster';
import { untilClear, type Wait } from '#services/shared/client/wait';
import { versionOf } from '#services/shared/service-spec/engine-version';
import {
  type Counts,
  isCatchingUp,
  isManager,
  isMissing,
  isSameAs,
  isUp,
  majorityProblem,
  nameOf,
  shortages,
} from './plan.ts';
import type { Member, Upkeep } from './types.ts';

/**
 * A daemon that cannot work mostly ends within seconds. Under a leader that does not tell whether a
 * manager has caught up, this is also its time for that.
 */
const steadyMs = 3_000;

export function refuse(problems: readonly string[]): void {
  if (problems.length === 0) return;
  const errors = [...problems, 'no node was changed'].map((problem) => new Error(problem));
  throw new AggregateError(errors, 'the checks have failed');
}

/** One machine after the other, because ssh may ask questions. */
export async function survey(upkeep: Upkeep, nodes: readonly NodeJson[]): Promise<Member[]> {
  const members: Member[] = [];
  const problems: string[] = [];
  for (const node of nodes) {
    upkeep.show(node, 'checking the machine');
    await upkeep.machines.read(node).then(
      (facts) => members.push({ node, facts }),
      (error: unknown) => problems.push(`node ${nameOf(node)}: ${messageOf(error)}`),
    );
  }
  refuse(problems);
  return members;
}

/** Repeats `look` until it has returned no obstacle for `holdMs`. An error is an obstacle. */
export function awaitStep(
  upkeep: Upkeep,
  node: NodeJson,
  what: string,
  look: () => Promise<string | undefined>,
  holdMs = 0,
): Promise<void> {
  const wait: Wait<void> = {
    limitMs: upkeep.timeoutMs,
    pace: 'slow',
    holdMs,
    onWait: (obstacle) => upkeep.show(node, `waiting for ${what}: ${obstacle}`),
    atLimit: (obstacle) => {
      throw new Error(
        `waited ${durationText(upkeep.timeoutMs * nsPerMs)} for ${what}: ${obstacle}`,
      );
    },
  };
  return untilClear(upkeep, wait, () =>
    look().catch((error: unknown) => {
      if (error instanceof Exit) throw error;
      return messageOf(error);
    }),
  );
}

/** Without this manager, commits could wait for one that is behind. So that one catches up first. */
export async function requireMajority(upkeep: Upkeep, node: NodeJson): Promise<void> {
  let nodes: readonly NodeJson[] = [];
  await awaitStep(upkeep, node, 'the other managers', async () => {
    nodes = await upkeep.swarm.nodes();
    const others = isManager(node) ? nodes.filter(({ ID }) => ID !== node.ID) : [];
    const behind = others.find((one) => isCatchingUp(one) && !isMissing(one));
    return behind && `${nameOf(behind)} has not caught up with the leader`;
  });
  const problem = majorityProblem(nodes, node);
  if (problem !== undefined) throw new Error(problem);
}

/** Asks the machine before the swarm: the client's own manager may be the one that is locked. */
export function awaitReturn(
  upkeep: Upkeep,
  node: NodeJson,
  goal: { readonly version?: string; readonly formerBootId?: string },
): Promise<void> {
  const { machines, swarm } = upkeep;
  const look = async (): Promise<string | undefined> => {
    const { bootId, state } = await machines.read(node);
    if (bootId === goal.formerBootId) return 'the machine has not rebooted yet';
    if (state === 'locked') await machines.unlock(node);
    if (state === '') return 'shoald does not answer yet; see "journalctl -u shoald" on the node';
    if (state !== 'active') return `its state is ${state}`;
    const now = (await swarm.nodes()).find(isSameAs(node));
    if (now !== undefined && isCatchingUp(now)) return 'it has not caught up with the leader';
    if (now === undefined || !isUp(now)) return 'the managers do not reach it';
    if (goal.version === undefined || versionOf(now) === goal.version) return undefined;
    return `it runs ${versionOf(now)}, not ${goal.version}`;
  };
  return awaitStep(upkeep, node, 'the node', look, steadyMs);
}

export function awaitServices(upkeep: Upkeep, node: NodeJson, before: Counts): Promise<void> {
  const look = async (): Promise<string | undefined> =>
    shortages(await upkeep.swarm.services(), before).join(', ') || undefined;
  return awaitStep(upkeep, node, 'the services', look);
}

/** Adds to a failure where the command has stopped, and how it goes on. */
export async function inTurn(node: NodeJson, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    const end = new Error(`stopped at node ${nameOf(node)}: repeat the command to continue`);
    if (error instanceof Exit) throw new Exit(error.code, end);
    const errors: unknown[] = error instanceof AggregateError ? error.errors : [error];
    throw new AggregateError([...errors, end], end.message);
  }
}
