/** What carrying makes of the paths of a project, beside what the swarm has of them. Pure. */
import { messageOf } from '#lib/errors';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { errorAt } from '#services/shared/compose/document/node';
import type { Project } from '#services/shared/compose/load';
import type { BindMount } from '#services/shared/compose/specs/bind-mounts';
import type { Finding } from '../plan/types.ts';
import type { Copy } from './inspect.ts';
import { mountedArchivesOf } from './labels.ts';
import { pathText } from './names.ts';
import type { PackedArchive } from './rewrite.ts';
import type { CarriedPath, Home, Layout } from './types.ts';

export interface Outcome {
  readonly directory: string;
  readonly project: Project;
  readonly layout: Layout;
  readonly archives: ReadonlyMap<string, PackedArchive>;
  /** The services of the stack. */
  readonly running: readonly ServiceSpecJson[];
  /** The keys of the archives that the running services have. */
  readonly archiveKeys: readonly string[];
  /** By key, for the volumes that a user has filled. */
  readonly fingerprints: ReadonlyMap<string, string>;
  /** The keys of the volumes that were copied in, and whose paths have changed since. */
  readonly editedKeys: readonly string[];
  readonly copies: readonly Copy[];
  volumeName(key: string): string;
}

type Housed = Pick<CarriedPath, 'home'>;

export function copiesOf({ copies, volumeName }: Outcome, { home }: Housed): Copy[] {
  return home.kind === 'volume' ? copies.filter(({ name }) => name === volumeName(home.key)) : [];
}

/** A copy whose node does not answer may have data. */
export function hasData(outcome: Outcome, path: Housed): boolean {
  return copiesOf(outcome, path).some(({ state }) => state?.Written !== false);
}

export function mountsHome({ volumeName }: Outcome, spec: ServiceSpecJson, home: Home): boolean {
  if (home.kind === 'archive') return mountedArchivesOf(spec).includes(home.key);
  return (spec.TaskTemplate.ContainerSpec.Mounts ?? []).some(
    ({ Source, VolumeOptions }) =>
      Source === volumeName(home.key) && (VolumeOptions?.Subpath ?? '') === home.subpath,
  );
}

/** Whether a running service has the path, so that an earlier plan has questioned it. */
export function isKnown(outcome: Outcome, { home }: Housed): boolean {
  return outcome.running.some((spec) => mountsHome(outcome, spec, home));
}

/** `problem` completes a sentence whose subject is the path. */
export function unfitMount(
  { directory }: Outcome,
  { source, node }: BindMount,
  problem: string,
  Remedy: string,
): Finding {
  const Name = pathText(directory, source);
  const Text = messageOf(errorAt(node, `mounts ${Name}, which ${problem}`));
  return { Kind: 'path-unfit', Harm: 'none', Name, Text, Remedy };
}
