/**
 * Recognizes services and containers that prune Docker. Docker cannot see that Shoal uses a volume,
 * and a moved group has only stopped containers there, so a prune deletes both. Pure.
 */
import { repositoryOf } from '#machine/images/match';
import type { Finding } from './finding.ts';

export const pruneWarning =
  'Do not prune Docker before "shoal takeover finish", and turn off cron jobs and timers that do.\n' +
  '"docker volume prune" and "docker system prune" delete the data and containers of moved groups.';

/** As a command of the client, and as a path of the API. */
const pruneCommand = /\b(system|volume|container|image|network)( +|s\/)prune\b/;
const pruningTool =
  /\/(docker-(gc|clean|cleanup|custodian|prune|(system|volume|image)-prune)(-[\w-]+)?|docuum|prunemate)$/;

/** `words` are its command and its environment, in which a scheduler may have the command. */
export function pruneNotes(
  image: string,
  words: readonly string[],
): Omit<Finding, 'Kind' | 'Name'>[] {
  // The match is one of a few fixed texts, so the finding shows nothing else of the environment.
  const command = pruneCommand.exec(words.join(' '))?.[0];
  if (command === undefined && !pruningTool.test(repositoryOf(image))) return [];
  const what = command === undefined ? 'is a tool that prunes Docker' : `runs "${command}"`;
  const problem = `It ${what}, which can delete the data, containers or images of moved groups`;
  const remedy = 'Remove it in Docker, and create it again after `shoal takeover finish`';
  return [{ Text: problem, Remedy: remedy, Harm: 'data', Refuses: true, BlocksAllGroups: true }];
}
