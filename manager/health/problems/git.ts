/** Judges the stacks that follow a repository. Pure. */
import { hint } from '#manager/health/explain/finding';
import { ownerOf } from '#manager/sources/git/access';
import { isOpen, statusOf } from '#manager/state/history/git-status';
import { allDeployments } from '#manager/state/history/records';
import type { ReadTx } from '#manager/state/store/types';
import { followedStacks } from '#model/git/followed';
import {
  type FollowedStack,
  GitStatus,
  ProblemSeverity,
  GitStatusState as State,
} from '#proto/gen/swarm';
import { ids, minuteMs, type ProblemObject, type Symptom, symptom, undecided } from './symptom.ts';

const severity = ProblemSeverity.WARNING;
/** Covers the restart of a Git server. */
const obstaclePatienceMs = 5 * minuteMs;
const commitDigits = 12;

function ofStack(stack: string): ProblemObject {
  return { objectType: 'stack', objectName: stack, stack };
}

/** A commit that a user has ended proves nothing, so the last failure or success still counts. */
function judgedStatus(view: ReadTx, followed: FollowedStack): GitStatus {
  const { stack, status = GitStatus.create() } = followed;
  if (status.state !== State.OVERRIDDEN) return status;
  const last = allDeployments(view, stack)
    .flatMap((record) => (record.push ? statusOf(record, true) : []))
    .findLast(({ state }) => state === State.FAILED || state === State.DEPLOYED);
  return last ?? status;
}

/** One problem lasts from a bad commit to the next good one. */
function judgeCommit(stack: string, status: GitStatus): Symptom | undefined {
  const { state, error, warnings } = status;
  const [id, commit] = [ids.commit(stack), status.commit.slice(0, commitDigits)];
  if (isOpen(status)) return undecided(id);
  if (state === State.REFUSED) {
    return symptom(id, ofStack(stack), {
      ...{ kind: 'commit-refused', severity, patienceMs: 0 },
      cause: `commit ${commit} is refused: ${warnings.join('; ')}`,
      hints: [
        hint('Push a correction, or accept this', 'stack', 'sync', '--accept', commit, stack),
      ],
    });
  }
  if (state !== State.FAILED) return undefined;
  return symptom(id, ofStack(stack), {
    ...{ kind: 'commit-failed', severity, patienceMs: 0 },
    cause: `commit ${commit} has failed: ${error}`,
    hints: [
      hint('Read its log', 'stack', 'output', stack, commit),
      hint('Push a correction, or try it again', 'stack', 'sync', stack),
    ],
  });
}

function judgeRepository(view: ReadTx, followed: FollowedStack): Symptom | undefined {
  const { stack, status, obstacle } = followed;
  const isPaused = status?.state === State.PAUSED;
  if (!isPaused && obstacle === '') return undefined;
  const isOrphan = typeof ownerOf(view, followed) === 'string';
  const retry = isPaused ? 'Unfollow it, or deploy its branch again' : 'Mend it, and try again';
  const remedy = isOrphan ? 'Show the command with which you take it over' : retry;
  return symptom(`repository/${stack}`, ofStack(stack), {
    ...{
      kind: 'repository-not-followed',
      severity,
      patienceMs: isPaused || isOrphan ? 0 : obstaclePatienceMs,
    },
    cause: `does not follow its repository: ${isPaused ? status.error : obstacle}`,
    hints: [hint(remedy, 'stack', 'sync', stack)],
  });
}

export function judgeFollowedStacks(view: ReadTx): Symptom[] {
  return followedStacks
    .all(view)
    .flatMap((one) => [judgeCommit(one.stack, judgedStatus(view, one)), judgeRepository(view, one)])
    .filter((found) => found !== undefined);
}
