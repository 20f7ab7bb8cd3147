/** The repository that a stack follows, and which of its commits run and wait. */
import type { VNode } from 'preact';
import type { FollowedStackJson } from '#services/shared/api-types/git';
import { shortCommit } from '#services/shared/service-spec/version-text';
import { deploymentHealth, withId } from '../../model/deployments.ts';
import { capitalized } from '../../model/text.ts';
import type { Health, Tone } from '../../model/tone.ts';
import { href } from '../data/route.ts';
import { Facts, Notice } from '../parts/layout.tsx';
import { Badge } from '../parts/status.tsx';
import { CommitLine } from './commit.tsx';
import type { OfFollowed, OfStack } from './data.ts';

const tones: Readonly<Record<FollowedStackJson['State'], Tone>> = {
  waiting: 'idle',
  deploying: 'busy',
  deployed: 'good',
  refused: 'bad',
  failed: 'bad',
  paused: 'warn',
  overridden: 'idle',
};

function resultOf({ State, Syncing, Obstacle, Cancelled }: FollowedStackJson): Health {
  if (Syncing && State !== 'deploying') return { label: 'Syncing', tone: 'busy' };
  if (Obstacle) return { label: 'Cannot sync', tone: 'warn' };
  return { label: Cancelled ? 'Cancelled' : capitalized(State), tone: tones[State] };
}

export function LastCommit({ followed }: OfFollowed): VNode {
  const { URL, Ref, Commit, Subject, RunningCommit } = followed;
  return (
    <span class="row links">
      <span title={URL}>{Ref || 'default branch'}</span>
      {Commit && <code title={Subject}>{shortCommit(Commit)}</code>}
      <Badge {...resultOf(followed)} />
      {RunningCommit !== '' && RunningCommit !== Commit && (
        <span class="muted">
          runs <code>{shortCommit(RunningCommit)}</code>
        </span>
      )}
    </span>
  );
}

export function Repository({ stack, followed }: OfStack & OfFollowed): VNode {
  const { URL, Ref, Commit, RunningCommit, NextCommit, DeploymentID, Obstacle } = followed;
  const line = (commit: string): VNode | false =>
    commit !== '' && <CommitLine stack={stack} commit={commit} />;
  const [row] = withId(stack.history, DeploymentID);
  // A record knows the phase, and tells a cancellation from a rollback.
  const isDetailed = row && !Obstacle && (row.State === 'running' || row.Ending === 'cancelled');
  // The row of a deployment has its own reasons.
  const hasRow = ['failed', 'refused'].includes(followed.State)
    ? DeploymentID !== ''
    : row?.Error === followed.Error;
  const reasons = hasRow ? [] : [followed.Error, ...followed.Warnings];
  const hasBegun = stack.history.some(({ Services }) => Services.length > 0);
  return (
    <>
      <Facts
        of={{
          Running: line(RunningCommit) || (hasBegun ? 'No single known commit' : 'Nothing'),
          'Last push': (
            <span class="row links">
              {Commit !== RunningCommit && line(Commit)}
              <Badge {...(isDetailed ? deploymentHealth(row) : resultOf(followed))} />
              {row && <a href={href('stacks', stack.name, 'deployments', DeploymentID)}>Log</a>}
            </span>
          ),
          'Waits for its turn': line(NextCommit),
          Repository: Ref ? `${URL} (${Ref})` : URL,
          'Deploys as': followed.Owner,
        }}
      />
      <Notice>{Obstacle}</Notice>
      <Notice tone={tones[followed.State]}>{reasons.filter(Boolean).join('\n')}</Notice>
    </>
  );
}
