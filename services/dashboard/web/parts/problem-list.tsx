/** Problems as cards: one for each root, with what follows from it. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { SwarmProblemJson } from '#services/shared/api-types/status';
import type { Cluster } from '../../model/cluster.ts';
import { lastFailure } from '../../model/deployments.ts';
import {
  groupsOf,
  isExplainedByLog,
  isOfCommit,
  kindText,
  type Problems,
  severityHealth,
} from '../../model/problems.ts';
import { crashedTaskOf } from '../../model/tasks.ts';
import { capitalized, numberText } from '../../model/text.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { LastLines } from './last-lines.tsx';
import { showOpenLog } from './log-view.tsx';
import { Age, Badge, CopyMark } from './status.tsx';

/** Of groups, and of the problems in a group. A button adds as many again. */
const pageSize = 50;
/** Each quote costs a request for each crash, and all tabs share six connections. */
const openQuotesMax = 3;

function linkOf({ Object: { Type, Name }, NodeID = '' }: SwarmProblemJson): string {
  if (Type === 'node') return href('nodes', NodeID);
  if (Type === 'service') return href('services', Name);
  if (Type === 'stack') return href('stacks', Name);
  if (Type === 'route') return href('routes');
  return href(Type === 'volume' || Type === 'backup-target' ? 'volumes' : 'cluster');
}

interface Quoting {
  /** The problems whose last lines are shown without a click. If absent, none has such lines. */
  readonly quoted?: Problems | undefined;
}

function logLinkOf(
  cluster: Cluster,
  problem: SwarmProblemJson,
  hasCrashed: boolean,
): string | undefined {
  const service = cluster.rows.service.get(problem.ServiceID ?? '');
  if (isOfCommit(problem)) return href('stacks', problem.Object.Name, 'deployments', lastFailure);
  if (problem.Kind === 'drill') return href('services', problem.Object.Name);
  return service && (hasCrashed || isExplainedByLog(problem))
    ? href('services', service.Name, 'logs')
    : undefined;
}

function isOfCopy(cluster: Cluster, { Stack }: SwarmProblemJson): boolean {
  return cluster.list('service').some((one) => one.InCopy && one.Stack === Stack);
}

function Problem({ problem, quoted }: Quoting & { readonly problem: SwarmProblemJson }): VNode {
  const { Object: object, Kind, Since, Cause, Remedy, Command } = problem;
  const { cluster } = useLive();
  const crashed = crashedTaskOf(cluster, problem);
  const log = logLinkOf(cluster, problem, crashed !== undefined);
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
            {isOfCopy(cluster, problem) && <CopyMark />}
          </span>
          {Since && (
            <span class="detail">
              {kindText(problem)}, began <Age ms={Date.parse(Since)} />
            </span>
          )}
        </p>
        <p class="cause">{Cause}</p>
        {quoted && crashed && <LastLines task={crashed} isOpen={quoted.includes(problem)} />}
        {log && (
          <p class="row remedy">
            <a href={log} onClick={showOpenLog}>
              {Kind === 'drill'
                ? 'See its result'
                : isOfCommit(problem)
                  ? 'Read its log'
                  : 'Open its log'}
            </a>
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

function Group({ problems, quoted }: OfProblems & Quoting): VNode {
  return (
    <div class="card group">
      <Paged
        items={problems}
        draw={(one) => <Problem key={one.ID} problem={one} quoted={quoted} />}
      />
    </div>
  );
}

interface OfProblems {
  readonly problems: Problems;
}

/** Draws nothing without problems. */
export function ProblemCards({
  problems,
  hasQuotes,
}: OfProblems & { readonly hasQuotes?: true }): VNode | null {
  const { cluster } = useLive();
  const shown = cluster.problems.withRoots(problems);
  if (shown.length === 0) return null;
  const hasCrashed = (one: SwarmProblemJson): boolean => crashedTaskOf(cluster, one) !== undefined;
  const quoted = hasQuotes && shown.slice(0, pageSize).filter(hasCrashed).slice(0, openQuotesMax);
  return (
    <section class="column problems" aria-label="Problems">
      <Paged
        items={groupsOf(shown)}
        draw={(all) => <Group key={all[0]?.ID} problems={all} quoted={quoted} />}
      />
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
