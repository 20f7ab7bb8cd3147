/** The repository that a stack follows, with its last commit and "Sync now". */
import type { VNode } from 'preact';
import type { FollowedStackJson, FollowedStacksJson } from '#services/api-types/git';
import { shortCommit } from '#services/service-spec/version-text';
import { capitalized, shellText } from '../../model/text.ts';
import type { Health, Tone } from '../../model/tone.ts';
import { get, post } from '../data/api.ts';
import { type Loaded, useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { Action, Confirm } from '../parts/dialog.tsx';
import { Facts, Notice } from '../parts/layout.tsx';
import { Age, Badge } from '../parts/status.tsx';
import { stackPath } from './rollback.tsx';

interface Props {
  readonly followed: FollowedStackJson;
}

const tones: Readonly<Record<FollowedStackJson['State'], Tone>> = {
  waiting: 'idle',
  deploying: 'busy',
  deployed: 'good',
  refused: 'bad',
  failed: 'bad',
  paused: 'warn',
  overridden: 'idle',
};

type ByStack = ReadonlyMap<string, FollowedStackJson>;

async function load(path: string, signal: AbortSignal): Promise<ByStack> {
  const { Stacks } = await get<FollowedStacksJson>(path, signal);
  return new Map(Stacks.map((one) => [one.Stack, one]));
}

export function useFollowed(): Loaded<ByStack> {
  return useLoad(load, '/shoal/v1/followed-stacks', [useLive().cluster.managers]);
}

function resultOf({ State, Syncing, Obstacle }: FollowedStackJson): Health {
  if (Syncing && State !== 'deploying') return { label: 'Syncing', tone: 'busy' };
  if (Obstacle) return { label: 'Cannot sync', tone: 'warn' };
  return { label: capitalized(State), tone: tones[State] };
}

export function LastCommit({ followed }: Props): VNode {
  const { URL, Ref, Commit, Subject } = followed;
  return (
    <span class="row links">
      <span title={URL}>{Ref || 'default branch'}</span>
      {Commit && <code title={Subject}>{shortCommit(Commit)}</code>}
      <Badge {...resultOf(followed)} />
    </span>
  );
}

export function Repository({ followed }: Props): VNode {
  const { URL, Subject, UpdatedAt, Owner, Obstacle, Warnings } = followed;
  const reasons = [Obstacle, followed.Error, ...Warnings].filter(Boolean);
  return (
    <>
      <Facts
        of={{
          Repository: URL,
          Commit: <LastCommit followed={followed} />,
          Message: Subject,
          'Last result': UpdatedAt && <Age ms={Date.parse(UpdatedAt)} />,
          'Deploys as': Owner,
        }}
      />
      <Notice>{reasons.join('\n')}</Notice>
    </>
  );
}

/** Draws nothing for a viewer. */
export function SyncAction({ followed: { Stack, URL } }: Props): VNode | null {
  if (useLive().user.Role === 'viewer') return null;
  const dialog = (onClose: () => void): VNode => (
    <Confirm
      title={`Sync ${Stack} now?`}
      verb="Sync"
      command={`shoal stack sync ${shellText([Stack])}`}
      run={() => post(`${stackPath(Stack)}/sync`).then(() => [])}
      onClose={onClose}
    >
      <p>The swarm looks at {URL}, and deploys the newest commit unless it runs already.</p>
    </Confirm>
  );
  return <Action label="Sync now" dialog={dialog} />;
}
