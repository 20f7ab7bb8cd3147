/** Decides which of Shoal's own labels on a service need an admin. */

import type { ReadTx } from '#manager/state/store/types';
import { coversStack, stackOf, stackOfName } from '#model/access/roles';
import { dependenciesOf } from '#model/service/depends-on';
import { allSettings, settings } from '#model/settings/table';
import type { ServiceSpec, UserSpec } from '#proto/gen/swarm';
import { sharedVolumeObjections } from './backup-settings.ts';

interface LabelFacts {
  readonly user: UserSpec;
  readonly spec: ServiceSpec;
  /** An operator can keep what an admin has set. */
  readonly before: ServiceSpec | undefined;
  readonly view: Pick<ReadTx, 'service'>;
}

/** The tasks of a service say what they wait for, which shows the state of the other service. */
function foreignDependencies({ user, spec, before, view }: LabelFacts): readonly string[] {
  const kept = new Set(dependenciesOf(before).map(({ service }) => service.toLowerCase()));
  const isOwn = (name: string): boolean => {
    const [service] = view.service.where('name', name);
    if (service !== undefined) return coversStack(user, stackOf(service.spec?.annotations));
    const stacks = user.stacks.map((stack) => stack.toLowerCase());
    return stacks.length === 0 || stackOfName({ stacks }, name) !== undefined;
  };
  return dependenciesOf(spec)
    .filter(({ service }) => !kept.has(service.toLowerCase()) && !isOwn(service.toLowerCase()))
    .map(({ service }) => `a dependency on ${service}, which is outside the user's stacks`);
}

/** `service-spec.ts` checks the runtime, and settings with a permission as host access. */
const adminLabels = allSettings
  .filter((setting) => setting !== settings.runtime)
  .filter(({ setBy, permission }) => setBy === 'admin' && permission === undefined)
  .flatMap(({ name, on }) => (on.includes('service') || on.includes('container') ? [name] : []));

/** Names settings that need an admin, each so that it can follow the word "uses". */
export function labelObjections(facts: LabelFacts): readonly string[] {
  const { annotations, task } = facts.spec;
  const used = adminLabels.filter(
    (name) => (annotations?.labels[name] ?? task?.container?.labels[name]) !== undefined,
  );
  return [
    ...used.map((name) => `the label ${name}`),
    ...foreignDependencies(facts),
    ...sharedVolumeObjections(facts.user, facts.spec, facts.before),
  ];
}
