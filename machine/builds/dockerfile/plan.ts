/**
 * Interprets the stages that a target needs, without running anything. The result says for each step
 * what it copies or executes, with all variables expanded, and for each stage what it has set.
 */

import { ShoalError, unlessInvalid } from '#lib/errors';
import { nextTurn } from '#lib/slices';
import {
  type Platform,
  parsePlatform,
  platformText,
} from '../../images/registry-client/platform.ts';
import { familiarName } from '../../images/registry-client/reference.ts';
import type { BuildRequest } from '../types.ts';
import { type Command, commandOf } from './command.ts';
import { type Copy, copyOf, requireOwner } from './copy/options.ts';
import { atLine, lineError, refusal } from './errors.ts';
import { expand, type Scope, type Variables } from './expand.ts';
import { flagValue } from './flags.ts';
import type { ImageDocument } from './image-document.ts';
import { type Dockerfile, instructionsPerTurn, parseTrigger, type Stage } from './parse.ts';
import { applySetting, declare, inherit, type SettingInput, type Settings } from './settings.ts';
import type { Instruction } from './split.ts';

export interface BaseImage {
  /** In the build cache. */
  readonly id: string;
  readonly document: ImageDocument;
}

export type Source =
  | ({ readonly kind: 'image' } & BaseImage)
  | { readonly kind: 'stage'; readonly stage: PlannedStage }
  /** A named context, or the main one. */
  | { readonly kind: 'files'; readonly name: string | undefined }
  | { readonly kind: 'scratch' };

/** WORKDIR creates its directory for the current user. */
export interface NewDirectory {
  readonly kind: 'directory';
  readonly path: string;
  readonly owner: string;
}

export interface PlannedStep {
  readonly title: string;
  readonly line: number;
  /** Undefined if the step changes no files. */
  readonly action: Command | Copy | NewDirectory | undefined;
  /** What the action reads, by its `from`. */
  readonly sources: ReadonlyMap<string, Source>;
}

export interface PlannedStage {
  readonly from: PlannedStep;
  /** `stage-N` if it has none. */
  readonly name: string;
  readonly base: Source;
  readonly platform: Platform;
  /** The ONBUILD instructions of the base come first. */
  readonly steps: readonly PlannedStep[];
  readonly settings: Settings;
}

export type Wanted = Pick<BuildRequest, 'args' | 'target' | 'platform' | 'namedContexts'>;

export interface PlanInput {
  readonly wanted: Wanted;
  readonly node: Platform;
  /** Without a platform, any will do. */
  readonly loadImage: (reference: string, platform: Platform | undefined) => Promise<BaseImage>;
}

/** Twice the longest name with a tag and a digest. */
const referenceLengthMax = 1_024;
/** What a stage costs, in the steps of a Dockerfile's budget. */
const stageSteps = 20;

/** TARGETARCH and the other arguments that every build has. */
function automaticVariables({ wanted, node }: PlanInput, target: Stage): Variables {
  const platforms = Object.entries({ BUILD: node, TARGET: wanted.platform ?? node });
  const pairs = platforms.flatMap(([prefix, platform]): [string, string][] => [
    [`${prefix}PLATFORM`, platformText(platform)],
    [`${prefix}OS`, platform.os],
    [`${prefix}OSVERSION`, ''],
    [`${prefix}ARCH`, platform.architecture],
    [`${prefix}VARIANT`, platform.variant],
  ]);
  pairs.push(['TARGETSTAGE', target.name || 'default']);
  return new Map(pairs.map(([name, value]) => [name, wanted.args.get(name) ?? value]));
}

/** The name under which clients send a context that replaces this image. */
function contextName(reference: string): string {
  return unlessInvalid(() => familiarName(reference).replace(/:latest$/, '')) ?? reference;
}

function platformOf(base: Source, fallback: Platform): Platform {
  if (base.kind !== 'image') return base.kind === 'stage' ? base.stage.platform : fallback;
  const { os, architecture, variant = '' } = base.document;
  return os && architecture ? { os, architecture, variant } : fallback;
}

