/** Reads the stacks that follow a repository, for the commands that affect them. */
import { warningText } from '#lib/text/warning';
import { shellText } from '#services/dashboard/model/text';
import type { FollowedStackJson, FollowedStacksJson } from '#services/shared/api-types/git';
import { unlessDenied } from '#services/shared/client/api';
import type { DeployContext } from '#services/workflows/deploy/context';
import type { Context } from '../../context.ts';

export const listPath = '/shoal/v1/followed-stacks';

/** Empty if the daemon is a Docker Engine, or a proxy does not pass the call. */
export async function readFollowed(
  context: DeployContext,
  stack?: string,
): Promise<readonly FollowedStackJson[]> {
  const call = context.client().get<FollowedStacksJson>(listPath, { stack, brief: true });
  return (await unlessDenied(call))?.Stacks ?? [];
}

/** The command that gives a stack these settings. */
export function followCommand(followed: FollowedStackJson): string {
  const values = {
    '--git': [followed.URL],
    '--ref': [followed.Ref],
    '-c': followed.ComposeFiles,
    '-e': followed.EnvFiles,
    '--profile': followed.Profiles,
    '--git-secret': [followed.GitSecret],
    '--decrypt-secret': [followed.DecryptSecret],
    '--registry-secret': [followed.RegistrySecret],
    '--image-wait': [followed.ImageWait],
  };
  const words = Object.entries(values).flatMap(([flag, list]) =>
    list.flatMap((value) => (value ? [flag, value] : [])),
  );
  if (followed.Build) words.push('--build');
  if (followed.Prune) words.push('--prune');
  return `shoal stack follow ${shellText([...words, followed.Stack])}`;
}

/** Changes a user or rule, and names the stacks that depend on its rights, or exceed them. */
export async function warningOfStacks(
  context: Context,
  name: string,
  change: () => Promise<unknown>,
  granted: readonly string[] = [],
): Promise<void> {
  // Read first, because users can take away their own access.
  const all = await readFollowed(context);
  await change();
  for (const { Stack } of all.filter((one) => one.ByAdmin && granted.includes(one.Stack))) {
    const remedy = 'To limit them, see the guide "Push to deploy"';
    context.note(warningText(`pushes to stack ${Stack} still deploy as an admin. ${remedy}`));
  }
  for (const one of all.filter(({ Owner }) => `${Owner}/`.startsWith(`user:${name}/`))) {
    context.note(
      warningText(
        `stack ${one.Stack} gets new commits only while ${one.Owner} may deploy it. ` +
          'To take it over, run this as the user whose rights pushes should get:',
        followCommand(one),
      ),
    );
  }
}
