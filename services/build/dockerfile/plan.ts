/** Decides which stages a target needs, and which stages and images they read. */
import { type Platform, parsePlatform } from '#agent/containerd/registry/platform';
import { ShoalError } from '#lib/errors';
import type { BuildRequest } from '../types.ts';
import { type Dockerfile, type Instruction, lineError, type Stage } from './parse.ts';
import { declare, expand, platformVariables, type Variables } from './variables.ts';

export interface ImageSource {
  readonly kind: 'image';
  readonly reference: string;
  /** Undefined if any platform will do. */
  readonly platform: Platform | undefined;
}

export type Source =
  | ImageSource
  | { readonly kind: 'stage'; readonly stage: PlannedStage }
  | { readonly kind: 'scratch' };

export interface PlannedStep extends Instruction {
  /** What its flags read, by flag. */
  readonly sources: ReadonlyMap<string, Source>;
  readonly variables: Variables;
}

export interface PlannedStage {
  readonly from: Instruction;
  readonly index: number;
  readonly name: string;
  readonly base: Source;
  readonly steps: readonly PlannedStep[];
}

export interface Plan extends Omit<Dockerfile, 'stages'> {
  /** In the order of the file. The last one is the target. */
  readonly stages: readonly PlannedStage[];
  readonly images: readonly ImageSource[];
}

type Wanted = Pick<BuildRequest, 'args' | 'target' | 'platform'>;

/** The stage or image in `--from=NAME` and in `--mount=…,from=NAME`. */
export const sourceInFlag = /(?<=^--from=|^--mount=from=|,from=)[^,]+/;

function planStage(
  { from, name, instructions }: Stage,
  earlier: readonly PlannedStage[],
  globals: Variables,
  wanted: Wanted,
): PlannedStage {
  const ownPlatform = expand(from.flags[0]?.replace('--platform=', '') ?? '', globals);
  const platform = ownPlatform === '' ? wanted.platform : parsePlatform(ownPlatform);
  let variables = globals;
  const sourceOf = (at: Instruction, text: string): Source => {
    const reference = expand(text, variables);
    if (reference === '') throw lineError(at, `${text} is empty: set it with ARG or --build-arg`);
    const isIndex = at !== from && /^\d{1,4}$/.test(reference);
    const stage = isIndex
      ? earlier[Number(reference)]
      : earlier.findLast((each) => each.name === reference.toLowerCase());
    if (stage !== undefined) return { kind: 'stage', stage };
    if (isIndex) throw lineError(at, `there is no stage ${reference} before this one`);
    return reference === 'scratch' ? { kind: 'scratch' } : { kind: 'image', reference, platform };
  };
  const base = sourceOf(from, from.words[0] ?? '');
  const steps = instructions.map((instruction): PlannedStep => {
    variables = declare(variables, instruction, wanted.args);
    const sources = new Map<string, Source>();
    for (const flag of instruction.flags) {
      const text = sourceInFlag.exec(flag)?.[0];
      if (text !== undefined) sources.set(flag, sourceOf(instruction, text));
    }
    return { ...instruction, sources, variables };
  });
  return { from, index: earlier.length, name, base, steps };
}

function sourcesOf({ base, steps }: PlannedStage): readonly Source[] {
  return [base, ...steps.flatMap(({ sources }) => [...sources.values()])];
}

function stagesUpTo(stages: readonly Stage[], target: string): readonly Stage[] {
  if (target === '') return stages;
  const index = stages.findIndex(({ name }) => name === target.toLowerCase());
  if (index >= 0) return stages.slice(0, index + 1);
  const names = stages.flatMap(({ name }) => name || []).join(', ') || 'no named stages';
  const message = `target stage "${target}" could not be found: the Dockerfile has ${names}`;
  throw new ShoalError('invalid_argument', message);
}

/** Errors: invalid_argument. */
export function planBuild(file: Dockerfile, wanted: Wanted, node: Platform): Plan {
  const globals = file.globals.reduce(
    (variables, instruction) => declare(variables, instruction, wanted.args),
    platformVariables(node, wanted.platform ?? node),
  );
  const all: PlannedStage[] = [];
  for (const stage of stagesUpTo(file.stages, wanted.target)) {
    all.push(planStage(stage, all, globals, wanted));
  }
  const needed = new Set(all.slice(-1));
  // The iteration also visits the stages that it adds.
  for (const stage of needed) {
    for (const source of sourcesOf(stage)) if (source.kind === 'stage') needed.add(source.stage);
  }
  const stages = all.filter((stage) => needed.has(stage));
  const images = stages.flatMap(sourcesOf).filter((source) => source.kind === 'image');
  return { ...file, stages, images };
}