function settingsOf(base: Source): Omit<Settings, 'hasOwnCommand'> {
  if (base.kind === 'stage') return base.stage.settings;
  const { config, author }: Partial<ImageDocument> =
    base.kind === 'image' ? base.document : { config: { WorkingDir: '/' } };
  return { variables: new Map(), config: config ?? {}, author };
}

function actionOf(
  instruction: Instruction,
  { config }: Settings,
  scope: Scope,
): PlannedStep['action'] {
  const { keyword } = instruction;
  const path = config.WorkingDir || '/';
  if (keyword === 'RUN') return commandOf(instruction, config, scope);
  if (keyword === 'COPY' || keyword === 'ADD') return copyOf(instruction, path, scope);
  if (keyword !== 'WORKDIR' || path === '/') return undefined;
  return { kind: 'directory', path, owner: requireOwner(config.User ?? '') };
}

class Planner {
  /** In the order in which they can be built. */
  readonly planned: PlannedStage[] = [];
  readonly #file: Dockerfile;
  readonly #input: PlanInput;
  readonly #globals: SettingInput;
  readonly #sources = new Map<number, Source>();
  readonly #images = new Map<string, Source>();
  #count = 0;

  constructor(file: Dockerfile, input: PlanInput, target: Stage) {
    this.#file = file;
    this.#input = input;
    const { escaper, budget } = file;
    const common = { escaper, budget, args: input.wanted.args, globals: new Map() };
    const variables = file.globals.reduce(
      (before, each) => atLine(each, () => declare(each, { ...common, variables: before })),
      automaticVariables(input, target),
    );
    this.#globals = { ...common, variables, globals: variables };
  }

