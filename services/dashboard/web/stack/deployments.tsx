/** The deployments of a stack, newest first, each with what it has changed. */
import type { VNode } from 'preact';
import { visible } from '#lib/text/visible';
import type { PastDeploymentJson } from '#services/shared/api-types/stacks';
import {
  deploymentHealth,
  deploymentTitle,
  type History,
  isPush,
  withId,
} from '../../model/deployments.ts';
import { capitalized } from '../../model/text.ts';
import { href } from '../data/route.ts';
import { Empty, Notice } from '../parts/layout.tsx';
import { Age, Badge } from '../parts/status.tsx';
import { RevisionChanges } from '../service/history.tsx';
import { CancelAction } from './actions.tsx';
import { CommitLink } from './commit.tsx';
import type { OfStack } from './data.ts';
import { RollbackAction } from './rollback.tsx';

function Steps({ of }: { readonly of: PastDeploymentJson }): VNode {
  const { Changes = [] } = of;
  return (
    <>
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
    </>
  );
}

interface Props<Shown> extends OfStack {
  readonly of: Shown;
  /** Leaves out the changes, and the link to the log. */
  readonly isAboveLog?: boolean;
}

function Deployment({ stack, of, isAboveLog }: Props<PastDeploymentJson>): VNode {
  const { ID, Commit, Message, CreatedAt, State, Warnings = [] } = of;
  const person = isPush(of) ? of.Author : of.Actor;
  const isAutomatic =
    ID !== undefined && withId(stack.history, ID)[0] !== of && of.Cause === 'rollback';
  const current = stack.history.findLast((one) => one.Deployment || one.Services.length > 0);
  return (
    <li>
      <span class="number" title="Deployment">
        {of.Deployment ?? '–'}
      </span>
      <div class="column">
        <div class="row spread">
          <span class="row links">
            <b>{deploymentTitle(of)}</b>
            {Commit && <CommitLink stack={stack} commit={Commit} />}
            {State && <Badge {...deploymentHealth(of)} />}
            <span class="muted" title={of.Actor}>
              {CreatedAt && <Age ms={Date.parse(CreatedAt)} />}
              {isAutomatic ? ', automatic' : person && ` by ${visible(person)}`}
            </span>
          </span>
          <div class="row spread">
            {ID && !isAboveLog && <a href={href('stacks', stack.name, 'deployments', ID)}>Log</a>}
            <CancelAction stack={stack} of={of} />
            {of !== current && <RollbackAction label="Restore" stack={stack} to={of.Deployment} />}
          </div>
        </div>
        {Message && <p>{visible(Message)}</p>}
        <Notice tone={deploymentHealth(of).tone}>{of.Error}</Notice>
        <Notice tone="warn">{Warnings.map(capitalized).join('\n')}</Notice>
        {!isAboveLog && <Steps of={of} />}
      </div>
    </li>
  );
}

export function Deployments({ of, ...rest }: Props<History>): VNode {
  if (of.length === 0) return <Empty>No deployment to show.</Empty>;
  return (
    <ol class="card history">
      {of.toReversed().map((each) => (
        <Deployment
          key={`${each.ID ?? each.Deployment ?? each.CreatedAt} ${each.Cause}`}
          of={each}
          {...rest}
        />
      ))}
    </ol>
  );
}
