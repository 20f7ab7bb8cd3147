/**
 * The layers of one stage. It collects lines for buildah, and runs them together when the result is
 * needed or a line needs other options. Usually that is once, at the end of the stage.
 */
import { isShoalError } from '#lib/errors';
import type { Platform } from '../../images/registry-client/platform.ts';
import { BuildOutput, type Line } from '../buildah/output.ts';
import type { StepNetwork } from './command.ts';
import { reviewCopy } from './copy/overwrites.ts';
import { stepError } from './errors.ts';
import type { BuildHost } from './host.ts';
import { historyOf } from './image-document.ts';
import { copyText, hashOf } from './literal.ts';
import type { PlannedStep } from './plan.ts';
import type { Progress } from './progress.ts';
import type { Runtime } from './runtime.ts';
import { type Root, type Shelf, shelfName } from './shelf.ts';

/** What all stages of a build share. */
export interface Tools {
  readonly host: BuildHost;
  readonly shelf: Shelf;
  readonly runtime: Runtime;
  readonly progress: Progress;
  /** Files by the id that buildah knows them under. */
  readonly secrets: Map<string, string>;
  /** Sockets, likewise. */
  readonly agents: Map<string, string>;
}

/** What one step works with. */
export interface StepDeps extends Tools {
  readonly step: PlannedStep;
  readonly chain: Chain;
  readonly rootOf: (from: string) => Promise<Root>;
}

export interface ChainOptions {
  /** The name of the stage. */
  readonly name: string;
  readonly platform: Platform;
  readonly usesCache: boolean;
  readonly squashes: boolean;
}

export interface ChainState {
  /** The id of an image in the cache, or `scratch`. */
  readonly image: string;
  /** The user of RUN steps, as buildah finds it in that image. */
  readonly user: string;
  /** For each entry that the build has added to that image's history, the step that it is from. */
  readonly origins: readonly PlannedStep[];
}

/** What one call of buildah has only one of. */
export interface Needs {
  readonly network?: StepNetwork;
  /** The directory that ADD reads. */
  readonly context?: string;
}

/** Lines that must run again, and the image before them. */
interface Repeat {
  readonly image: string;
  readonly lines: Line[];
}

export const scratch = 'scratch';

export class Chain {
  user: string;
  readonly #options: ChainOptions;
  readonly #tools: Tools;
  readonly #origins: PlannedStep[];
  #image: string;
  /** A hash of the stage's base and of its commands so far. */
  #trail: string;
  #needs: Needs = {};
  #lines: Line[] = [];
  /** Stages before the real one, which only copy files for it. */
  #helpers: Line[] = [];

  constructor({ image, user, origins }: ChainState, options: ChainOptions, tools: Tools) {
    this.#image = image;
    this.#trail = image;
    this.user = user;
    this.#origins = [...origins];
    this.#options = options;
    this.#tools = tools;
  }

  get isEmpty(): boolean {
    return this.#image === scratch && this.#lines.length === 0;
  }

