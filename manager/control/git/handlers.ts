/** Answers `stack follow`, `sync` and `unfollow`. They only write; `manager/sources/git/` does the work. */
import { within } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import { printable } from '#lib/text/printable';
import { accessOf } from '#manager/sources/git/access';
import { runningCommitOf, shown } from '#manager/sources/git/decide';
import { changeFollowed, reopen, supersedePush } from '#manager/sources/git/pushes';
import { departuresOf } from '#manager/state/history/deployments';
import { isOpen } from '#manager/state/history/git-status';
import { textFrom } from '#manager/state/history/logs/text';
import {
  allDeployments,
  deploymentWithId,
  storedDeployments,
} from '#manager/state/history/records';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { hasRole } from '#model/access/roles';
import { followedStacks } from '#model/git/followed';
import { gitLimits } from '#model/git/limits';
import { programsFor, validateGitSpec } from '#model/git/spec';
import {
  DeploymentEnding,
  FollowedStack,
  type FollowStackRequest,
  GitSpec,
  GitStatus,
  GitStatusState,
  type ManagerLack,
  NodeRole,
  type SyncStackRequest,
  type UnfollowStackRequest,
} from '#proto/gen/swarm';
import { actorOf } from '../actor.ts';
import { write } from '../request.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';

type Methods = `${'follow' | 'sync' | 'unfollow'}Stack` | 'listFollowedStacks';

const managerDeadlineMs = 3_000;
/** For the check of new settings, which must end before the request does. */
const lookMsMax = 10_000;

function requireFollowed(view: ReadTx, stack: string): FollowedStack {
  const followed = followedStacks.get(view, stack);
  if (followed !== undefined) return followed;
  throw new ShoalError('not_found', `stack ${printable(stack, 100)} follows no repository`);
}

/** Otherwise an operator could free the admin's secrets, and then read them. */
function refuseOperator(stored: FollowedStack | undefined, byAdmin: boolean): void {
  if (byAdmin || stored?.byAdmin !== true) return;
  const message = `an admin has made stack ${stored.stack} follow its repository: ask an admin`;
  throw new ShoalError('permission_denied', message);
}

function record(
  tx: WriteTx,
  action: string,
  stack: string,
  more: Record<string, string> = {},
): void {
  tx.record({ type: 'stack', action, id: stack, stack, attributes: { name: stack, ...more } });
}

/** Returns the settings to store. Throws if they are invalid, or if the owner may not have them. */
function admitted(view: ReadTx, request: FollowStackRequest, owner: string): FollowedStack {
  const { stack, spec = GitSpec.create() } = request;
  validateGitSpec(stack, spec);
  const stored = followedStacks.get(view, stack);
  if (stored === undefined && followedStacks.resources(view).length >= gitLimits.stacks) {
    const message = `at most ${gitLimits.stacks} stacks can follow a repository: unfollow one`;
    throw new ShoalError('failed_precondition', message);
  }
  const followed = FollowedStack.create({ ...request, owner, asked: 1 });
  const byAdmin = hasRole(accessOf(view, followed).user, 'admin');
  refuseOperator(stored, byAdmin);
  return { ...followed, byAdmin };
}

/** Keeps a mistyped ref from replacing settings that work. A server that is down proves nothing. */
async function requireRef(deps: ControlDeps, next: FollowedStack): Promise<void> {
  const { store, clock, gitRunner } = deps;
  if (!gitRunner || followedStacks.get(store.view, next.stack) === undefined) return;
  const over = new AbortController();
  const looking = gitRunner.look(
    accessOf(store.view, next).remote,
    next.spec?.ref ?? '',
    over.signal,
  );
  const error = await within(
    clock,
    lookMsMax,
    looking.catch((cause: unknown) => cause),
  );
  over.abort();
  if (!isShoalError(error, 'not_found')) return;
  throw new ShoalError(
    'invalid_argument',
    `${error.message}. Stack ${next.stack} keeps its settings`,
  );
}

function follow(tx: WriteTx, request: FollowStackRequest, id: string, nowMs: number): void {
  const { stack, spec = GitSpec.create() } = request;
  const followed = admitted(tx, request, tx.actor);
  supersedePush(tx, stack, `${tx.actor} has changed the settings`, nowMs);
  followedStacks.put(tx, stack, { ...followed, id });
  record(tx, 'follow', stack, { url: spec.url, ref: spec.ref || 'HEAD' });
}

function sync(tx: WriteTx, { stack, accept }: SyncStackRequest): void {
  const { status, asked } = requireFollowed(tx, stack);
  reopen(tx, stack, accept);
  changeFollowed(tx, stack, { asked: asked + 1 });
  record(tx, 'sync', stack, accept === '' ? {} : { accepted: status?.commit ?? '' });
}

