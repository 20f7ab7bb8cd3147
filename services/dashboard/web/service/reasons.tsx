/** Why tasks of a service are missing, as `shoal service explain` says it. */

import type { VNode } from 'preact';
import type { ExplanationJson, ProblemJson } from '#services/shared/api-types/history';
import { hasRollout, serviceHealth } from '../../model/health.ts';
import { counted, numberText } from '../../model/text.ts';
import { get } from '../data/api.ts';
import { useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { Notice } from '../parts/layout.tsx';
import type { OfService } from '../parts/status.tsx';

const namesMax = 5;

function someOf(names: readonly string[], total: number): string {
  const shown = names.slice(0, namesMax);
  return (
    shown.join(', ') + (total > shown.length ? ` and ${numberText(total - shown.length)} more` : '')
  );
}

function Problem({ Reason, NeedsAction, Tasks, TaskCount, Refusals, Hints }: ProblemJson): VNode {
  return (
    <section class="card column problem">
      <div>
        <h2>{Reason}</h2>
        <p class="detail">
          {someOf(
            Tasks.map(({ Name }) => Name),
            TaskCount,
          )}
        </p>
      </div>
      {Refusals.map((refusal) => (
        <div key={refusal.Reason}>
          <b>{counted(refusal.NodeCount, 'node')}:</b> {refusal.Reason}
          <p class="detail">
            {someOf(
              refusal.Nodes.map(({ Name, Detail }) => (Detail ? `${Name} (${Detail})` : Name)),
              refusal.NodeCount,
            )}
          </p>
        </div>
      ))}
      {NeedsAction &&
        Hints.map(({ Text, Command }) => (
          <div key={Text} class="hint">
            <p>{Text}</p>
            {Command && <code class="command">{Command}</code>}
          </div>
        ))}
    </section>
  );
}

export function Reasons({ service }: OfService): VNode {
  const { cluster } = useLive();
  const health = serviceHealth(cluster, service);
  const { value, error } = useLoad(
    get<ExplanationJson>,
    `/shoal/v1/services/${service.ID}/explain`,
    [health],
  );
  // The steps of a sound rollout pass too quickly to be read.
  const problems = value?.Problems.filter(({ NeedsAction }) => NeedsAction || !hasRollout(service));
  // A single reason without details would only repeat the listed problem.
  const isListed = cluster.problems
    .ofService(service.ID)
    .some((one) => one.Object.Type === 'service');
  const isRepeat = isListed && problems?.length === 1 && problems[0]?.Refusals.length === 0;
  return (
    <>
      <Notice>{error}</Notice>
      {!isRepeat && problems?.map((problem) => <Problem key={problem.Reason} {...problem} />)}
    </>
  );
}
