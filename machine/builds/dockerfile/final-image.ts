/** Writes the configuration of the built image. Only its layers and times come from buildah. */
import { refusal } from './errors.ts';
import type { Variables } from './expand.ts';
import { type HistoryEntry, historyOf, type ImageDocument } from './image-document.ts';
import type { PlannedStage, PlannedStep } from './plan.ts';

export interface FinalInput {
  /** What buildah has built; undefined for an image without layers. */
  readonly built: ImageDocument | undefined;
  /** The step of each of the last entries in its history. */
  readonly origins: readonly PlannedStep[];
  readonly labels: Variables;
  /** Replaces the times of all steps. */
  readonly fixedTime: string | undefined;
}

const earliest = new Date(0).toISOString();
/** These describe how the base was made. */
const dropped = ['container', 'container_config', 'docker_version', 'parent', 'id', 'comment'];

/** Reads the argument SOURCE_DATE_EPOCH. Errors: invalid_argument. */
export function fixedTimeOf(seconds: string | undefined): string | undefined {
  if (!seconds) return undefined;
  if (/^\d{1,11}$/.test(seconds)) return new Date(Number(seconds) * 1000).toISOString();
  throw refusal(`SOURCE_DATE_EPOCH=${seconds}: want a number of seconds since 1970`);
}

/** The stage and those that it is based on, the first one first. */
function lineageOf(stage: PlannedStage): readonly PlannedStage[] {
  const stages = [stage];
  for (let { base } = stage; base.kind === 'stage'; base = base.stage.base) stages.push(base.stage);
  return stages.reverse();
}

/** A step without work gets the time of the one before it, so a cached build gives the same id. */
function entriesOf(
  steps: readonly PlannedStep[],
  { built, origins, fixedTime }: FinalInput,
  start: string,
): readonly HistoryEntry[] {
  const all = built?.history ?? [];
  const made = new Map<PlannedStep, HistoryEntry[]>(steps.map((step) => [step, []]));
  for (const [index, step] of origins.entries()) {
    made.get(step)?.push(all[all.length - origins.length + index] ?? {});
  }
  let time = start;
  return [...made].flatMap(([{ title }, entries]) => {
    time = fixedTime ?? entries.at(-1)?.created ?? time;
    const entry = { created: time, created_by: title };
    const layers = entries.filter(({ empty_layer }) => !empty_layer);
    return layers.length === 0 ? { ...entry, empty_layer: true } : layers.map(() => entry);
  });
}

export function finalDocument(target: PlannedStage, input: FinalInput): ImageDocument {
  const stages = lineageOf(target);
  const first = stages[0]?.base;
  const base = first?.kind === 'image' ? first.document : undefined;
  // A context after FROM is copied, which makes a layer.
  const steps = stages.flatMap((each) => [each.base.kind === 'files' ? each.from : [], each.steps]);
  const entries = entriesOf(steps.flat(), input, base?.created ?? earliest);
  const { config, author } = target.settings;
  const labels = [...Object.entries(config.Labels ?? {}), ...[...input.labels].sort()];
  const { os, architecture, variant } = target.platform;
  return {
    ...Object.fromEntries(Object.entries(base ?? {}).filter(([name]) => !dropped.includes(name))),
    ...{ os, architecture, variant: variant || undefined, author },
    created: input.fixedTime ?? entries.at(-1)?.created ?? base?.created ?? earliest,
    config: { ...config, Labels: labels.length === 0 ? undefined : Object.fromEntries(labels) },
    rootfs: { type: 'layers', diff_ids: input.built?.rootfs.diff_ids ?? [] },
    history: [...(base === undefined ? [] : historyOf(base)), ...entries],
  };
}
