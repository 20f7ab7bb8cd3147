/** `shoal backup target`: names the restic repositories of the swarm. */

import type { Command } from 'commander';
import { ago } from '#lib/text/human';
import { compareNatural } from '#lib/text/natural';
import { warningText } from '#lib/text/warning';
import type { Finding } from '#model/base/finding';
import type { BackupTargetJson, SavedTargetJson } from '#services/shared/api-types/backups';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { path } from '#services/shared/client/api';
import { dataReferences } from '#services/workflows/deploy/service/references';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type ListOptions, printList } from '../../output/list.ts';
import { requireConsent } from '../../terminal/consent.ts';
import { changeEach } from '../each.ts';
import { addInspect } from '../inspect.ts';

export const targetsPath = '/shoal/v1/backup-targets';

interface SpecFlags {
  readonly url?: string;
  readonly passwordSecret?: string;
  readonly secret?: string;
  readonly schedule?: string;
  readonly keep?: string;
  readonly checkSchedule?: string;
  readonly yes?: boolean;
}

export function routeOf(name: string): string {
  return `${targetsPath}${path`/${name}`}`;
}

function bodyOf({ url, passwordSecret, secret, schedule, keep, checkSchedule }: SpecFlags) {
  return {
    URL: url,
    PasswordSecret: passwordSecret,
    Secret: secret,
    Schedule: schedule,
    Keep: keep,
    CheckSchedule: checkSchedule,
  };
}

/** The backups have all volumes and all secrets of the swarm. */
async function agreeToReaders(
  context: Context,
  flags: SpecFlags,
  before: () => Promise<Partial<BackupTargetJson>>,
): Promise<void> {
  const given = [flags.passwordSecret, flags.secret].flatMap((name) => name || []);
  if (given.length === 0) return;
  const { PasswordSecret, Secret } = await before();
  const services = await context.client().get<ServiceJson[]>('/services');
  const added = [...new Set(given)].filter((name) => name !== PasswordSecret && name !== Secret);
  const findings = added.flatMap((Name): Finding[] => {
    const readers = services
      .filter(({ Spec }) =>
        dataReferences(Spec).some((one) => one.kind === 'secret' && one.name === Name),
      )
      .map(({ Spec }) => Spec.Name);
    if (readers.length === 0) return [];
    const Text = `the tasks of ${readers.sort().join(', ')} would get access to the backups, because they can read secret ${Name}`;
    const Remedy = 'Give the target a secret of its own';
    return [{ Kind: 'shared-secret', Name, Text, Remedy, Harm: 'access' }];
  });
  await requireConsent(context, flags, findings);
}

function printSaved(context: Context, { Target, Warnings }: SavedTargetJson): void {
  for (const warning of Warnings) context.note(warningText(warning));
  context.print(`${Target.Name}\n`);
}

async function create(context: Context, Name: string, flags: SpecFlags): Promise<void> {
  await agreeToReaders(context, flags, async () => ({}));
  const body = { Name, ...bodyOf(flags) };
  const saved = await context.client().post<SavedTargetJson>(`${targetsPath}/create`, { body });
  const done = saved.IsNew ? 'Created a restic repository' : 'Opened the restic repository';
  context.note(`${done} at ${saved.Target.URL}\n`);
  printSaved(context, saved);
}

async function update(context: Context, name: string, flags: SpecFlags): Promise<void> {
  await agreeToReaders(context, flags, () => context.client().get(routeOf(name)));
  const options = { body: bodyOf(flags) };
  printSaved(context, await context.client().post(`${routeOf(name)}/update`, options));
}

