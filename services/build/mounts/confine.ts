/**
 * Rewrites `RUN --mount`, so that buildah gets no path that can lead out of the build. buildah
 * joins `source=` and cache ids to its own directories and follows links on the node.
 *
 * - A path in the context is resolved here.
 * - A path in a stage or image may not exist yet. An added stage copies it with COPY, which resolves
 *   links inside its source, and the step mounts that copy.
 * - A writable mount gets such a copy, too, so that no step can put a link where another one looks.
 * - A cache is named by a hash.
 */
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { isShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import type { BuildContext } from '../context/context.ts';
import { hasHereDocument, lineError } from '../dockerfile/parse.ts';
import type { Plan, PlannedStage, PlannedStep, Source } from '../dockerfile/plan.ts';
import { nameOf, type RenderInput } from '../dockerfile/render.ts';
import { expand } from '../dockerfile/variables.ts';
import { variablesAt } from './environment.ts';
import {
  firstInstruction,
  type MountOptions,
  mountPrefix,
  mountText,
  parseMount,
  quoted,
  refusal,
  requireFlag,
  requireLiteral,
  splitRun,
} from './run-flags.ts';
import { checkTriggers } from './triggers.ts';

export interface ConfineInput extends Pick<RenderInput, 'images'> {
  readonly context: Pick<BuildContext, 'digest' | 'resolve'>;
  /** Stands for files that cannot be compared, such as those of another stage. */
  readonly unique: string;
  readonly signal: AbortSignal;
}

export interface ConfinedPlan extends Pick<RenderInput, 'mountKeys' | 'copiedSources'> {
  readonly plan: Plan;
}

/** The path of the copy in an added stage. */
const copyPath = '/source';
const hashLength = 32;
/** What a mount costs, in the steps of a Dockerfile's budget. */
const mountSteps = 20;
/** buildah takes any mount option as the value of `bind-propagation`, and `U` changes the source. */
const ignoredOptions = ['bind-propagation', 'U'];

function hashOf(parts: readonly unknown[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, hashLength);
}

function isWritable(options: MountOptions): boolean {
  if (options.has('rw')) return options.get('rw') !== 'false';
  return options.has('ro') ? options.get('ro') === 'false' : options.get('type') === 'cache';
}

class Confinement {
  readonly stages: PlannedStage[] = [];
  readonly mountKeys = new Map<PlannedStep, string>();
  readonly copiedSources = new Map<PlannedStage, string>();
  /** By path in the context. */
  readonly #digests = new Map<string, string>();
  readonly #plan: Plan;
  readonly #input: ConfineInput;

  constructor(plan: Plan, input: ConfineInput) {
    this.#plan = plan;
    this.#input = input;
  }

  async addStage(stage: PlannedStage): Promise<void> {
    let current = stage.from;
    try {
      await checkTriggers(stage.base, this.#plan, this.#input);
      const steps: PlannedStep[] = [];
      for (const step of stage.steps) {
        current = step;
        steps.push(await this.#confineStep(step, stage));
      }
      this.stages.push({ ...stage, steps });
    } catch (error) {
      throw isShoalError(error, 'invalid_argument') ? lineError(current, error.message) : error;
    }
  }

  async #confineStep(step: PlannedStep, stage: PlannedStage): Promise<PlannedStep> {
    const { line, rest } = firstInstruction(step.source, this.#plan.escape);
    // buildah would take the other lines for instructions, which have not been checked.
    if (rest?.trim() && !hasHereDocument(step)) {
      throw refusal('the instruction has more lines, but no line continuation');
    }
    const run = splitRun(line);
    if (run === undefined) return step;
    const { budget } = this.#plan;
    const variables = run.flags.some((flag) => flag.includes('$'))
      ? variablesAt(step, stage, { ...this.#input, budget })
      : step.variables;
    const flags: string[] = [];
    const keys: string[] = [];
    for (const written of run.flags) {
      const flag = requireFlag(expand(written, variables, budget));
      const from = step.sources.get(written);
      const mount = flag.startsWith(mountPrefix) ? parseMount(flag) : undefined;
      flags.push(
        mount ? mountText(await this.#confineMount(mount, from, step, keys)) : quoted(flag),
      );
    }
    const source = [['RUN', ...flags, run.command].join(' '), rest ?? []].flat().join('\n');
    const confined = { ...step, source, flags: [], sources: new Map() };
    if (keys.length > 0) this.mountKeys.set(confined, hashOf(keys));
    return confined;
  }

  /** Adds to `keys` what tells whether the mounted files have changed since an earlier build. */
  async #confineMount(
    given: MountOptions,
    from: Source | undefined,
    step: PlannedStep,
    keys: string[],
  ): Promise<MountOptions> {
    this.#plan.budget.chargeSteps(mountSteps);
    const type = given.get('type');
    if (type !== 'bind' && type !== 'cache') return given;
    if (given.has('from') !== (from !== undefined)) {
      throw refusal('write from=NAME in the mount itself, not in a variable');
    }
    const options = new Map(given);
    for (const name of ['from', 'source', 'id', 'ro', 'rw', ...ignoredOptions])
      options.delete(name);
    const writes = isWritable(given);
    // A cache is writable by default.
    if (!writes || type === 'bind') options.set(writes ? 'rw' : 'ro', undefined);
    if (type === 'cache' && from === undefined) {
      const name = given.get('id') || posix.normalize(given.get('target') ?? '');
      const owner = ['uid', 'gid', 'mode'].map((option) => given.get(option));
      return options.set('id', hashOf([name, ...owner]));
    }
    const path = await this.#pathOf(given.get('source') ?? '/', from, keys);
    // buildah misreads characters beyond ASCII in a flag, but not in COPY.
    const isDirect = from === undefined ? /^[ -+\--~]*$/.test(path) : path === '/';
    if (writes || !isDirect) {
      const copy = this.#addCopy(path, from, step);
      return options.set('from', nameOf(copy, this.#input)).set('source', copyPath);
    }
    if (from !== undefined) options.set('from', nameOf(from, this.#input));
    return options.set('source', path);
  }

  async #pathOf(source: string, from: Source | undefined, keys: string[]): Promise<string> {
    const { context, unique, signal } = this.#input;
    if (from !== undefined) {
      // The id of an image is in the text of the step, unless the step mounts a copy.
      keys.push(from.kind === 'image' ? nameOf(from, this.#input) : unique);
      return posix.resolve('/', source);
    }
    const path = await context.resolve(source);
    if (path === undefined) {
      throw refusal(`cannot mount ${printable(source)}: it is not in the build context`);
    }
    const digest = this.#digests.get(path) ?? (await context.digest(path, signal)) ?? unique;
    this.#digests.set(path, digest);
    keys.push(digest);
    return requireLiteral(path);
  }

  /** Adds a stage that has only a copy of the path, before the stage that is being confined. */
  #addCopy(path: string, from: Source | undefined, step: PlannedStep): Source {
    const flags = from === undefined ? [] : [`--from=${nameOf(from, this.#input)}`];
    const paths = JSON.stringify([path.replaceAll(/[[*?]/g, '[$&]'), copyPath]);
    const source = ['COPY', ...flags, paths].join(' ');
    const plain = { ...step, flags: [], words: [], sources: new Map() };
    const stage: PlannedStage = {
      from: plain,
      index: (this.#plan.stages.at(-1)?.index ?? 0) + 1 + this.copiedSources.size,
      name: '',
      base: { kind: 'scratch' },
      steps: [{ ...plain, keyword: 'COPY', source }],
      argumentKeys: new Map(),
    };
    this.stages.push(stage);
    this.copiedSources.set(stage, path);
    return { kind: 'stage', stage };
  }
}

/** Errors: invalid_argument with the line. */
export async function confineMounts(plan: Plan, input: ConfineInput): Promise<ConfinedPlan> {
  const confinement = new Confinement(plan, input);
  for (const stage of plan.stages) await confinement.addStage(stage);
  const { stages, mountKeys, copiedSources } = confinement;
  return { plan: { ...plan, stages }, mountKeys, copiedSources };
}
