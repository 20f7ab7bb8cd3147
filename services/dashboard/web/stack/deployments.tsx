/** The deployments of a stack, newest first, each with what it has changed. */
import type { VNode } from 'preact';
import type { DeploymentJson } from '#services/api-types/deployments';
import type { PastDeploymentJson } from '#services/api-types/stacks';
import { shortCommit } from '#services/service-spec/version-text';
import { capitalized } from '../../model/text.ts';
import type { Health } from '../../model/tone.ts';
import { Notice, type Parent } from '../parts/layout.tsx';
import { Age, Badge } from '../parts/status.tsx';
import { RevisionChanges } from '../service/history.tsx';
import { RollbackAction } from './rollback.tsx';

const results: Readonly<Record<DeploymentJson['State'], Health>> = {
  running: { label: 'Under way', tone: 'busy' },
  succeeded: { label: 'Succeeded', tone: 'good' },
  failed: { label: 'Failed', tone: 'bad' },
  detached: { label: 'Not waited for', tone: 'idle' },
  interrupted: { label: 'Interrupted', tone: 'idle' },
};
const causes = { deploy: 'Deployed', rollback: 'Rolled back', other: 'Changed' };

function Deployment({ of, children }: Parent & { readonly of: PastDeploymentJson }): VNode {
  const { Cause, Restored, Commit, Message, CreatedAt, Actor, State, Changes = [] } = of;
  return (
    <li>
      <span class="number" title="Deployment">
        {of.Deployment ?? '–'}
      </span>
      <div class="column">
        <div class="row spread">
          <span class="row links">
            <b>{causes[Cause] + (Restored ? ` to deployment ${Restored}` : '')}</b>
            {Commit && <code title={Commit}>{shortCommit(Commit)}</code>}
            {State && <Badge {...results[State]} />}
            <span class="muted">
              {CreatedAt && <Age ms={Date.parse(CreatedAt)} />}
              {Actor && ` by ${Actor}`}
            </span>
          </span>
          {children}
        </div>
        {Message && <p>{Message}</p>}
        <Notice>{of.Error}</Notice>
        {of.Services.map((one) => (
          <div key={`${one.Name} ${one.Revision}`} class="step">
            <p>
              {one.Name} <span class="muted">{one.Cause === 'create' ? 'created' : one.State}</span>
            </p>
            <RevisionChanges {...one} />
          </div>
        ))}
        {of.Removed.map((name) => (
          <p key={name} class="step">
            {name} <span class="muted">removed</span>
          </p>
        ))}
        {Changes.length > 0 && <p class="step muted">{capitalized(Changes.join(', '))}</p>}
      </div>
    </li>
  );
}

interface DeploymentsProps {
  readonly stack: string;
  readonly all: readonly PastDeploymentJson[];
}

export function Deployments({ stack, all }: DeploymentsProps): VNode {
  return (
    <ol class="card history">
      {all.toReversed().map((each, at) => (
        <Deployment key={each.Deployment ?? each.CreatedAt} of={each}>
          {at > 0 && <RollbackAction label="Restore" stack={stack} to={each.Deployment} />}
        </Deployment>
      ))}
    </ol>
  );
}
