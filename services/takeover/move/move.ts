/**
 * Moves groups from Docker to Shoal. A group's record goes through these phases, and is removed at
 * the end of the last. Each phase is saved before its work begins, and its work can be repeated.
 *
 *     leaving-docker → entering-shoal → shoal
 *           ↓                ↓            ↓
 *     entering-docker  ←  leaving-shoal ←─┘
 *
 * Only an undo that a node refuses goes back, from leaving-shoal to entering-shoal.
 */

import { messageOf } from '#lib/errors';
import type { Finding } from '#model/base/finding';
import { pruneWarning } from '#services/daemon/takeover/pruning';
import type { Group } from '../plan/types.ts';
import type { GroupRecord, Versioned } from '../record.ts';
import { Claim } from './claim.ts';
import { enterShoal } from './enter-shoal.ts';
import { extentFindings } from './extent.ts';
import { checkReturn, giveBack, runsInShoal } from './give-back.ts';
import { leaveDocker, parkAgain, type Synced, stopLimitMs } from './leave-docker.ts';
import { moveHarms } from './move-harms.ts';
import { groupsNamed, unknownName } from './names.ts';
import { prepareMove, surveyNow } from './prepare.ts';
import { intrudersOf } from './status.ts';
import { readGroup, readGroups } from './stored.ts';
import type { Survey, Systems } from './systems.ts';
import { Halt, interruption, isHalt, retried } from './waiting.ts';

/** A deployment during a move starts the move again. */
const attemptsMax = 3;

/** The group was stopped, and the move has failed. Its message says where the group is now. */
export class FailedMove extends Error {
  readonly isInterrupted: boolean;

  constructor(message: string, cause: unknown) {
    super(message, { cause });
    this.isInterrupted = isHalt(cause, 'interrupted');
  }
}

/** Gives the group back after `cause`. Throws, unless the move should start again. */
async function retreat(claim: Claim, cause: unknown, timeoutMs: number): Promise<void> {
  if (isHalt(cause, 'superseded')) throw new FailedMove(messageOf(cause), cause);
  const { systems, name } = claim;
  const failed = (outcome: string): FailedMove =>
    new FailedMove(`group ${name} has not moved: ${messageOf(cause)}\n${outcome}`, cause);
  claim.say(`undoing the move: ${messageOf(cause)}`);
  let problem: string | undefined;
  try {
    // A write of the record that has failed may still have taken effect.
    await retried(systems, () => claim.confirm());
    if (runsInShoal(claim.record)) await checkReturn(systems, claim.record, [claim.record], false);
    problem = await giveBack(claim, { timeoutMs, anywhere: false });
  } catch (error) {
    const remedy = `Run "shoal takeover undo ${name}" or "shoal takeover move ${name}".`;
    throw failed(`It has not returned to Docker either: ${messageOf(error)}\n${remedy}`);
  }
  if (problem !== undefined) throw failed(`It is back in Docker, but does not run: ${problem}`);
  if (!isHalt(cause, 'changed')) throw failed('It runs in Docker again.');
}

/** Returns false if the group has changed, and is back in Docker. */
function cross(
  systems: Systems,
  stored: Versioned<GroupRecord>,
  synced: Synced | undefined,
  timeoutMs: number,
): Promise<boolean> {
  return systems.withInterrupt(async (interrupted) => {
    const claim = await Claim.take(systems, stored);
    const stoppedMs = systems.monotonicMs();
    try {
      if (claim.record.phase === 'leaving-docker') {
        await leaveDocker(claim, synced, timeoutMs, interrupted);
      }
      const seconds = ((await enterShoal(claim, timeoutMs, interrupted)) - stoppedMs) / 1000;
      if (interrupted.aborted) throw interruption();
      claim.say(`runs in Shoal${synced ? ` after ${seconds.toFixed(1)} s` : ''}`);
      return true;
    } catch (error) {
      const isCancelled = interrupted.aborted && isHalt(error, 'changed');
      await retreat(claim, isCancelled ? interruption() : error, timeoutMs);
      return false;
    }
  });
}

/** Stops what has been started in Docker since the group moved. */
async function keepParked(
  systems: Systems,
  stored: Versioned<GroupRecord>,
  timeoutMs: number,
): Promise<void> {
  const intruders = await retried(systems, () => intrudersOf(systems, [stored.value]));
  if (intruders.length === 0) return;
  const claim = await Claim.take(systems, stored);
  await claim.until(stopLimitMs(claim.record, timeoutMs), () => parkAgain(claim));
  if (intruders.some(({ kind }) => kind === 'container')) await claim.containers('parkContainers');
  claim.say('runs only in Shoal again');
}

