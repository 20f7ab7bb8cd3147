/** Gives groups back to Docker. */

import { messageOf } from '#lib/errors';
import type { Finding, Harm } from '#model/base/finding';
import type { GroupRecord, Versioned } from '../record.ts';
import { Claim } from './claim.ts';
import { checkReturn, giveBack, type ReturnOptions, runsInShoal } from './give-back.ts';
import { dataLossesOf } from './keep.ts';
import { groupsNamed, unknownName } from './names.ts';
import { surveyNow } from './prepare.ts';
import { readGroups } from './stored.ts';
import type { Systems } from './systems.ts';
import { isHalt, retried } from './waiting.ts';
import { lossesOf } from './way-back.ts';

function lossFindings(
  Name: string,
  changes: readonly string[],
  data: readonly string[],
): Finding[] {
  const finding = (Kind: string, Harm: Harm, Text: string): Finding => ({
    Kind,
    Name,
    Text,
    Remedy: '',
    Harm,
  });
  return [
    ...changes.map((text) => finding('lost-change', 'value', `the undo loses a change: ${text}`)),
    ...data.map((text) => finding('left-data', 'data', text)),
  ];
}

async function chosenGroups(
  systems: Systems,
  name: string | undefined,
): Promise<readonly Versioned<GroupRecord>[]> {
  const stored = await readGroups(systems);
  if (name === undefined) return stored;
  const services = await retried(systems, () => systems.docker.services());
  const moved = stored.map(({ value }) => value.group);
  const named = groupsNamed(name, moved, services);
  const isKnown = async (): Promise<boolean> =>
    groupsNamed(name, (await surveyNow(systems)).groups, services).length > 0;
  if (named.length === 0 && !(await isKnown())) throw unknownName(name);
  return stored.filter(({ value }) => named.includes(value.group));
}

async function undoGroup(
  systems: Systems,
  stored: Versioned<GroupRecord>,
  options: ReturnOptions,
): Promise<void> {
  const { name } = stored.value.group;
  let problem: string | undefined;
  try {
    problem = await systems.withInterrupt(async (interrupted) => {
      const note = `${name}: the undo goes on; a second Ctrl-C may leave the group stopped`;
      interrupted.addEventListener('abort', () => systems.say(note));
      return giveBack(await Claim.take(systems, stored), options);
    });
  } catch (cause) {
    if (isHalt(cause, 'superseded')) throw cause;
    const remedy = `Run "shoal takeover undo ${name}" again.`;
    const message = `group ${name} has not returned to Docker: ${messageOf(cause)}\n${remedy}`;
    throw new Error(message, { cause });
  }
  if (problem !== undefined) {
    throw new Error(`group ${name} is back in Docker, but does not run: ${problem}`);
  }
  systems.say(`${name}: runs in Docker`);
}

/**
 * Gives back the groups with this name, or all. Nothing stops unless all of them can return. Returns
 * their names.
 */
export async function undoGroups(
  systems: Systems,
  name: string | undefined,
  options: ReturnOptions,
): Promise<string[]> {
  const chosen = await chosenGroups(systems, name);
  const returning = chosen.map(({ value }) => value);
  const running = chosen.filter(({ value }) => runsInShoal(value));
  const failures: unknown[] = [];
  // A group that is on its way does not run, so it goes first and does not wait for the checks.
  for (const stored of chosen.filter((one) => !running.includes(one))) {
    await undoGroup(systems, stored, options).catch((error: unknown) => failures.push(error));
  }
  const findings: Finding[] = [];
  for (const { value } of failures.length === 0 ? running : []) {
    try {
      const views = await checkReturn(systems, value, returning, options.anywhere);
      const data = await dataLossesOf(systems, value, views);
      findings.push(...lossFindings(value.group.name, lossesOf(value, views), data));
    } catch (error) {
      failures.push(error);
    }
  }
  if (failures.length > 0) throw failures.length === 1 ? failures[0] : new AggregateError(failures);
  await systems.consent(findings);
  for (const stored of running) await undoGroup(systems, stored, options);
  return returning.map(({ group }) => group.name);
}
