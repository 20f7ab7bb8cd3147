/** `shoal cluster restore --from-target`: restores the cluster's state from a restic repository. */

import { createReadStream } from 'node:fs';
import { readAtMost } from '#lib/read-at-most';
import { shortId } from '#lib/restic/problems';
import { warningText } from '#lib/text/warning';
import type { TargetRestoreJson } from '#services/shared/api-types/target-restore';
import { parseAt } from '#services/shared/parse/backup-time';
import {
  type AddressFlags,
  ageOf,
  noteSteps,
  postRestore,
} from '#services/workflows/rebuild/restore';
import type { Context } from '../context.ts';

export interface TargetFlags extends AddressFlags {
  readonly passwordFile?: string;
  readonly secretFile?: string;
  readonly at?: string;
  readonly id?: string;
}

/** The files were the data of secrets, which have this limit. */
const fileBytesMax = 500 * 1024;

async function base64Of(context: Context, file: string): Promise<string> {
  const source = file === '-' ? context.input() : createReadStream(file);
  const bytes = await readAtMost(source, fileBytesMax);
  if (bytes === undefined) throw new Error(`${file} is larger than ${fileBytesMax} bytes`);
  return Buffer.from(bytes).toString('base64');
}

/** Reads the files that the flags name. */
export async function targetRequestOf(
  context: Context,
  url: string,
  { passwordFile, secretFile, at, id }: TargetFlags,
  passphrase: string | undefined,
): Promise<TargetRestoreJson> {
  if (passwordFile === undefined) {
    throw new Error("--from-target needs --password-file with the repository's password");
  }
  if (passwordFile === '-' && secretFile === '-') {
    throw new Error('only one of --password-file and --secret-file can read the standard input');
  }
  return {
    URL: url,
    At: at === undefined ? undefined : parseAt(at, context.nowMs()),
    BackupID: id,
    Password: await base64Of(context, passwordFile),
    Credentials: secretFile === undefined ? undefined : await base64Of(context, secretFile),
    Passphrase: passphrase,
  };
}

export async function restoreFromTarget(
  context: Context,
  body: TargetRestoreJson,
  flags: TargetFlags,
): Promise<void> {
  const restored = await postRestore(context, body, flags);
  const { NodeID, ClusterID, BackupID, Time, Warnings, NextSteps = [] } = restored;
  const age = ageOf(Time, context.nowMs());
  context.print(
    `Backup ${shortId(BackupID)} of cluster ${ClusterID} is from ${Time}, ${age} ago.\n`,
  );
  context.print(`Swarm restored: current node (${NodeID}) is now its only manager.\n`);
  for (const warning of Warnings) context.note(warningText(warning));
  noteSteps(context, 'Next:', NextSteps);
}
