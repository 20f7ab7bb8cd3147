/** `shoal cluster restore --from-target`: restores the cluster's state from a restic repository. */
import { createReadStream } from 'node:fs';
import { readAtMost } from '#lib/read-at-most';
import { shortId } from '#lib/restic/problems';
import { humanDuration } from '#lib/text/human-duration';
import type { TargetRestoredJson, TargetRestoreJson } from '#services/api-types/target-restore';
import type { Context } from '../context.ts';
import { parseAt } from './backup/at.ts';

export interface TargetFlags {
  readonly passwordFile?: string;
  readonly secretFile?: string;
  readonly at?: string;
  readonly id?: string;
  readonly advertiseAddr?: string;
  readonly listenAddr?: string;
}

/** The files were the data of secrets, which have this limit. */
const fileBytesMax = 500 * 1024;

const nextSteps = `Next:
  1. Let the other machines join: shoal swarm join-token worker
  2. Bring the volumes back:      shoal volume recover --all
  3. Remove the lost nodes:       shoal node ls, shoal node rm NODE
`;

async function base64Of(context: Context, file: string): Promise<string> {
  const source = file === '-' ? context.input() : createReadStream(file);
  const bytes = await readAtMost(source, fileBytesMax);
  if (bytes === undefined) throw new Error(`${file} is larger than ${fileBytesMax} bytes`);
  return Buffer.from(bytes).toString('base64');
}

export async function restoreFromTarget(
  context: Context,
  url: string,
  { passwordFile, secretFile, at, id, advertiseAddr, listenAddr }: TargetFlags,
  passphrase: string | undefined,
): Promise<void> {
  if (passwordFile === undefined) {
    throw new Error("--from-target needs --password-file with the repository's password");
  }
  if (passwordFile === '-' && secretFile === '-') {
    throw new Error('only one of --password-file and --secret-file can read the standard input');
  }
  const body: TargetRestoreJson = {
    URL: url,
    At: at === undefined ? undefined : parseAt(at, context.nowMs()),
    BackupID: id,
    Password: await base64Of(context, passwordFile),
    Credentials: secretFile === undefined ? undefined : await base64Of(context, secretFile),
    Passphrase: passphrase,
  };
  const { NodeID, ClusterID, BackupID, Time, Warnings } = await context
    .client()
    .post<TargetRestoredJson>('/shoal/v1/cluster/restore', {
      query: { from: 'target', advertiseAddr, listenAddr },
      body,
    });
  const age = humanDuration(Math.max(0, context.nowMs() - Date.parse(Time))).toLowerCase();
  context.print(
    `Backup ${shortId(BackupID)} of cluster ${ClusterID} is from ${Time}, ${age} ago.\n`,
  );
  context.print(`Swarm restored: current node (${NodeID}) is now its only manager.\n`);
  for (const warning of Warnings) context.note(`WARNING: ${warning}\n`);
  context.note(nextSteps);
}
