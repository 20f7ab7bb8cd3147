/** `shoal backup check` and `repair`: ask the leader, wait, and say what it has found. */

import { visible } from '#lib/text/visible';
import type { BackupsJson, BackupTargetJson } from '#services/shared/api-types/backups';
import { type Follower, following, throwAll } from '#services/workflows/volume-operations/follow';
import { backupId, backupTime } from '#services/workflows/volume-operations/text';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { requireConsent } from '../../terminal/consent.ts';
import { routeOf, targetsPath } from './target.ts';

interface CheckFlags {
  readonly readData?: boolean;
  readonly remove?: boolean;
  readonly yes?: boolean;
  readonly quiet?: boolean;
}

const goesOn = 'The leader goes on in the background: "shoal backup target ls" shows the result.';

function awaitEnd(follower: Follower, name: string): Promise<BackupTargetJson> {
  return follower.until(async () => {
    const target = await follower.read<BackupTargetJson>(routeOf(name));
    if (target.Pending === undefined) return target;
    const verb = target.Pending === 'repair' ? 'repairing' : 'checking';
    return follower.waitingFor([{ key: name, text: `${verb} target ${name}` }]);
  });
}

/** Returns the targets as they are afterwards. */
async function run(
  context: Context,
  verb: 'check' | 'repair',
  names: readonly string[],
  flags: CheckFlags,
  Remove?: readonly string[],
): Promise<BackupTargetJson[]> {
  const body = { ReadData: flags.readData, Remove };
  for (const name of names) await context.client().post(`${routeOf(name)}/${verb}`, { body });
  return following(context, flags, goesOn, async (follower) => {
    const ended: BackupTargetJson[] = [];
    for (const name of names) ended.push(await awaitEnd(follower, name));
    return ended;
  });
}

function missingText(names: readonly string[]): string {
  const remedy = 'run "shoal backup run" to make a new one';
  return `it lacks the last backup of ${visible(names.join(', '))}: ${remedy}`;
}

/** Prints the good news, and throws the bad. */
function report(context: Context, targets: readonly BackupTargetJson[]): void {
  const failures = targets.flatMap(({ Name, CheckError, Damage, Warning, MissingVolumes }) => {
    const problem =
      CheckError ?? (Damage && Warning) ?? (MissingVolumes && missingText(MissingVolumes));
    if (problem !== undefined) return new Error(`target ${Name}: ${problem}`);
    context.print(`No damage was found in target ${Name}\n`);
    return [];
  });
  throwAll(failures);
}

async function check(context: Context, named: readonly string[], flags: CheckFlags): Promise<void> {
  const all = named.length > 0 ? [] : await context.client().get<BackupTargetJson[]>(targetsPath);
  const names = [...named, ...all.map(({ Name }) => Name)];
  if (names.length === 0) {
    throw new Error('the swarm has no backup target: create one with "shoal backup target create"');
  }
  report(context, await run(context, 'check', names, flags));
}

async function agreeToRemoval(
  context: Context,
  target: string,
  ids: readonly string[],
  flags: CheckFlags,
): Promise<void> {
  const { Backups } = await context.client().get<BackupsJson>('/shoal/v1/backups', { target });
  const lines = ids.map((ID) => {
    const backup = Backups.find((one) => one.ID === ID);
    if (backup === undefined) return `  ${ID}\n`;
    return `  ${backupId(backup)} of ${backup.VolumeName ?? "the cluster's state"}, made at ${backupTime(backup)}\n`;
  });
  context.note(`These backups lack data:\n${lines.join('')}`);
  const Text = 'they are removed, with the files that plain restic could still get from them';
  await requireConsent(context, flags, [
    { Kind: 'damaged-backups', Name: target, Text, Remedy: '', Harm: 'data' },
  ]);
}

async function repair(context: Context, name: string, flags: CheckFlags): Promise<void> {
  const repaired = await run(context, 'repair', [name], flags);
  const [{ Damage, CheckError } = {}] = repaired;
  const ids = flags.remove === true && CheckError === undefined ? (Damage?.BackupIDs ?? []) : [];
  if (ids.length === 0) return report(context, repaired);
  await agreeToRemoval(context, name, ids, flags);
  report(context, await run(context, 'repair', [name], flags, ids));
}

export function addChecks(backup: ShoalCommand, context: Context): void {
  backup
    .command('check')
    .summary('Look for damage in backup targets')
    .description(
      'Check that the named targets, or all, have every file that their backups need. Backups ' +
        'and restores go on meanwhile.',
    )
    .argument('[target...]')
    .option('--read-data', 'Also download all data, and check its content')
    .option('-q, --quiet', 'Do not show progress')
    .examples('shoal backup check', 'shoal backup check offsite --read-data')
    .action((names: string[], flags: CheckFlags) => check(context, names, flags));
  backup
    .command('repair')
    .summary('Repair a damaged backup target')
    .description(
      'Rebuild the index of a damaged target, so that new backups are complete, and check it. It ' +
        'waits for the backups and restores that use the target. Only --remove deletes backups.',
    )
    .argument('<target>')
    .option('--remove', 'List the backups that still lack data, and remove them')
    .option('-y, --yes', 'Go ahead without asking')
    .option('-q, --quiet', 'Do not show progress')
    .examples('shoal backup repair offsite', 'shoal backup repair offsite --remove')
    .action((name: string, flags: CheckFlags) => repair(context, name, flags));
}
