/**
 * Recognizes commands and tools that prune Docker. Docker cannot see that Shoal uses a volume,
 * and a moved group has only stopped containers there, so a prune deletes both. Pure.
 */
import { repositoryOf } from '#machine/images/match';
import type { Finding } from './finding.ts';

export const pruneWarning =
  'Do not prune Docker before "shoal takeover finish", and turn off cron jobs and timers that do.\n' +
  '"docker volume prune" and "docker system prune" delete the data and containers of moved groups.';

/** As a command of the client, and as a path of the API. Other engines have the same commands. */
const pruneCommand =
  /(?<!\b(?:podman|nerdctl|shoal)\s+)\b(system|volume|container|image|network)(\s+|s\/)prune\b/;
/** What scripts did before there was a prune: they remove what a list prints. */
const removals: readonly (readonly [string, RegExp, RegExp])[] = [
  ['volume rm', /\bvolume\s+(rm|remove)\b/, /\bvolume\s+(ls|list)\b/],
  ['docker rm', /\bdocker\s+(container\s+)?rm\b/, /\bdocker\s+(ps|container\s+ls)\b/],
];
const pruningTool =
  /\/(docker-(gc|clean|cleanup|custodian|prune|(system|volume|image)-prune)(-[\w-]+)?|docuum|prunemate)$/;

export const pruneRisk = 'which can delete the data, containers or images of moved groups';

/** The result is one of a few fixed texts, so a finding shows nothing else of the line. */
export function pruneCommandIn(line: string): string | undefined {
  const removal = removals.find(([, remove, list]) => remove.test(line) && list.test(line));
  return pruneCommand.exec(line)?.[0].replace(/\s+/, ' ') ?? removal?.[0];
}

export function isPruningTool(image: string): boolean {
  return pruningTool.test(repositoryOf(image));
}

export function pruneNote(problem: string, remedy: string): Omit<Finding, 'Kind' | 'Name'> {
  return { Text: problem, Remedy: remedy, Harm: 'data', Refuses: true, BlocksAllGroups: true };
}

/** `words` are its command and its environment, in which a scheduler may have the command. */
export function pruneNotes(
  image: string,
  words: readonly string[],
): Omit<Finding, 'Kind' | 'Name'>[] {
  const command = pruneCommandIn(words.join(' '));
  if (command === undefined && !isPruningTool(image)) return [];
  const what = command === undefined ? 'is a tool that prunes Docker' : `runs "${command}"`;
  const remedy = 'Remove it in Docker, and create it again after `shoal takeover finish`';
  return [pruneNote(`It ${what}, ${pruneRisk}`, remedy)];
}
