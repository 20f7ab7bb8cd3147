/**
 * Writes the Dockerfile that buildah gets. It has only the needed stages and names images by id, so
 * buildah never contacts a registry, and a tag that moves during the build changes nothing.
 */
import { must } from '#lib/assert';
import { withArgumentKey } from './argument-keys.ts';
import {
  type ImageSource,
  type Plan,
  type PlannedStage,
  type PlannedStep,
  type Source,
  sourceInFlag,
} from './plan.ts';

export interface BaseImage {
  /** Without `sha256:`. */
  readonly id: string;
  /** Its ONBUILD instructions. */
  readonly triggers: readonly string[];
  /** `NAME=value`. */
  readonly env: readonly string[];
}

export interface RenderInput {
  readonly images: ReadonlyMap<ImageSource, BaseImage>;
  readonly labels: ReadonlyMap<string, string>;
  /** For steps that mount files: a text that changes when the files do. */
  readonly mountKeys: ReadonlyMap<PlannedStep, string>;
  /** For each stage that only copies the source of a mount: that path. */
  readonly copiedSources: ReadonlyMap<PlannedStage, string>;
}

export interface ShownStep {
  /** The instruction as the user wrote it. */
  readonly title: string;
  /** The id of the image that a FROM names. */
  readonly imageId?: string;
  /** Set for the steps that copy the source of a mount, which the user does not see. */
  readonly copiedSource?: string;
}

export interface Rendered {
  readonly text: string;
  /** Build arguments that the text needs besides the client's. */
  readonly args: ReadonlyMap<string, string>;
  /** One for each step that buildah announces, in order. */
  readonly steps: readonly ShownStep[];
}

/** A build argument for labels of several lines, which a Dockerfile cannot spell. */
const lineFeedArg = 'SHOAL_LINE_FEED';

function stageName({ index }: PlannedStage): string {
  return `stage-${index}`;
}

function imageOf(source: ImageSource, { images }: Pick<RenderInput, 'images'>): BaseImage {
  return must(images.get(source), 'every image of the plan is resolved');
}

export function nameOf(source: Source, input: Pick<RenderInput, 'images'>): string {
  if (source.kind === 'image') return imageOf(source, input).id;
  return source.kind === 'stage' ? stageName(source.stage) : 'scratch';
}

function triggersOf(base: Source, input: RenderInput): readonly string[] {
  if (base.kind === 'image') return imageOf(base, input).triggers.map((each) => `ONBUILD ${each}`);
  const steps = base.kind === 'stage' ? base.stage.steps : [];
  return steps.filter(({ keyword }) => keyword === 'ONBUILD').map(({ title }) => title);
}

function renderFlag(flag: string, step: PlannedStep, input: RenderInput): string {
  // It only tells BuildKit how to cache the layer, and buildah refuses it.
  if (/^--link(=|$)/.test(flag)) return '';
  const source = step.sources.get(flag);
  return source === undefined ? flag : flag.replace(sourceInFlag, nameOf(source, input));
}

function renderStep(step: PlannedStep, input: RenderInput): string {
  const text = step.flags.reduce(
    (source, flag) => source.replace(flag, () => renderFlag(flag, step, input)),
    step.source,
  );
  const key = input.mountKeys.get(step);
  if (key === undefined) return text;
  // buildah's cache compares only the text of a RUN. A mount below /dev leaves nothing in the layer.
  return text.replace('--mount=', `--mount=type=tmpfs,target=/dev/.${key} --mount=`);
}

function quote(text: string): string {
  return `"${text.replaceAll(/["$\\]/g, '\\$&').replaceAll('\n', `\${${lineFeedArg}}`)}"`;
}

export function renderDockerfile(plan: Plan, input: RenderInput): Rendered {
  const lines = [`# escape=${plan.escape}`, ...plan.globals.map(({ source }) => source)];
  const steps: ShownStep[] = [];
  for (const stage of plan.stages) {
    const { base, from } = stage;
    const name = nameOf(base, input);
    lines.push(['FROM', ...from.flags, name, 'AS', stageName(stage)].join(' '));
    const copiedSource = input.copiedSources.get(stage);
    const hidden = copiedSource === undefined ? {} : { copiedSource };
    steps.push({
      title: from.title,
      ...hidden,
      ...(base.kind === 'image' ? { imageId: name } : {}),
    });
    for (const title of triggersOf(base, input)) steps.push({ title });
    for (const step of stage.steps) {
      lines.push(withArgumentKey(renderStep(step, input), step, stage));
      steps.push({ title: step.title, ...hidden });
    }
  }
  const args = new Map([...input.labels].join().includes('\n') ? [[lineFeedArg, '\n']] : []);
  // A last step, as in Docker: other labels then leave the cache of all earlier steps valid.
  const pairs = [...input.labels].map(([key, value]) => `${quote(key)}=${quote(value)}`);
  const labels = pairs.length === 0 ? [] : [`LABEL ${pairs.sort().join(' ')}`];
  for (const title of [...[...args.keys()].map((name) => `ARG ${name}`), ...labels]) {
    lines.push(title);
    steps.push({ title });
  }
  return { text: `${lines.join('\n')}\n`, args, steps };
}
