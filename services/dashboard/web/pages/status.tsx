/** The first page: whether all is well, the problems, the updates under way, and advice. */
import type { VNode } from 'preact';
import type { StatusJson } from '#services/shared/api-types/status';
import { swarmState, unsettledServices } from '../../model/health.ts';
import { countHealth } from '../../model/problems.ts';
import { capitalized } from '../../model/text.ts';
import type { Tone } from '../../model/tone.ts';
import { get } from '../data/api.ts';
import { useLoad } from '../data/hooks.ts';
import { type Live, useLive } from '../data/live.ts';
import { PageHead } from '../parts/layout.tsx';
import { Advice, ProblemCards } from '../parts/problem-list.tsx';
import { Attention, Totals } from './cluster.tsx';

/** The leader derives advice for each request, and it seldom changes. */
const adviceMs = 15_000;

function verdictOf({ cluster, user, problemsError }: Live): readonly [Tone, string, string] {
  const { problems, managers } = cluster;
  if (managers.Problem !== '' || problems.all.some(({ Kind }) => Kind === 'no-leader')) {
    return ['bad', 'No leader', 'Running tasks go on, but nothing is replaced, changed or judged.'];
  }
  if (problemsError !== undefined) {
    return ['idle', 'Problems are not known', capitalized(problemsError)];
  }
  if (!problems.isKnown) return ['idle', 'Asking the leader…', 'It keeps the list of problems.'];
  const count = countHealth(problems.all);
  if (count !== undefined)
    return [count.tone, count.label, 'The worst come first, each with what follows from it.'];
  const scope = user.Stacks.length > 0 ? 'your stacks or the nodes' : 'the swarm';
  const { tone, label } = swarmState(cluster);
  return [tone, label, `The leader finds no problem in ${scope}.`];
}

export function StatusPage(): VNode {
  const live = useLive();
  const { problems } = live.cluster;
  const causes = [Math.floor(live.nowMs / adviceMs), problems.isKnown];
  const { value } = useLoad(get<StatusJson>, '/shoal/v1/status', causes);
  const unsettled = unsettledServices(live.cluster);
  const [tone, title, text] = verdictOf(live);
  return (
    <>
      <PageHead title="Status" note="What needs attention, as it changes." />
      <div class={`verdict ${tone}`} role="status">
        <h2>{title}</h2>
        <p>{text}</p>
      </div>
      <ProblemCards problems={problems.all} hasQuotes />
      {unsettled.length > 0 && <Attention services={unsettled} />}
      <Totals />
      <Advice problems={value?.Advice ?? []} />
    </>
  );
}
