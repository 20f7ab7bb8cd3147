/** Decides which stages a target needs, and which stages and images they read. */
import { type Platform, parsePlatform } from '#agent/containerd/registry/platform';
import type { Budget } from '#lib/budget/budget';
import { ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import type { BuildRequest } from '../types.ts';
import { argumentKeys } from './argument-keys.ts';
import { type Dockerfile, type Instruction, lineError, type Stage } from './parse.ts';
import { atLine } from './split.ts';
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
  readonly argumentKeys: ReadonlyMap<PlannedStep, string>;
}

export interface Plan extends Omit<Dockerfile, 'stages'> {
  /** In the order of the file. The last one is the target. */
  readonly stages: readonly PlannedStage[];
  readonly images: readonly ImageSource[];
}

type Wanted = Pick<BuildRequest, 'args' | 'target' | 'platform'>;

/** The stage or image in `--from=NAME` and in `--mount=…,from=NAME`. */
export const sourceInFlag = /(?<=^--from=|^--mount=from=|,from=)[^,]+/;

/** Twice the longest name with a tag and a digest. */
const referenceLengthMax = 1_024;

function planStage(
  { from, name, instructions }: Stage,
  earlier: readonly PlannedStage[],
  globals: Variables,
  wanted: Wanted,
  budget: Budget,
): PlannedStage {
  const ownPlatform = expand(from.flags[0]?.replace('--platform=', '') ?? '', globals, budget);
  const platform = ownPlatform === '' ? wanted.platform : parsePlatform(ownPlatform);
  let variables = globals;
  const sourceOf = (at: Instruction, text: string): Source => {
    const reference = expand(text, variables, budget);
    if (reference === '') throw lineError(at, `${text} is empty: set it with ARG or --build-arg`);
    if (reference.length > referenceLengthMax) {
      throw lineError(
        at,
        `the name of an image or stage has over ${referenceLengthMax} characters`,
      );
    }
    budget.chargeSteps(earlier.length >> 4);
    const lowerName = reference.toLowerCase();
    const isIndex = at !== from && /^\d{1,4}$/.test(reference);
    const stage = isIndex
      ? earlier[Number(reference)]
      : earlier.findLast((each) => each.name === lowerName);
    if (stage !== undefined) return { kind: 'stage', stage };
    if (isIndex) throw lineError(at, `there is no stage ${reference} before this one`);
    return reference === 'scratch' ? { kind: 'scratch' } : { kind: 'image', reference, platform };
  };
  const base = sourceOf(from, from.words[0] ?? '');
  // Rendering searches the steps of the base for ONBUILD.
  if (base.kind === 'stage') budget.chargeSteps(base.stage.steps.length);
  const planStep = (instruction: Instruction): PlannedStep => {
    variables = declare(variables, instruction, wanted.args, budget);
    const sources = new Map<string, Source>();
    for (const flag of instruction.flags) {
      const text = sourceInFlag.exec(flag)?.[0];
      if (text !== undefined) sources.set(flag, sourceOf(instruction, text));
    }
    return { ...instruction, sources, variables };
  };
  const steps = instructions.map((each) => atLine(each, () => planStep(each)));
  const keys = argumentKeys(steps, budget);
  return { from, index: earlier.length, name, base, steps, argumentKeys: keys };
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
  throw new ShoalError('invalid_argument', printable(message));
}

/** Errors: invalid_argument. */
export function planBuild(file: Dockerfile, wanted: Wanted, node: Platform): Plan {
  const { budget } = file;
  const globals = file.globals.reduce(
    (variables, instruction) =>
      atLine(instruction, () => declare(variables, instruction, wanted.args, budget)),
    platformVariables(node, wanted.platform ?? node),
  );
  const all: PlannedStage[] = [];
  for (const stage of stagesUpTo(file.stages, wanted.target)) {
    all.push(atLine(stage.from, () => planStage(stage, all, globals, wanted, budget)));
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
