/** The `prune` commands of containers, images, volumes and `system`. */

import { counted, humanSize } from '#lib/text/human';
import { warningText } from '#lib/text/warning';
import type { Finding } from '#model/base/finding';
import type { RemovedJson } from '#services/shared/api-types/node';
import { filtersParameter, unlessRefused } from '#services/shared/client/api';
import type { Context } from '../../context.ts';
import { confirms } from '../../terminal/ask.ts';
import { requireConsent } from '../../terminal/consent.ts';

export interface PruneFlags {
  readonly all?: boolean;
  readonly force?: boolean;
  readonly yes?: boolean;
  readonly volumes?: boolean;
  readonly filter: readonly string[];
}

type Kind = 'Containers' | 'Networks' | 'Volumes' | 'Images' | 'Caches';

type PrunedJson = { readonly SpaceReclaimed?: number; readonly Warnings?: readonly string[] } & {
  readonly [K in Kind as `${K}Deleted`]?: readonly (string | RemovedJson)[] | null;
};

interface VolumePruneJson {
  readonly Names: readonly string[];
  readonly Anonymous: number;
}

interface Step {
  readonly kind: Kind;
  readonly path: string;
  /** For the question. */
  readonly what: string;
  /** Replaces the user's filters. */
  readonly query?: Readonly<Record<string, string | undefined>>;
  readonly body?: object;
}

export function removedLine(entry: string | RemovedJson): string {
  if (typeof entry === 'string') return entry;
  return 'Untagged' in entry ? `Untagged: ${entry.Untagged}` : `Deleted: ${entry.Deleted}`;
}

const containerStep: Step = {
  kind: 'Containers',
  path: '/containers/prune',
  what: 'stopped containers',
};

function imageStep({ all = false, filter }: PruneFlags): Step {
  const what = all ? 'images that no container uses' : 'unused images without a tag';
  const query = { filters: filtersParameter([...filter, `dangling=${!all}`]) };
  return { kind: 'Images', path: '/images/prune', what, query };
}

async function prune(
  context: Context,
  steps: readonly Step[],
  flags: PruneFlags,
  warning = ['This will remove:', ...steps.map(({ what }) => `  - ${what}`)].join('\n'),
): Promise<void> {
  if (flags.force !== true && !(await confirms(context, warning))) return;
  const filters = filtersParameter(flags.filter);
  let bytes = 0;
  for (const { kind, path, body, query = { filters } } of steps) {
    const pruned = await context.client().post<PrunedJson>(path, { query, body });
    const lines = (pruned[`${kind}Deleted`] ?? []).map(removedLine);
    if (lines.length > 0) context.print(`Deleted ${kind}:\n${lines.join('\n')}\n\n`);
    for (const warning of pruned.Warnings ?? []) context.note(warningText(warning));
    bytes += pruned.SpaceReclaimed ?? 0;
  }
  context.print(`Total reclaimed space: ${humanSize(bytes)}\n`);
}

export function pruneContainers(context: Context, flags: PruneFlags): Promise<void> {
  return prune(context, [containerStep], flags);
}

export function pruneImages(context: Context, flags: PruneFlags): Promise<void> {
  return prune(context, [imageStep(flags)], flags);
}

/** Containers go first, because they keep the other objects in use. */
export function pruneSystem(context: Context, flags: PruneFlags): Promise<void> {
  const { all = false, volumes = false, filter } = flags;
  if (volumes && filter.some((text) => text.startsWith('until='))) {
    throw new Error('the filter "until" does not apply to volumes: leave out --volumes');
  }
  const query = { all: String(all), filters: filtersParameter(filter) };
  const steps: readonly Step[] = [
    containerStep,
    { kind: 'Networks', path: '/networks/prune', what: 'unused networks' },
    { kind: 'Volumes', path: '/volumes/prune', what: 'unused anonymous volumes' },
    imageStep(flags),
    { kind: 'Caches', path: '/build/prune', what: 'the build cache', query },
  ];
  return prune(
    context,
    steps.filter(({ kind }) => volumes || kind !== 'Volumes'),
    flags,
  );
}

const agreedPrunePath = '/shoal/v1/volume-prune';

function lossesOf({ Names, Anonymous }: VolumePruneJson): Finding[] {
  const subjects = Names.map((name) => `volume ${name}`);
  if (Anonymous > 0) subjects.push(counted(Anonymous, 'unused anonymous volume'));
  return subjects.map((Name) => ({
    Kind: 'volume-pruned',
    Name,
    Text: `this deletes ${Name} with all files`,
    Remedy: '',
    Harm: 'data',
  }));
}

/** Named volumes are listed before the question, and no other named volume is removed. */
export async function pruneVolumes(context: Context, flags: PruneFlags): Promise<void> {
  const all = flags.all === true;
  const filter = all ? [...flags.filter, 'all=true'] : flags.filter;
  const force = flags.force === true || flags.yes === true;
  const what = `${all ? 'local' : 'anonymous local'} volumes that no container uses`;
  const step: Step = { kind: 'Volumes', path: '/volumes/prune', what };
  const question = `This will remove ${what}.`;
  const query = { filters: filtersParameter(filter) };
  const plan = force
    ? undefined
    : await unlessRefused(context.client().get<VolumePruneJson>(agreedPrunePath, query), 404);
  if (plan === undefined) return prune(context, [step], { filter, force }, question);
  const { Names } = plan;
  const isNamed = Names.length > 0;
  if (isNamed) await requireConsent(context, {}, lossesOf(plan));
  const agreed = { ...step, path: agreedPrunePath, body: { Names } };
  return prune(context, [agreed], { filter, force: isNamed }, question);
}
