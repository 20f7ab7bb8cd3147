/** The services that must run or have completed before a service starts. */
import type { Service, ServiceSpec } from '#proto/gen/swarm';
import { forStored, invalidLabel, read } from '../settings/read.ts';
import { type Labels, settings } from '../settings/table.ts';
import type { Dependency } from '../settings/types/dependencies.ts';
import { isJob } from './iteration.ts';

/** Throws `invalid_argument`. The other services need not exist yet. */
export function validateDependsOn(spec: ServiceSpec): void {
  const label = settings.dependsOn.name;
  const own = spec.annotations?.name.toLowerCase();
  const seen = new Set<string>();
  for (const { service, restarts } of read(spec.annotations?.labels, settings.dependsOn) ?? []) {
    const name = service.toLowerCase();
    if (name === own) throw invalidLabel(label, `${service} cannot depend on itself`);
    if (seen.has(name)) throw invalidLabel(label, `${service} is named twice`);
    if (restarts && isJob(spec)) {
      throw invalidLabel(label, `restart has no effect for ${service}: a job is not restarted`);
    }
    seen.add(name);
  }
}

const storedDependencies = forStored((labels: Labels) => read(labels, settings.dependsOn));

/** The dependencies in the labels of a stored service. */
export function dependenciesIn(labels: Labels | undefined): readonly Dependency[] {
  if (labels?.[settings.dependsOn.name] === undefined) return [];
  return storedDependencies(labels) ?? [];
}

export function dependenciesOf(spec: ServiceSpec | undefined): readonly Dependency[] {
  return dependenciesIn(spec?.annotations?.labels);
}

/** The spec that has the service's networks and ports: the earlier one while an update waits. */
export function specInForce({ earlierRevision, spec }: Service): ServiceSpec | undefined {
  return earlierRevision?.spec ?? spec;
}
