/** The buttons that sync a stack, and that retry, accept or cancel a deployment. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { PastDeploymentJson } from '#services/shared/api-types/stacks';
import { shortCommit } from '#services/shared/service-spec/version-text';
import { capitalized, shellText } from '../../model/text.ts';
import { post } from '../data/api.ts';
import type { Warnings } from '../data/changes.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { Action, type Closable, Confirm } from '../parts/dialog.tsx';
import { Notice } from '../parts/layout.tsx';
import { CommitLine } from './commit.tsx';
import { type OfFollowed, type OfStack, stackPath } from './data.ts';

async function sync(stack: string, accepted: string): Promise<Warnings> {
  await post(`${stackPath(stack)}/sync`, { Accept: accepted });
  location.assign(href('stacks', stack));
  return [];
}

function AcceptDialog({ stack, followed, onClose }: OfStack & OfFollowed & Closable): VNode {
  // The consent is for the commit that the user has read about.
  const [{ Commit, Warnings: warnings }] = useState(followed);
  return (
    <Confirm
      title={`Deploy ${shortCommit(Commit)} despite its warnings?`}
      verb="Accept"
      isDanger
      command={`shoal stack sync --accept ${shellText([shortCommit(Commit), stack.name])}`}
      run={() => sync(stack.name, Commit)}
      onClose={onClose}
    >
      <CommitLine stack={stack} commit={Commit} />
      <Notice tone="warn">{warnings.map(capitalized).join('\n')}</Notice>
    </Confirm>
  );
}

/** Draws nothing for a viewer, or without a repository. */
export function SyncActions({ stack }: OfStack): VNode | null {
  const { name, followed } = stack;
  if (useLive().user.Role === 'viewer' || followed === undefined) return null;
  const { URL, Commit, State } = followed;
  const isRetry = followed.Retryable && Commit !== '';
  const dialog = (onClose: () => void): VNode => (
    <Confirm
      title={isRetry ? `Try ${shortCommit(Commit)} again?` : `Sync ${name} now?`}
      verb={isRetry ? 'Retry' : 'Sync'}
      command={`shoal stack sync ${shellText([name])}`}
      run={() => sync(name, '')}
      onClose={onClose}
    >
      {isRetry && <CommitLine stack={stack} commit={Commit} />}
      <p>
        If {URL} has a newer commit, the swarm deploys {isRetry ? 'that one instead' : 'it'}.
      </p>
    </Confirm>
  );
  const accept = (onClose: () => void): VNode => (
    <AcceptDialog stack={stack} followed={followed} onClose={onClose} />
  );
  return (
    <>
      {State === 'refused' && <Action key="accept" label="Accept" dialog={accept} />}
      <Action key="sync" label={isRetry ? 'Retry' : 'Sync now'} dialog={dialog} />
    </>
  );
}

/** Draws nothing for a viewer, or if there is nothing to cancel. A rollback cannot be cancelled. */
export function CancelAction({
  stack,
  of,
}: OfStack & { readonly of: PastDeploymentJson }): VNode | null {
  const { ID, State, Ending, Commit, Deployment, Cause } = of;
  const isOpen = State === 'running' && Ending === undefined && Cause !== 'rollback';
  if (useLive().user.Role === 'viewer' || !ID || !isOpen) return null;
  const path = `${stackPath(stack.name)}/cancel?id=${encodeURIComponent(ID)}`;
  const dialog = (onClose: () => void): VNode => (
    <Confirm
      title={`Cancel this deployment of ${stack.name}?`}
      verb="Cancel deployment"
      dismissal="Let it run"
      isDanger
      command={`shoal stack cancel ${shellText([stack.name])}`}
      run={() => post(path).then(() => [])}
      onClose={onClose}
    >
      {Commit && <CommitLine stack={stack} commit={Commit} />}
      <p>
        {Deployment === undefined
          ? 'It has changed nothing so far.'
          : 'Its rollout has begun. Its log will show whether the changes are rolled back.'}
      </p>
    </Confirm>
  );
  return <Action label="Cancel" dialog={dialog} />;
}
