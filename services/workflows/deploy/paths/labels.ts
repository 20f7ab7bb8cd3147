/** The labels of services that carry their paths: where they start, and that the stack does so. Pure. */

import { shortListMax } from '#model/base/limits';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import type { CarriedVolume } from '#model/settings/types/files';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { carryLabel } from '#services/shared/service-spec/stack-labels';
import { dataMounts, hasTemplate } from '../plan/mounts.ts';
import { isJob } from '../wait/convergence.ts';

export function volumeEntriesOf({ TaskTemplate }: ServiceSpecJson): readonly CarriedVolume[] {
  return readStored(TaskTemplate.ContainerSpec.Labels, settings.filesVolumes);
}

export function carriedVolumesOf(spec: ServiceSpecJson): string[] {
  return volumeEntriesOf(spec).map(({ volume }) => volume);
}

/** The keys of the read-only archives. */
export function mountedArchivesOf({ TaskTemplate }: ServiceSpecJson): string[] {
  return readStored(TaskTemplate.ContainerSpec.Labels, settings.files).map(
    ({ archive }) => archive,
  );
}

export function mountedTargetsOf({ TaskTemplate }: ServiceSpecJson): string[] {
  return readStored(TaskTemplate.ContainerSpec.Labels, settings.files).map(({ target }) => target);
}

/** The keys of all archives, also of those for volumes. */
export function archiveKeysOf(spec: ServiceSpecJson): string[] {
  const volumes = volumeEntriesOf(spec);
  return [...mountedArchivesOf(spec), ...volumes.flatMap(({ archive }) => archive ?? [])];
}

/** Undefined if no service has the label. */
export function rememberedChoice(running: readonly ServiceSpecJson[]): boolean | undefined {
  const values = running.flatMap(({ Labels }) => Labels?.[carryLabel] ?? []);
  return values.length === 0 ? undefined : values.includes('true');
}

/** The volumes that tie a service to one node. A global service has other data on each. */
export function tiesOf(spec: ServiceSpecJson): string[] {
  if ((spec.Mode?.Global ?? spec.Mode?.GlobalJob) !== undefined) return [];
  return dataMounts(spec)
    .filter((mount) => mount.kind === 'volume' && mount.isLocal && !mount.isExempt)
    .filter((mount) => !hasTemplate(mount))
    .map(({ source }) => source);
}

interface Group {
  readonly members: readonly ServiceSpecJson[];
  readonly volumes: ReadonlySet<string>;
}

/** Joins the services that share volumes, directly or through others. */
function groupsOf(specs: readonly ServiceSpecJson[]): Group[] {
  return specs.reduce<Group[]>((groups, spec) => {
    const ties = tiesOf(spec);
    const joined = groups.filter(({ volumes }) => ties.some((name) => volumes.has(name)));
    const group = {
      members: [...joined.flatMap(({ members }) => members), spec],
      volumes: new Set([...joined.flatMap(({ volumes }) => [...volumes]), ...ties]),
    };
    return [...groups.filter((one) => !joined.includes(one)), group];
  }, []);
}

/**
 * With `remembers`, every service keeps the choice, even if it has no path yet. A job is left alone
 * unless it has one, because each update runs it again.
 */
export function withPathLabels(
  specs: readonly ServiceSpecJson[],
  choice: boolean | undefined,
  remembers: boolean,
): readonly ServiceSpecJson[] {
  if (choice === undefined) return specs;
  const carried = new Set(specs.flatMap(carriedVolumesOf));
  const groups = groupsOf(specs).filter(
    ({ members, volumes }) => members.length > 1 && [...volumes].some((name) => carried.has(name)),
  );
  return specs.map((spec) => {
    const hasPath = choice
      ? carriedVolumesOf(spec).length + mountedArchivesOf(spec).length > 0
      : spec.TaskTemplate.ContainerSpec.Mounts?.some(({ Type }) => Type === 'bind');
    const near = [...(groups.find(({ members }) => members.includes(spec))?.volumes ?? [])];
    const Labels = {
      ...(near.length > 0 && {
        [settings.volumesNear.name]: near.sort().slice(0, shortListMax).join(','),
      }),
      ...((hasPath || (remembers && !isJob({ Spec: spec }))) && { [carryLabel]: String(choice) }),
      ...spec.Labels,
    };
    return { ...spec, Labels };
  });
}