  /** Call it before the lines that have these needs. */
  async require(needs: Needs): Promise<void> {
    const differs = (name: keyof Needs): boolean =>
      new Set([this.#needs[name], needs[name], undefined]).size > 2;
    if (differs('network') || differs('context')) await this.flush();
    this.#needs = { ...this.#needs, ...needs };
  }

  /** Call it before a command, which must not run twice or see a file in the wrong place. */
  async settleCopies(): Promise<void> {
    const mayRepeat = this.#lines.some(({ copy }) => copy?.mayBeFile);
    if (mayRepeat && !this.#options.squashes) await this.flush();
  }

  /**
   * Returns the key under which buildah caches the next command. The generation is found without the
   * copied files and the name of the stage, so that no change of those leads back to an older result.
   */
  async commandKey(key: string): Promise<string> {
    this.#trail = hashOf(this.#trail, key);
    const generation = await this.#tools.host.generation(this.#trail, !this.#options.usesCache);
    return generation === undefined ? key : hashOf(key, generation);
  }

  /**
   * Each stage has its own generation of a copy, so that the other stages keep their cache. An older
   * result of a copy has the same files.
   */
  copyGeneration({ title }: PlannedStep): Promise<string | undefined> {
    const { name, usesCache } = this.#options;
    return this.#tools.host.generation(hashOf(this.#trail, name, title), !usesCache);
  }

  add(line: Line): void {
    this.#lines.push(line);
    this.#origins.push(line.step);
  }

  /** Adds a stage that has only the files of this line, and returns its name. */
  addHelper(line: Line): string {
    const name = `helper-${this.#helpers.length}`;
    const { step } = line;
    this.#helpers.push({ text: `FROM ${scratch} AS ${name}`, step, isHidden: true });
    this.#helpers.push({ ...line, isHidden: true });
    return name;
  }

  /** Runs the collected lines. */
  async flush(): Promise<ChainState> {
    while (this.#lines[0] !== undefined) await this.#run(this.#lines[0].step);
    return { image: this.#image, user: this.user, origins: [...this.#origins] };
  }

  /** Runs `fill` on an empty image, and puts the resulting layers on top, whatever is below them. */
  async link(fill: (empty: Chain) => Promise<void>): Promise<void> {
    if (this.isEmpty) return fill(this);
    const { host } = this.#tools;
    const below = await host.documentOf((await this.flush()).image);
    const other = new Chain({ image: scratch, user: '', origins: [] }, this.#options, this.#tools);
    await fill(other);
    const { image, origins } = await other.flush();
    if (image === scratch) return;
    const top = await host.documentOf(image);
    const layers = [below, top].flatMap(({ rootfs }) => rootfs.diff_ids ?? []);
    const history = [...historyOf(below), ...historyOf(top)];
    this.#image = await host.store({
      ...below,
      rootfs: { type: 'layers', diff_ids: layers },
      history,
    });
    this.#origins.push(...origins);
  }

  async #run(first: PlannedStep): Promise<void> {
    const { host, shelf, runtime, progress, secrets, agents } = this.#tools;
    const from = { text: `FROM ${this.#image}`, step: first, isHidden: true };
    const lines = [...this.#helpers, from, ...this.#lines];
    const output = new BuildOutput(lines, progress);
    let repeat: Repeat | undefined;
    const call = {
      ...{ platform: this.#options.platform, secrets, agents, output },
      text: lines.map(({ text }) => `${text}\n`).join(''),
      context: this.#needs.context ?? (await shelf.slot(['empty'])).path,
      directories: new Map([[shelfName, shelf.path]]),
      network: this.#needs.network,
      runtime: runtime.program,
      shared: [...shelf.mounts, ...runtime.shared],
      review: async (): Promise<boolean> => {
        repeat = await this.#review(output.results);
        return repeat === undefined;
      },
    };
    try {
      this.#image = await host.build(call);
    } catch (error) {
      // The step of a hidden line has not been announced yet.
      for (const event of progress.only(output.current.step)) await host.report(event);
      throw error;
    }
    if (repeat === undefined) [this.#lines, this.#helpers, this.#needs] = [[], [], {}];
    else [this.#image, this.#lines] = [repeat.image, repeat.lines];
  }

  /** Finds the first copy that has gone to a link instead of its target. */
  async #review(results: ReadonlyMap<Line, string>): Promise<Repeat | undefined> {
    const { host } = this.#tools;
    if (this.#lines.every(({ copy }) => copy === undefined)) return undefined;
    const images = await host.layersOf(this.#lines.map((line) => results.get(line) ?? ''));
    for (const [index, line] of this.#lines.entries()) {
      const { copy, step } = line;
      const image = index === 0 ? this.#image : images[index - 1]?.id;
      const layers = images[index]?.directories;
      if (copy === undefined || image === scratch) continue;
      if (image === undefined || layers === undefined) {
        const text = "what this step replaces was not checked: buildah's layers cannot be read";
        await host.report({ kind: 'warning', text, line: step.line });
        continue;
      }
      const destination = await reviewCopy({
        layers,
        file: copy.mayBeFile ? copy.destination : undefined,
        withEarlier: (work) => host.withFiles(image, work),
      }).catch((error: unknown) => {
        throw isShoalError(error, 'invalid_argument') ? stepError(step, error.message) : error;
      });
      if (destination === undefined) continue;
      const moved = { ...copy, destination, mayBeFile: false };
      const lines = [
        { ...line, text: copyText(moved), copy: moved },
        ...this.#lines.slice(index + 1),
      ];
      // Their steps have been announced.
      return { image, lines: lines.map((each) => ({ ...each, isHidden: true })) };
    }
    return undefined;
  }
}