function columns(nowMs: number, all: readonly BackupTargetJson[]): Column<BackupTargetJson>[] {
  return [
    { name: 'Name', cell: ({ Name }) => Name },
    { name: 'URL', cell: ({ URL }) => URL },
    {
      name: 'LastStateBackup',
      cell: ({ LastStateBackup }) => LastStateBackup?.Time ?? '',
      shown: ({ LastStateBackup }) => ago(nowMs, LastStateBackup?.Time) || 'never',
    },
    {
      head: 'LAST CHECK',
      name: 'CheckedAt',
      cell: ({ CheckedAt = '' }) => CheckedAt,
      shown: ({ CheckedAt }) => ago(nowMs, CheckedAt) || 'never',
    },
    {
      name: 'Warning',
      cell: ({ Warning = '' }) => Warning,
      hidden: all.every(({ Warning }) => Warning === undefined),
    },
    { name: 'Schedule', cell: ({ Schedule }) => Schedule, hidden: true },
    { name: 'Keep', cell: ({ Keep }) => Keep, hidden: true },
  ];
}

async function list(context: Context, flags: ListOptions): Promise<void> {
  const all = await context.client().get<BackupTargetJson[]>(targetsPath);
  all.sort((a, b) => compareNatural(a.Name, b.Name));
  printList(context, all, columns(context.nowMs(), all), ({ Name }) => Name, flags);
}

function addSpecOptions(command: ShoalCommand, isNew: boolean): ShoalCommand {
  const add = isNew ? 'requiredOption' : 'option';
  command[add]('--url <string>', 'Repository: s3:…, sftp:…, rest:… or a directory on all nodes');
  command[add]('--password-secret <string>', 'Secret with the password of the repository');
  return command
    .option('--secret <string>', 'Secret with the credentials of the storage')
    .option('--schedule <cron>', "When to back up the cluster's state (default: hourly), or off")
    .option('--keep <rules>', "Backups of the cluster's state to keep (daily=7,weekly=4)")
    .option('--check-schedule <cron>', 'When to check the repository (default: daily), or off')
    .option('-y, --yes', 'Go on without asking if services can read one of the secrets');
}

export function targetCommand(context: Context): Command {
  const target = new ShoalCommand('target').description('Manage the repositories for backups');
  addSpecOptions(target.command('create'), true)
    .summary('Create a backup target')
    .description(
      'Create a backup target, and its restic repository if there is none. Keep the password ' +
        'outside the swarm, too: nothing can be restored without it. --secret has the lines ' +
        'AWS_ACCESS_KEY_ID=… and AWS_SECRET_ACCESS_KEY=… for S3, RESTIC_REST_USERNAME=… and ' +
        'RESTIC_REST_PASSWORD=… for REST, or a private key and the output of ssh-keyscan for SFTP.',
    )
    .argument('<name>')
    .examples(
      'shoal backup target create nas --url /mnt/nas/shoal --password-secret key',
      'shoal backup target create offsite --url s3:s3.example.com/backups \\',
      '  --password-secret key --secret s3-credentials',
    )
    .action((name: string, flags: SpecFlags) => create(context, name, flags));
  target
    .command('ls')
    .alias('list')
    .description('List backup targets')
    .option('-q, --quiet', 'Print only names')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal backup target ls')
    .action((flags: ListOptions) => list(context, flags));
  addInspect(target, context, (name) => context.client().get(routeOf(name)))
    .description('Show the details of backup targets')
    .argument('<target...>')
    .examples("shoal backup target inspect --format '{{.URL}}' offsite");
  addSpecOptions(target.command('update'), false)
    .summary('Update a backup target')
    .description(
      'Update a backup target. An empty value resets --secret, --keep and the schedules.',
    )
    .argument('<target>')
    .examples('shoal backup target update offsite --keep daily=14,monthly=12')
    .action((name: string, flags: SpecFlags) => update(context, name, flags));
  target
    .command('rm')
    .alias('remove')
    .description('Remove backup targets; their repositories stay')
    .argument('<target...>')
    .examples('shoal backup target rm offsite')
    .action((names: string[]) =>
      changeEach(context, names, (name) => context.client().delete(routeOf(name))),
    );
  return target;
}
