/** `shoal cluster`: backs up the cluster to one encrypted file, and restores it. */

import { createReadStream } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { type Command, Option } from 'commander';
import type { Chunks } from '#lib/chunks';
import { unlessMissing } from '#lib/errors';
import { decodeLoosely } from '#lib/text/text-file';
import { hasStatus } from '#services/shared/client/api';
import { saveFile } from '#services/shared/client/save-file';
import type { RebuildFlags } from '#services/workflows/rebuild/flags';
import type { RebuildContext } from '#services/workflows/rebuild/load';
import { rebuild } from '#services/workflows/rebuild/rebuild';
import { ShoalCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { withQuestions } from '../terminal/consent.ts';
import { restoreFromTarget, type TargetFlags, targetRequestOf } from './cluster-from-target.ts';
import {
  newPassphrase,
  type PassphraseFlags,
  passphraseSpellings,
  passphraseVariable,
} from './cluster-passphrase.ts';
import { addRebuildOptions, isRebuild } from './cluster-rebuild.ts';
import { attachExec } from './container/exec.ts';
import { unlockKeyOption } from './takeover/flags.ts';
import { loadTakeover, takeoverContext } from './takeover/load.ts';
import { noteEndedAccess } from './user/restored.ts';

interface BackupFlags extends PassphraseFlags {
  readonly force?: boolean;
}

interface RestoreFlags extends PassphraseFlags, TargetFlags, RebuildFlags {
  readonly fromTarget?: string;
  readonly fromDocker?: string;
  readonly unlockKeyFile?: string;
  readonly force?: boolean;
}

function headerOf(passphrase: string): Readonly<Record<string, string>> {
  return { 'shoal-passphrase': Buffer.from(passphrase).toString('base64') };
}

async function backup(context: Context, file: string, flags: BackupFlags): Promise<void> {
  if (flags.force !== true && (await unlessMissing(stat(file))) !== undefined) {
    throw new Error(`${file} already exists: choose another name, or use --force`);
  }
  const headers = headerOf(await newPassphrase(context, flags));
  const answer = await context.client().open('POST', '/shoal/v1/cluster/backup', { headers });
  await saveFile(file, answer);
  context.print(`${file}\n`);
  context.note('Keep the passphrase elsewhere: without it the backup is useless.\n');
}

async function sendBackup(
  context: Context,
  content: Chunks,
  passphrase: string,
  { advertiseAddr, listenAddr }: RestoreFlags,
): Promise<void> {
  const { NodeID } = await context.client().post<{ NodeID: string }>('/shoal/v1/cluster/restore', {
    headers: headerOf(passphrase),
    query: { advertiseAddr, listenAddr },
    stream: content,
  });
  context.print(`Swarm restored: current node (${NodeID}) is now its only manager.\n`);
}

async function restoreFile(context: Context, file: string, flags: RestoreFlags): Promise<void> {
  // The file may be a pipe, and is sent once for each spelling of the passphrase.
  const content: Chunks = await createReadStream(file).toArray();
  const spellings = await passphraseSpellings(context, flags);
  for (const passphrase of spellings) {
    try {
      await sendBackup(context, content, passphrase, flags);
      break;
    } catch (error) {
      if (passphrase === spellings.at(-1) || !hasStatus(error, 400)) throw error;
    }
  }
  context.note(
    'The nodes of the backup are shown as Down: let the machines join again, then remove these entries.\n',
  );
}

async function restoreDocker(context: Context, folder: string, flags: RestoreFlags): Promise<void> {
  const { backupFromDocker } = await loadTakeover();
  const { content, passphrase, advice } = await backupFromDocker(
    takeoverContext(context),
    folder,
    flags,
  );
  await sendBackup(context, content, passphrase, flags).catch((error: unknown) => {
    if (!hasStatus(error, 404)) throw error;
    throw new Error(`${context.client().host} is not a shoald: give Shoal's socket with -H`);
  });
  context.note(advice);
}

function rebuildContext(context: Context): RebuildContext {
  return {
    ...withQuestions(context),
    runExec: (id) => attachExec(context, id, { hasTerminal: false, hasInput: false }),
  };
}

async function restore(
  context: Context,
  file: string | undefined,
  flags: RestoreFlags,
): Promise<void> {
  const { fromDocker, fromTarget, unlockKeyFile, force, passphraseFile } = flags;
  const [source, ...others] = [file, fromDocker, fromTarget].filter((each) => each !== undefined);
  if (source === undefined || others.length > 0) {
    throw new Error(
      'give either the file of a backup, or --from-docker with a folder, or --from-target with a URL',
    );
  }
  const targetFlags = [flags.passwordFile, flags.secretFile, flags.at, flags.id];
  if (fromTarget === undefined && targetFlags.some((flag) => flag !== undefined)) {
    throw new Error('--password-file, --secret-file, --at and --id need --from-target');
  }
  if (isRebuild(flags) && fromTarget === undefined) {
    throw new Error('--replace, --rehearse and --dry-run need --from-target');
  }
  if (fromDocker !== undefined) return restoreDocker(context, source, flags);
  if (unlockKeyFile !== undefined || force === true) {
    throw new Error('--unlock-key-file and --force need --from-docker');
  }
  if (fromTarget === undefined) await restoreFile(context, source, flags);
  else {
    const former = passphraseFile === undefined ? undefined : await readFile(passphraseFile);
    const passphrase = former && decodeLoosely(former).trim();
    const request = await targetRequestOf(context, source, flags, passphrase);
    if (isRebuild(flags)) await rebuild(rebuildContext(context), request, flags);
    else await restoreFromTarget(context, request, flags);
  }
  await noteEndedAccess(context);
}

export function clusterCommand(context: Context): Command {
  const cluster = new ShoalCommand('cluster').description('Back up and restore the cluster');
  const passphrase = `File whose first line is the passphrase (default $${passphraseVariable}, else a prompt)`;
  cluster
    .command('backup')
    .description('Write the state of the cluster to an encrypted file')
    .argument('<file>')
    .option('--passphrase-file <file>', passphrase)
    .option('-f, --force', 'Overwrite an existing file')
    .examples('shoal cluster backup --passphrase-file secret.txt swarm.backup')
    .action((file: string, flags: BackupFlags) => backup(context, file, flags));
  const restoring = cluster
    .command('restore')
    .summary('Restore a backup on this node')
    .description(
      'Restore a backup on this node, which becomes the only manager of the cluster. ' +
        'The node must not be part of a swarm. With --replace, the command also joins the other ' +
        'machines, restores images and volumes, and waits for the services. Repeat it to go on ' +
        'after a failure.',
    )
    .argument('[file]')
    .option('--passphrase-file <file>', passphrase)
    .option('--from-target <url>', 'Restore the newest backup in this restic repository instead')
    .option('--password-file <file>', "With --from-target: file with the repository's password")
    .option('--secret-file <file>', 'With --from-target: file with the credentials of the storage')
    .option('--at <time>', 'With --from-target: the newest backup up to this time or age')
    .option('--id <id>', 'With --from-target: the backup of the state with this id')
    .addOption(
      new Option(
        '--from-docker <directory>',
        "Restore a copy of a Docker manager's folder /var/lib/docker/swarm instead",
      ).conflicts('passphraseFile'),
    )
    .addOption(unlockKeyOption())
    .option('--force', 'With --from-docker: restore even if some objects do not work in Shoal')
    .option('-y, --yes', 'Go on without asking if data would be missing')
    .option(
      '--advertise-addr <string>',
      'Where other nodes reach this one (IP or interface, optional :PORT)',
    )
    .option(
      '--listen-addr <string>',
      'Where a manager accepts other nodes (IP or interface, optional :PORT)',
    );
  addRebuildOptions(restoring)
    .examples(
      'shoal cluster restore --passphrase-file secret.txt swarm.backup',
      'shoal cluster restore --from-target /mnt/backups \\',
      '  --password-file password.txt --replace w1=ssh://root@192.168.1.12',
      'shoal cluster restore --from-target /mnt/backups \\',
      '  --password-file password.txt --rehearse',
      'shoal cluster restore --from-docker /backup/swarm',
    )
    .action((file: string | undefined, flags: RestoreFlags) => restore(context, file, flags));
  return cluster;
}