/** Continues from the phase that a record has. Returns false if the group is now in Docker. */
async function resume(
  systems: Systems,
  stored: Versioned<GroupRecord>,
  timeoutMs: number,
): Promise<boolean> {
  const { phase, group } = stored.value;
  switch (phase) {
    case 'shoal':
      await keepParked(systems, stored, timeoutMs);
      return true;
    case 'leaving-docker':
    case 'entering-shoal':
      systems.say(`${group.name}: continuing an interrupted move`);
      return cross(systems, stored, undefined, timeoutMs);
    case 'leaving-shoal':
    case 'entering-docker': {
      systems.say(`${group.name}: completing an interrupted undo first`);
      const problem = await giveBack(await Claim.take(systems, stored), {
        timeoutMs,
        anywhere: false,
      });
      if (problem !== undefined) systems.say(`${group.name}: ${problem}`);
      return false;
    }
  }
}

/** `fresh` is a survey that was read just now, if there is one. */
async function moveGroup(
  systems: Systems,
  name: string,
  fresh: Survey | undefined,
  timeoutMs: number,
): Promise<void> {
  const stored = await readGroup(systems, name);
  if (stored !== undefined && (await resume(systems, stored, timeoutMs))) return;
  let survey = stored === undefined ? fresh : undefined;
  for (let attempt = 1; attempt <= attemptsMax; attempt++) {
    systems.say(`${name}: preparing`);
    survey ??= await surveyNow(systems);
    const { record, survey: latest } = await prepareMove(systems, name, survey, timeoutMs);
    const synced = { survey: latest, homes: record.homes };
    if (await cross(systems, { value: record, version: 0 }, synced, timeoutMs)) return;
    survey = undefined;
  }
  const what = `group ${name} changed in Docker during each of ${attemptsMax} moves`;
  throw new Halt('failed', `${what}, and runs there: pause its deployments, and try again`);
}

/** The groups with this name, or all, and the harm that their moves do. */
async function chosenGroups(
  systems: Systems,
  name: string | undefined,
  survey: Survey,
  moved: readonly string[],
): Promise<{ groups: readonly Group[]; findings: readonly Finding[] }> {
  const services =
    name === undefined ? [] : await retried(systems, () => systems.docker.services());
  const groups = name === undefined ? survey.groups : groupsNamed(name, survey.groups, services);
  const inDocker = groups.filter((group) => !moved.includes(group.name));
  const harms = moveHarms(inDocker, survey);
  if (name === undefined) return { groups, findings: harms };
  if (groups.length === 0) throw unknownName(name);
  const extent = inDocker.flatMap((group) => extentFindings(name, group, survey, services));
  return { groups, findings: [...extent, ...harms] };
}

/**
 * Moves the groups with this name, or all. A group that cannot begin to move is skipped and reported
 * at the end; a move that fails ends the command. Returns the names of the groups.
 */
export async function moveGroups(
  systems: Systems,
  name: string | undefined,
  timeoutMs: number,
): Promise<string[]> {
  const begun = (await readGroups(systems)).map(({ value }) => value);
  // An interrupted group may be stopped, so it does not wait for a survey.
  const urgent = begun.filter(({ phase, group }) => {
    return phase !== 'shoal' && (name === undefined || group.name === name);
  });
  const moved = begun.filter(({ phase }) => phase === 'shoal').map(({ group }) => group.name);
  let hasWarned = false;
  const moveOne = async (one: string, fresh: Survey | undefined): Promise<void> => {
    await moveGroup(systems, one, fresh, timeoutMs);
    if (hasWarned || moved.includes(one)) return;
    hasWarned = true;
    for (const line of pruneWarning.split('\n')) systems.say(line);
  };
  for (const { group } of urgent) await moveOne(group.name, undefined);
  if (name !== undefined && urgent.length > 0) return [name];
  const first = await surveyNow(systems);
  const { groups, findings } = await chosenGroups(systems, name, first, moved);
  await systems.consent(findings);
  // A question takes time.
  let survey = findings.length === 0 ? first : undefined;
  const refusals: unknown[] = [];
  for (const group of groups) {
    try {
      await moveOne(group.name, survey);
    } catch (error) {
      refusals.push(error);
      if (error instanceof FailedMove) break;
    }
    survey = undefined;
  }
  if (refusals.length > 0) throw refusals.length === 1 ? refusals[0] : new AggregateError(refusals);
  return groups.map((group) => group.name);
}