  /** A named context with the name of the stage replaces it, with all its instructions. */
  async stage(index: number, stage: Stage): Promise<Source> {
    const known = this.#sources.get(index);
    if (known !== undefined) return known;
    // Also keeps a long chain of stages from filling the stack.
    await nextTurn();
    const { from } = stage;
    const platform = atLine(from, () => {
      this.#file.budget.chargeSteps(stageSteps);
      const text = expand(flagValue(from, 'platform'), this.#globals);
      return text === '' ? this.#input.wanted.platform : parsePlatform(text);
    });
    const source = (await this.#namedContext(stage.name, platform, from)) ?? {
      kind: 'stage',
      stage: await this.#plan(index, stage, platform),
    };
    this.#sources.set(index, source);
    return source;
  }

  /** Plans a stage on this base. */
  async add(index: number, stage: Stage, base: Source, wanted: Platform): Promise<PlannedStage> {
    const { from, name, instructions } = stage;
    const { budget } = this.#file;
    const inherited = settingsOf(base);
    const triggers = (inherited.config.OnBuild ?? []).map((text) =>
      parseTrigger(text, from, budget),
    );
    let settings = inherit(inherited);
    atLine(from, () => budget.chargeSteps(settings.variables.size >> 1));
    const steps: PlannedStep[] = [];
    for (const instruction of [...triggers, ...instructions]) {
      if (++this.#count % instructionsPerTurn === 0) await nextTurn();
      const scope = { ...this.#globals, variables: settings.variables };
      settings = atLine(instruction, () => applySetting(settings, instruction, scope));
      const action = atLine(instruction, () => actionOf(instruction, settings, scope));
      const sources = await this.#sourcesOf(action, instruction, index, scope);
      steps.push({ title: instruction.title, line: instruction.line, action, sources });
    }
    const planned = {
      from: { title: from.title, line: from.line, action: undefined, sources: new Map() },
      ...{ name: name || `stage-${index}`, platform: platformOf(base, wanted) },
      ...{ base, steps, settings },
    };
    this.planned.push(planned);
    return planned;
  }

  async #plan(index: number, stage: Stage, platform: Platform | undefined): Promise<PlannedStage> {
    const name = this.#nameIn(stage.base, stage.from, this.#globals);
    const earlier = this.#file.stages.slice(0, index);
    const at = earlier.findLastIndex((each) => each.name === name.toLowerCase());
    const found = earlier[at];
    const base = await (found ? this.stage(at, found) : this.#outside(name, platform, stage.from));
    return this.add(index, stage, base, platform ?? this.#input.node);
  }

  #nameIn(text: string, instruction: Instruction, scope: Scope): string {
    return atLine(instruction, () => {
      scope.budget.chargeSteps(this.#file.stages.length >> 4);
      const name = expand(text, scope);
      if (name === '') throw refusal(`${text} is empty: set it with ARG or --build-arg`);
      if (name.length <= referenceLengthMax) return name;
      throw refusal(`the name of an image or stage has over ${referenceLengthMax} characters`);
    });
  }

  async #sourcesOf(
    action: PlannedStep['action'],
    instruction: Instruction,
    index: number,
    scope: Scope,
  ): Promise<ReadonlyMap<string, Source>> {
    const sources = new Map<string, Source>([['', { kind: 'files', name: undefined }]]);
    if (action === undefined || action.kind === 'directory') return sources;
    for (const { from } of action.kind === 'copy' ? [action] : action.mounts) {
      if (sources.has(from)) continue;
      const name = this.#nameIn(from, instruction, scope);
      sources.set(from, await this.#sourceNamed(name, instruction, index));
    }
    return sources;
  }

  #sourceNamed(name: string, instruction: Instruction, current: number): Promise<Source> {
    const { stages } = this.#file;
    const isNumber = /^\d{1,4}$/.test(name);
    const matches = (stage: Stage, at: number): boolean =>
      isNumber ? at === Number(name) : stage.name === name.toLowerCase();
    const index = stages.slice(0, current).findLastIndex(matches);
    const stage = stages[index];
    if (stage !== undefined) return this.stage(index, stage);
    if (isNumber || stages.some(matches)) {
      throw lineError(instruction, `there is no stage ${name} before this one`);
    }
    return this.#outside(name, this.#input.wanted.platform, instruction);
  }

  async #outside(name: string, platform: Platform | undefined, at: Instruction): Promise<Source> {
    if (name === 'scratch') return { kind: 'scratch' };
    const named = await this.#namedContext(contextName(name), platform, at);
    return named ?? this.#image(name, platform, at);
  }

  async #namedContext(
    name: string,
    platform: Platform | undefined,
    at: Instruction,
  ): Promise<Source | undefined> {
    const { wanted, node } = this.#input;
    const keys = [`${name}::${platformText(platform ?? node)}`, name];
    const key = keys.find((each) => wanted.namedContexts.has(each));
    const context = key === undefined ? undefined : wanted.namedContexts.get(key);
    if (context === undefined) return undefined;
    if (context.kind === 'image') return this.#image(context.reference, platform, at);
    if (context.kind === 'built') return this.#image(context.id, undefined, at);
    return { kind: 'files', name: key };
  }

  async #image(name: string, platform: Platform | undefined, at: Instruction): Promise<Source> {
    const key = JSON.stringify([name, platform]);
    try {
      const source = this.#images.get(key) ?? {
        kind: 'image',
        ...(await this.#input.loadImage(name, platform)),
      };
      this.#images.set(key, source);
      return source;
    } catch (cause) {
      if (!(cause instanceof ShoalError)) throw cause;
      const details = { ...cause.details, line: String(at.line) };
      throw new ShoalError(cause.code, cause.message, { cause, details });
    }
  }
}

/**
 * Returns the needed stages, each after those that it reads. The last one is the target. Errors:
 * invalid_argument with the line, and those of `loadImage`.
 */
export async function planBuild(
  file: Dockerfile,
  input: PlanInput,
): Promise<readonly PlannedStage[]> {
  const { target, platform } = input.wanted;
  const index = file.stages.findLastIndex(
    ({ name }) => target === '' || name === target.toLowerCase(),
  );
  const stage = file.stages[index];
  if (stage === undefined) {
    const names = file.stages.flatMap(({ name }) => name || []).join(', ') || 'no named stages';
    throw refusal(`target stage "${target}" could not be found: the Dockerfile has ${names}`);
  }
  const planner = new Planner(file, input, stage);
  const source = await planner.stage(index, stage);
  if (source.kind !== 'stage') {
    await planner.add(index, { ...stage, instructions: [] }, source, platform ?? input.node);
  }
  return planner.planned;
}
