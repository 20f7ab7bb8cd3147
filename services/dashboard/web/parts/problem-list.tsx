/** Problems as cards: one for each root, with what follows from it. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { SwarmProblemJson } from '#services/shared/api-types/status';
import { lastFailure } from '../../model/deployments.ts';
import {
  groupsOf,
  isOfCommit,
  kindText,
  type Problems,
  severityHealth,
} from '../../model/problems.ts';
import { capitalized, numberText } from '../../model/text.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { Age, Badge } from './status.tsx';

/** Of groups, and of the problems in a group. A button adds as many again. */
const pageSize = 50;

function linkOf({ Object: { Type, Name }, NodeID = '' }: SwarmProblemJson): string {
  if (Type === 'node') return href('nodes', NodeID);
  if (Type === 'service') return href('services', Name);
  if (Type === 'stack') return href('stacks', Name);
  if (Type === 'route') return href('routes');
  return href(Type === 'volume' || Type === 'backup-target' ? 'volumes' : 'cluster');
}

function Problem({ problem }: { readonly problem: SwarmProblemJson }): VNode {
  const { Object: object, Kind, Since, Cause, Remedy, Command } = problem;
  return (
    <article class="listed" data-kind={Kind}>
      <Badge {...severityHealth(problem)} />
      <div>
        <p class="row spread">
          <span>
            {object.Name && (
              <span class="muted">{capitalized(object.Type.replace('-', ' '))} </span>
            )}
            <a class="name" href={linkOf(problem)}>
              {object.Name || 'The swarm'}
            </a>
          </span>
          {Since && (
            <span class="detail">
              {kindText(problem)}, began <Age ms={Date.parse(Since)} />
            </span>
          )}
        </p>
        <p class="cause">{Cause}</p>
        {isOfCommit(problem) && (
          <p class="row remedy">
            <a href={href('stacks', object.Name, 'deployments', lastFailure)}>Read its log</a>
          </p>
        )}
        {!isOfCommit(problem) && Remedy + Command !== '' && (
          <p class="row remedy">
            {Remedy && <span class="muted">{Remedy + (Command ? ':' : '.')}</span>}
            {Command && <code class="command">{Command}</code>}
          </p>
        )}
      </div>
    </article>
  );
}

function Paged<T>({ items, draw }: { readonly items: readonly T[]; draw(item: T): VNode }): VNode {
  const [limit, setLimit] = useState(pageSize);
  return (
    <>
      {items.slice(0, limit).map(draw)}
      {items.length > limit && (
        <button type="button" onClick={() => setLimit(limit + pageSize)}>
          Show more ({numberText(items.length - limit)} left)
        </button>
      )}
    </>
  );
}

function Group({ problems }: { readonly problems: Problems }): VNode {
  return (
    <div class="card group">
      <Paged items={problems} draw={(one) => <Problem key={one.ID} problem={one} />} />
    </div>
  );
}

interface OfProblems {
  readonly problems: Problems;
}

/** Draws nothing without problems. */
export function ProblemCards({ problems }: OfProblems): VNode | null {
  const shown = useLive().cluster.problems.withRoots(problems);
  if (shown.length === 0) return null;
  return (
    <section class="column problems" aria-label="Problems">
      <Paged items={groupsOf(shown)} draw={(all) => <Group key={all[0]?.ID} problems={all} />} />
    </section>
  );
}

export function Advice({ problems }: OfProblems): VNode | null {
  if (problems.length === 0) return null;
  return (
    <section class="column problems advice" aria-label="Advice">
      <div>
        <h2>Advice</h2>
        <p class="muted">Nothing is wrong here yet, but it would make the next failure worse.</p>
      </div>
      <Group problems={problems} />
    </section>
  );
}