function unfollow(tx: WriteTx, { stack, byAdmin }: UnfollowStackRequest, nowMs: number): void {
  refuseOperator(requireFollowed(tx, stack), byAdmin);
  supersedePush(tx, stack, `${tx.actor} has stopped following the repository`, nowMs);
  followedStacks.put(tx, stack, undefined);
  record(tx, 'unfollow', stack);
}

function listed(view: ReadTx, followed: FollowedStack): FollowedStack {
  const { stack } = followed;
  const departures = departuresOf(view, stack);
  const status =
    followed.status && shown(followed.status, storedDeployments(view, stack).at(-1), departures);
  const runningCommit = runningCommitOf(allDeployments(view, stack), departures);
  const { status: stored = GitStatus.create() } = followed;
  const isRetryable = !isOpen(stored) && stored.state !== GitStatusState.DEPLOYED;
  const isCancelled =
    stored.state === GitStatusState.OVERRIDDEN &&
    deploymentWithId(view, stack, stored.deploymentId)?.ending === DeploymentEnding.CANCELLED;
  return { ...followed, status, runningCommit, isRetryable, isCancelled };
}

/** Adds the end of the log to the status. Returns the status also if the log cannot be read. */
async function withOutput(deps: ControlDeps, followed: FollowedStack): Promise<FollowedStack> {
  const { status } = followed;
  const logs = deps.deploymentLogs?.();
  if (!logs || !status?.deploymentId || isOpen(status)) return followed;
  const reading = logs.read(status.deploymentId).then(
    (log) => textFrom(log, 0).slice(-gitLimits.outputChars),
    (error: unknown) => `${explain(error)}\n`,
  );
  const output = (await within(deps.clock, managerDeadlineMs, reading)) ?? '';
  return { ...followed, status: { ...status, output } };
}

/**
 * A repository may need only one of age and sops. If no manager has this one, a commit that needs it
 * fails at once and says so. Only a difference between managers would show late.
 */
function isUnused(program: string, answers: readonly ManagerLack[]): boolean {
  const lacking = answers.filter(({ isSilent }) => !isSilent).map(({ programs }) => programs);
  const noneHas = (name: string): boolean => lacking.every((names) => names.includes(name));
  if (program !== 'age' && program !== 'sops') return false;
  return noneHas(program) && !noneHas(program === 'age' ? 'sops' : 'age');
}

async function lacksOf(
  { store, agentOf }: ControlDeps,
  stacks: readonly FollowedStack[],
): Promise<ManagerLack[]> {
  const programs = [...new Set(stacks.flatMap(({ spec }) => (spec ? programsFor(spec) : [])))];
  if (agentOf === undefined || programs.length === 0) return [];
  const managers = store.view.node.all().filter(({ role }) => role === NodeRole.MANAGER);
  const answers = await Promise.all(
    managers.map(async ({ id, description }) => {
      const hostname = description?.hostname || id;
      const packageManager = description?.packageManager ?? '';
      try {
        const options = { deadlineMs: managerDeadlineMs };
        const { missing } = await agentOf(id).findPrograms({ programs }, options);
        return { hostname, packageManager, programs: missing, isSilent: false };
      } catch (error) {
        if (!isShoalError(error)) throw error;
        return { hostname, packageManager, programs: [], isSilent: true };
      }
    }),
  );
  const unused = new Set<string>(programs.filter((name) => isUnused(name, answers)));
  return answers
    .map((one) => ({ ...one, programs: one.programs.filter((name) => !unused.has(name)) }))
    .filter((one) => one.isSilent || one.programs.length > 0);
}

export function gitHandlers(deps: ControlDeps): Pick<ControlHandlers, Methods> {
  const { store, clock, random } = deps;
  return {
    followStack: async (request, context) => {
      await requireRef(deps, admitted(store.view, request, actorOf(context, store.view)));
      return write(store, (tx) => follow(tx, request, newId(random), clock.now()));
    },
    syncStack: (request) => write(store, (tx) => sync(tx, request)),
    unfollowStack: (request) => write(store, (tx) => unfollow(tx, request, clock.now())),
    listFollowedStacks: async ({ stack, checkManagers, withoutOutput }) => {
      const found = followedStacks
        .all(store.view)
        .filter((one) => stack === '' || one.stack === stack)
        .map((one) => listed(store.view, one));
      const stacks = withoutOutput
        ? found
        : await Promise.all(found.map((one) => withOutput(deps, one)));
      return { stacks, lacks: checkManagers ? await lacksOf(deps, stacks) : [] };
    },
  };
}
