/** `shoal stack follow`, `sync` and `unfollow`. The leader does the work, and these wait for it. */

import { Exit } from '#lib/process/exit';
import { visible } from '#lib/text/visible';
import { warningText } from '#lib/text/warning';
import type { FollowedStackJson, FollowedStacksJson } from '#services/shared/api-types/git';
import { path, unlessRefused } from '#services/shared/client/api';
import { NotYet } from '#services/shared/client/wait';
import { shortCommit } from '#services/shared/service-spec/version-text';
import type { ConsentFlags } from '#services/workflows/deploy/gate';
import type { ComposeFlags } from '#services/workflows/stack-files/compose-files';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { checkGit } from '../../doctor/checks/git.ts';
import { requireConsent } from '../../terminal/consent.ts';
import { followCommand, listPath, readFollowed } from './followed.ts';
import { LogReader, pollLeader } from './output.ts';

interface SyncFlags {
  readonly accept?: string;
  readonly detach?: boolean;
}

interface FollowFlags extends Omit<ComposeFlags, 'decrypt'>, ConsentFlags {
  readonly git: string;
  readonly ref?: string;
  readonly build?: boolean;
  readonly prune?: boolean;
  readonly gitSecret?: string;
  readonly decryptSecret?: string;
  readonly registrySecret?: string;
  readonly imageWait?: string;
  readonly detach?: boolean;
}

/** Shows the log of each commit as it comes, but not that of one which had ended `before`. */
async function awaitResult(
  context: Context,
  stack: string,
  before: FollowedStackJson | undefined,
): Promise<FollowedStackJson> {
  const wasOpen = before?.State === 'deploying' || before?.State === 'waiting';
  const oldId = wasOpen ? '' : before?.DeploymentID;
  const said = new Set<string>();
  const sayOnce = (text: string): void => {
    if (!said.has(text)) context.note(text);
    said.add(text);
  };
  let reader: LogReader | undefined;
  return pollLeader(context, async () => {
    const [followed] = await readFollowed(context, stack);
    if (followed === undefined) throw new Error(`stack ${stack} no longer follows a repository`);
    const { State, Commit, DeploymentID, NextCommit, Syncing, Obstacle } = followed;
    const isNew = Boolean(DeploymentID) && DeploymentID !== oldId && DeploymentID !== reader?.id;
    // The result does not depend on the log.
    if (reader !== undefined && isNew) await unlessRefused(reader.show(context.note));
    if (State === 'deploying' || isNew) sayOnce(`Deploying commit ${shortCommit(Commit)}\n`);
    if (isNew) reader = new LogReader(context, stack, DeploymentID);
    if (reader !== undefined) await unlessRefused(reader.show(context.note));
    if (NextCommit) {
      const advice = `"shoal stack cancel ${stack}" ends that one`;
      sayOnce(`Commit ${shortCommit(NextCommit)} waits for ${shortCommit(Commit)}: ${advice}.\n`);
    }
    return !Syncing && (State !== 'deploying' || Obstacle)
      ? followed
      : new NotYet('the leader deploys');
  }).catch((error: unknown) => {
    const goesOn = `The leader goes on in the background: "shoal stack output ${stack}" shows how far.`;
    if (error instanceof Exit) context.note(`${goesOn}\n`);
    throw error;
  });
}

/** Throws unless the branch's commit runs. `before` is the status from before the request. */
async function report(context: Context, stack: string, before?: FollowedStackJson): Promise<void> {
  const followed = await awaitResult(context, stack, before);
  const { State, Obstacle, Warnings } = followed;
  const commit = shortCommit(followed.Commit);
  if (Obstacle !== '') {
    const next = `The leader tries again each minute, with these settings:\n  ${followCommand(followed)}`;
    throw new Error(`${visible(Obstacle)}\n${next}`);
  }
  if (State === 'refused') {
    const losses = Warnings.map((text) => `  ${visible(text)}\n`).join('');
    const advice = `Push a correction, or accept this with "shoal stack sync --accept ${commit} ${stack}"`;
    throw new Error(`commit ${commit} is refused, and nothing was changed:\n${losses}${advice}`);
  }
  if (State === 'overridden') {
    const again = before?.State === 'deploying' ? ' again, now that this attempt has ended' : '';
    const next = followed.Retryable
      ? `To deploy it after all, run "shoal stack sync ${stack}"${again}`
      : 'That holds until the next commit or "shoal stack follow"';
    throw new Error(`commit ${commit} is overridden: ${visible(followed.Error)}. ${next}`);
  }
  if (State === 'failed')
    throw new Error(`commit ${commit} has failed: ${visible(followed.Error)}`);
  if (State !== 'deployed')
    throw new Error(`stack ${stack} is ${State}: ${visible(followed.Error)}`);
  context.print(`Stack ${stack} runs commit ${commit}: ${visible(followed.Subject)}\n`);
}

