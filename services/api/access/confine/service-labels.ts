/** Decides which of Shoal's own labels on a service need an admin. */

import type { ReadTx } from '#manager/store/types';
import type { ServiceSpec, UserSpec } from '#proto/gen/swarm';
import { coversStack, stackOf } from '#proto/model/access/roles';
import { dependenciesOf, dependsOnLabel } from '#proto/model/depends-on';
import { affinityLabel } from '#proto/model/mesh/affinity';
import { rebalanceLabels, scaleLabels } from '#proto/model/scaling/labels';
import {
  deadlineLabel,
  overlapLabel,
  scheduleLabel,
  timezoneLabel,
} from '#proto/model/schedule/schedule';
import { awayLabel } from '#proto/model/volumes/away';

interface LabelFacts {
  readonly user: UserSpec;
  readonly spec: ServiceSpec;
  /** An operator can keep what an admin has set. */
  readonly before: ServiceSpec | undefined;
  readonly view: Pick<ReadTx, 'service'>;
}

/** Names settings that need an admin, each so that it can follow the word "uses". */
type Check = (facts: LabelFacts) => readonly string[];

/** The tasks of a service say what they wait for, which shows the state of the other service. */
function foreignDependencies({ user, spec, before, view }: LabelFacts): readonly string[] {
  const kept = new Set(dependenciesOf(before).map(({ service }) => service.toLowerCase()));
  const isOwn = (name: string): boolean => {
    const [service] = view.service.where('name', name);
    if (service !== undefined) return coversStack(user, stackOf(service.spec?.annotations));
    return (
      user.stacks.length === 0 ||
      user.stacks.some((stack) => name.startsWith(`${stack.toLowerCase()}_`))
    );
  };
  return dependenciesOf(spec)
    .filter(({ service }) => !kept.has(service.toLowerCase()) && !isOwn(service.toLowerCase()))
    .map(({ service }) => `a dependency on ${service}, which is outside the user's stacks`);
}

/** These concern only the service itself. */
const harmlessLabels = [
  ...[affinityLabel, awayLabel, deadlineLabel, overlapLabel, scheduleLabel, timezoneLabel],
  ...Object.values(scaleLabels),
  ...Object.values(rebalanceLabels),
];

/** Has every label that Shoal reads on a service. A test fails for a new one without a check. */
export const labelChecks: ReadonlyMap<string, Check> = new Map<string, Check>([
  [dependsOnLabel, foreignDependencies],
  ...harmlessLabels.map((label): [string, Check] => [label, () => []]),
]);

export function labelObjections(facts: LabelFacts): readonly string[] {
  const labels = Object.keys(facts.spec.annotations?.labels ?? {});
  return labels.flatMap((label) => labelChecks.get(label)?.(facts) ?? []);
}
