/** The routes for stacks that follow a Git repository. */
import { ShoalError } from '#lib/errors';
import { rfc3339 } from '#model/base/time';
import { type FollowedStack, GitSpec, GitStatus } from '#proto/gen/swarm';
import { type Answer, empty, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { callOptions } from '../cluster/control.ts';
import { registrySecretWarnings } from '../cluster/secret-warnings.ts';
import { asJson, type RouteDeps, type Routes, route } from '../deps.ts';
import { readFields } from '../volume-operations/calls.ts';

/** By the number of `GitStatus.State`. */
const states = [
  'waiting',
  'deploying',
  'deployed',
  'refused',
  'failed',
  'paused',
  'overridden',
] as const;

function specJson(spec: GitSpec) {
  return {
    URL: spec.url,
    Ref: spec.ref,
    ComposeFiles: spec.composeFiles,
    EnvFiles: spec.envFiles,
    Profiles: spec.profiles,
    Build: spec.build,
    Prune: spec.prune,
    GitSecret: spec.gitSecret,
    DecryptSecret: spec.decryptSecret,
    RegistrySecret: spec.registrySecret,
    ImageWait: spec.imageWait,
  };
}

function followedJson(followed: FollowedStack) {
  const { spec = GitSpec.create(), status = GitStatus.create() } = followed;
  return {
    Stack: followed.stack,
    ...specJson(spec),
    Owner: followed.owner,
    ByAdmin: followed.byAdmin,
    State: states[status.state] ?? 'waiting',
    Commit: status.commit,
    Subject: status.subject,
    /** That of the commit's record and log. */
    DeploymentID: status.deploymentId,
    /** Empty if the services may not all be of one known commit. */
    RunningCommit: followed.runningCommit,
    /** A newer commit that waits until this one has ended. */
    NextCommit: followed.openId && followed.head !== status.commit ? followed.head : '',
    /** Whether the commit has ended without being deployed, so that a sync tries it again. */
    Retryable: followed.isRetryable,
    /** Whether the state is `overridden` because a user has cancelled the commit. */
    Cancelled: followed.isCancelled,
    UpdatedAt: status.updatedAt ? rfc3339(status.updatedAt) : '',
    Error: status.error,
    Warnings: status.warnings,
    Output: status.output,
    /** Why the last check came to no result. The leader tries again. */
    Obstacle: followed.obstacle,
    /** Whether a check that a user has asked for is still to end. */
    Syncing: followed.answered < followed.asked,
  };
}

export async function list({ backend }: RouteDeps, request: ApiRequest) {
  const control = backend.swarm.control();
  const query = {
    stack: request.text('stack'),
    checkManagers: request.flag('managers'),
    withoutOutput: request.flag('brief'),
  };
  const { stacks, lacks } = await control.listFollowedStacks(query, callOptions(request));
  return {
    Stacks: stacks.map(followedJson),
    Lacks: lacks.map(({ hostname, programs, isSilent, packageManager }) => ({
      Hostname: hostname,
      Programs: programs,
      Silent: isSilent,
      ...(packageManager !== '' && { PackageManager: packageManager }),
    })),
  };
}

async function follow(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend, user } = deps;
  const control = backend.swarm.control();
  if (user !== undefined && user.principal === undefined) {
    const message = `the swarm cannot look up the role of ${user.name} later: follow as a user of "shoal user add", or on the unix socket`;
    throw new ShoalError('failed_precondition', message);
  }
  const body = await readFields(request, Object.keys(specJson(GitSpec.create())));
  const spec: GitSpec = {
    url: body.text('URL'),
    ref: body.text('Ref'),
    composeFiles: body.texts('ComposeFiles'),
    envFiles: body.texts('EnvFiles'),
    profiles: body.texts('Profiles'),
    build: body.flag('Build'),
    prune: body.flag('Prune'),
    gitSecret: body.text('GitSecret'),
    decryptSecret: body.text('DecryptSecret'),
    registrySecret: body.text('RegistrySecret'),
    imageWait: body.text('ImageWait'),
  };
  const query = { stack: request.param('name'), spec, principal: user?.principal };
  await control.followStack(query, callOptions(request));
  const Warnings = registrySecretWarnings(deps, spec.registrySecret);
  return Warnings.length > 0 ? json({ Warnings }, 202) : empty(202);
}

async function sync({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const body = await readFields(request, ['Accept']);
  const query = { stack: request.param('name'), accept: body.text('Accept') };
  await control.syncStack(query, callOptions(request));
  return empty(202);
}

async function unfollow({ backend, confinement }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const query = { stack: request.param('name'), byAdmin: confinement === undefined };
  await control.unfollowStack(query, callOptions(request));
  return empty(204);
}

export const gitRoutes: Routes = [
  route('GET', '/shoal/v1/followed-stacks', asJson(list), {
    role: 'viewer',
    description:
      'Lists the stacks that follow a repository, or only `stack`; with `managers=1`, also the programs that managers lack. `brief=1` leaves out `Output`.',
  }),
  route('POST', '/shoal/v1/stacks/{name}/follow', follow, {
    role: 'operator',
    description:
      'Makes a stack follow the repository at `URL`, with the rights of the caller. The answer may have `Warnings`.',
  }),
  route('DELETE', '/shoal/v1/stacks/{name}/follow', unfollow, {
    role: 'operator',
    description: 'Stops following the repository. The services keep running.',
  }),
  route('POST', '/shoal/v1/stacks/{name}/sync', sync, {
    role: 'operator',
    description:
      'Begins a check of the repository. `Accept` names a refused commit that may be deployed.',
  }),
];