/** New settings for the same branch give its pushes no new rights. */
async function agreeToRights(
  context: Context,
  stack: string,
  flags: FollowFlags,
  before: FollowedStackJson | undefined,
): Promise<void> {
  const { Role } = await context.client().get<{ Role: string }>('/shoal/v1/whoami');
  if (Role !== 'admin')
    return context.note('Anyone who can push there deploys with your rights.\n');
  if (before?.ByAdmin && before.URL === flags.git && before.Ref === (flags.ref ?? '')) return;
  const builds = flags.build ? 'build in a pipeline and ' : '';
  const first = before?.ByAdmin ? `, after you have run "shoal stack unfollow ${stack}"` : '';
  await requireConsent(context, flags, [
    {
      Kind: 'admin-pushes',
      Name: stack,
      Text: 'anyone who can push there deploys as an admin, and so is root on every node',
      Remedy: `Protect the branch, or ${builds}follow as an operator${first}`,
      Harm: 'access',
    },
  ]);
}

async function follow(context: Context, stack: string, flags: FollowFlags): Promise<void> {
  const body = {
    URL: flags.git,
    Ref: flags.ref,
    ComposeFiles: flags.composeFile,
    EnvFiles: flags.envFile,
    Profiles: flags.profile,
    Build: flags.build,
    Prune: flags.prune,
    GitSecret: flags.gitSecret,
    DecryptSecret: flags.decryptSecret,
    RegistrySecret: flags.registrySecret,
    ImageWait: flags.imageWait,
  };
  const [before] = await readFollowed(context, stack);
  await agreeToRights(context, stack, flags, before);
  const answer = await context
    .client()
    .post<{ Warnings?: string[] } | undefined>(path`/shoal/v1/stacks/${stack}/follow`, { body });
  for (const text of answer?.Warnings ?? []) context.note(warningText(text));
  if (before !== undefined) context.note(`This replaces: ${followCommand(before)}\n`);
  context.print(`Stack ${stack} follows ${flags.ref || 'the default branch'} of ${flags.git}\n`);
  const followed = await context
    .client()
    .get<FollowedStacksJson>(listPath, { stack, managers: true, brief: true });
  for (const { Text, Remedy } of checkGit({ followed }))
    context.note(warningText(`${Text}: ${Remedy}`));
  if (flags.detach !== true) await report(context, stack);
}

async function sync(context: Context, stack: string, flags: SyncFlags): Promise<void> {
  const [before] = await readFollowed(context, stack);
  await context
    .client()
    .post(path`/shoal/v1/stacks/${stack}/sync`, { body: { Accept: flags.accept } });
  if (flags.detach !== true) await report(context, stack, before);
}

export async function unfollow(context: Context, stack: string): Promise<void> {
  const [before] = await readFollowed(context, stack);
  await context.client().delete(path`/shoal/v1/stacks/${stack}/follow`);
  context.print(`Stack ${stack} no longer follows a repository\n`);
  if (before)
    context.note(`To follow again, ${before.Owner} can run:\n  ${followCommand(before)}\n`);
}

export function addFollowCommands(stack: ShoalCommand, context: Context): void {
  stack
    .command('follow')
    .description('Deploy each new commit of a Git repository, with your rights')
    .argument('<stack>')
    .requiredOption('--git <url>', 'The repository, over HTTPS or ssh')
    .option('--ref <name>', 'The branch or tag (default: the default branch)')
    .listOption('-c, --compose-file <path>', 'Compose file in the repository (default compose.yml)')
    .listOption('-e, --env-file <path>', 'Read variables from a file in the repository')
    .listOption('--profile <name>', 'Include the services of a profile, or "*" for all')
    .option('--build', 'Build the images of services with "build" first')
    .option('--prune', 'Remove services and other objects that the files no longer contain')
    .option('--git-secret <secret>', "Secret with a token, or with an ssh key and the host's key")
    .option('--decrypt-secret <secret>', 'Secret with the age key for encrypted files')
    .option(
      '--registry-secret <secret>',
      'Secret with lines "REGISTRY USER:PASSWORD", or a config.json',
    )
    .option('--image-wait <duration>', 'How long a commit waits for a missing tag (default 30m)')
    .option('-d, --detach', 'Do not wait for the first deployment')
    .option('-y, --yes', 'As an admin: agree that pushes get your rights')
    .examples('shoal stack follow --git https://git.example.com/shop.git --ref main shop')
    .action((name: string, flags: FollowFlags) => follow(context, name, flags));
  stack
    .command('sync')
    .description('Check the repository of a stack now, and try a failed commit again')
    .argument('<stack>')
    .option('--accept <commit>', 'Deploy this refused commit despite the warnings of its plan')
    .option('-d, --detach', 'Do not wait for the result')
    .examples('shoal stack sync shop', 'shoal stack sync --accept 3f2a9c1 shop')
    .action((name: string, flags: SyncFlags) => sync(context, name, flags));
  stack
    .command('unfollow')
    .description('Stop deploying the commits of a repository, and keep the services')
    .argument('<stack>')
    .examples('shoal stack unfollow shop')
    .action((name: string) => unfollow(context, name));
}
