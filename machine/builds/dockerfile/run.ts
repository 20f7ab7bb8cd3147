/**
 * Builds the image of a Dockerfile, as BuildKit would. Shoal interprets the instructions and writes
 * the image's configuration. buildah only copies files, runs commands and caches the layers.
 */
import { join, posix } from 'node:path';
import { must } from '#lib/assert';
import { explain, isShoalError } from '#lib/errors';
import { codeOf } from '#lib/files/walk';
import type { Platform } from '../../images/registry-client/platform.ts';
import { BuildContext } from '../context/context.ts';
import type { BuildRequest } from '../types.ts';
import { Chain, type ChainState, type StepDeps, scratch, type Tools } from './chain.ts';
import { addCopy, addDirectory } from './copy/copy-step.ts';
import { lineError, stepError } from './errors.ts';
import { finalDocument, fixedTimeOf } from './final-image.ts';
import type { BuildHost } from './host.ts';
import { type HistoryEntry, historyOf } from './image-document.ts';
import { copyText } from './literal.ts';
import { type Dockerfile, parseDockerfile } from './parse.ts';
import {
  type BaseImage,
  type PlanInput,
  type PlannedStage,
  type PlannedStep,
  planBuild,
  type Source,
  type Wanted,
} from './plan.ts';
import { Progress } from './progress.ts';
import { addCommand, type ClientInput, proxyArgument } from './run-step.ts';
import { Runtime } from './runtime.ts';
import { type Root, Shelf, shelfName } from './shelf.ts';

export type RunRequest = Wanted &
  ClientInput &
  Pick<BuildRequest, 'labels' | 'usesCache' | 'uncachedStages'> & {
    readonly squashes?: boolean;
    readonly network: Pick<BuildRequest['network'], 'kind'>;
    /** Whether the client has granted the entitlement `network.host`. */
    readonly allowsHostNetwork?: boolean;
  };

/** Clients send these without being asked. */
const implicitArgument = /^(BUILDKIT_|BUILD(PLATFORM|OS|ARCH|VARIANT)|TARGET|SOURCE_DATE_EPOCH$)/;

/** The paths that a step reads, each with the `from` that it reads it from. */
function readsOf({ action }: PlannedStep): readonly (readonly [from: string, path: string])[] {
  if (action?.kind === 'command') {
    const mounts = action.mounts.filter(({ type, from }) => type === 'bind' || from !== '');
    return mounts.map(({ from, source }) => [from, source]);
  }
  if (action?.kind !== 'copy') return [];
  const paths = action.sources.filter((source) => source.kind === 'path');
  return paths.map(({ path, kept }) => [action.from, posix.join(path, kept)]);
}

/** What the stages read of each context, so that a client sends nothing else. */
export function contextPaths(stages: readonly PlannedStage[]): Map<string | undefined, string[]> {
  const paths = new Map<string | undefined, string[]>();
  const add = (source: Source | undefined, path: string): void => {
    if (source?.kind === 'files') paths.getOrInsertComputed(source.name, () => []).push(path);
  };
  for (const { base, steps } of stages) {
    add(base, '/');
    for (const step of steps)
      for (const [from, path] of readsOf(step)) add(step.sources.get(from), path);
  }
  return paths;
}

class Stages {
  readonly #request: RunRequest;
  readonly #tools: Tools;
  readonly #contexts = new Map<string | undefined, Root>();
  readonly #results = new Map<PlannedStage, ChainState>();

  constructor(request: RunRequest, tools: Tools) {
    this.#request = request;
    this.#tools = tools;
  }

  async loadContexts(stages: readonly PlannedStage[]): Promise<void> {
    const { host, shelf } = this.#tools;
    for (const [name, paths] of contextPaths(stages)) {
      const files = await host.files(name, [...new Set(paths)]);
      this.#contexts.set(name, await shelf.addContext(name, files));
    }
  }

  resultOf(stage: PlannedStage): ChainState {
    return must(this.#results.get(stage), 'a stage is built before those that read it');
  }

  async build(stage: PlannedStage): Promise<void> {
    const { host, progress } = this.#tools;
    const { from, base, steps, platform } = stage;
    const { usesCache, uncachedStages, squashes = false } = this.#request;
    const isUncached = uncachedStages.some((name) => name.toLowerCase() === stage.name);
    const options = { name: stage.name, platform, squashes, usesCache: usesCache && !isUncached };
    for (const event of progress.upTo(from)) await host.report(event);
    const chain = new Chain(await this.#startOf(base), options, this.#tools);
    const root = base.kind === 'files' ? await this.#rootOf(base) : undefined;
    if (root?.kind === 'files') {
      const line = { from: shelfName, paths: [root.prefix], destination: '/' };
      chain.add({ text: copyText({ ...line, owner: '', mode: undefined }), step: from });
    }
    for (const step of steps) await this.#add(step, chain);
    this.#results.set(stage, await chain.flush());
    for (const event of progress.upTo(steps.at(-1) ?? from)) await host.report(event);
  }

  async #add(step: PlannedStep, chain: Chain): Promise<void> {
    const { host, progress } = this.#tools;
    const { action, sources } = step;
    const rootOf = (from: string): Promise<Root> =>
      this.#rootOf(must(sources.get(from), 'the plan has every source of a step'));
    const deps: StepDeps = { ...this.#tools, step, chain, rootOf };
    try {
      if (action?.kind === 'command') await addCommand(action, this.#request, deps);
      else if (action?.kind === 'copy') await addCopy(action, deps);
      else if (action?.kind === 'directory') await addDirectory(action, deps);
    } catch (error) {
      host.signal.throwIfAborted();
      const isOurs = isShoalError(error);
      // An error with a line is that of an earlier step, which had to run first.
      if (isOurs ? error.details.line !== undefined : codeOf(error) === undefined) throw error;
      for (const event of progress.only(step)) await host.report(event);
      throw stepError(step, isOurs ? error.message : explain(error));
    }
  }

  async #startOf(base: Source): Promise<ChainState> {
    if (base.kind === 'stage') return this.resultOf(base.stage);
    if (base.kind !== 'image') return { image: scratch, user: '', origins: [] };
    return { image: await this.#bare(base), user: base.document.config?.User ?? '', origins: [] };
  }

  /** buildah would run the triggers itself, and older versions discard writes below a volume. */
  async #bare({ id, document }: BaseImage): Promise<string> {
    const { Volumes, OnBuild, ...config } = document.config ?? {};
    if (Object.keys(Volumes ?? {}).length === 0 && !OnBuild?.length) return id;
    const { os, architecture, variant, created, rootfs } = document;
    const history = historyOf(document);
    return this.#tools.host.store({ os, architecture, variant, created, config, rootfs, history });
  }

  async #rootOf(source: Source): Promise<Root> {
    if (source.kind === 'image') return source;
    if (source.kind === 'files') return must(this.#contexts.get(source.name), 'it was loaded');
    const id = source.kind === 'stage' ? this.resultOf(source.stage).image : scratch;
    if (id !== scratch) return { kind: 'image', id };
    const { path, prefix } = await this.#tools.shelf.slot(['empty']);
    return { kind: 'files', files: new BuildContext(path), prefix };
  }
}

/** As in BuildKit, a Dockerfile cannot take the node's network unless the client agrees. */
function checkHostNetwork(plan: readonly PlannedStage[], request: RunRequest): void {
  if (request.allowsHostNetwork === true || request.network.kind === 'host') return;
  const step = plan
    .flatMap(({ steps }) => steps)
    .find(({ action }) => action?.kind === 'command' && action.network === 'host');
  if (step === undefined) return;
  const advice = 'build with --allow network.host, or with --network host for all steps';
  throw lineError(step, `network.host is not allowed: ${advice}`);
}

/** The arguments of the client that no ARG mentions. */
function unusedArguments(
  { globals, stages }: Dockerfile,
  plan: readonly PlannedStage[],
  request: RunRequest,
): string[] {
  const titles = [
    globals,
    ...stages.map((each) => each.instructions),
    ...plan.map((each) => each.steps),
  ]
    .flat()
    .map(({ title }) => title)
    .filter((title) => /^(ONBUILD )?ARG /.test(title));
  const words = new Set(titles.flatMap((title) => title.split(/[\s=]/)));
  return [...request.args.keys()].filter(
    (name) => !words.has(name) && !proxyArgument.test(name) && !implicitArgument.test(name),
  );
}

/** buildah squashes each of its calls, and some steps need a call of their own. */
function squashWarning(history: readonly HistoryEntry[], ownEntries: number): string | undefined {
  const layers = history.slice(history.length - ownEntries).filter((each) => !each.empty_layer);
  if (layers.length <= 1) return undefined;
  const advice = 'to leave them out, copy the result into a new stage';
  return `--squash has left ${layers.length} layers, which may keep deleted files: ${advice}`;
}

/**
 * Returns the id of the image in the build cache. Errors: invalid_argument for a mistake in the file,
 * and failed_precondition for a step that has failed. Both have the `line` in their details.
 */
export async function runDockerfile(
  text: string,
  request: RunRequest,
  node: Platform,
  host: BuildHost,
): Promise<string> {
  const file = await parseDockerfile(text);
  const fixedTime = fixedTimeOf(request.args.get('SOURCE_DATE_EPOCH'));
  const loadImage: PlanInput['loadImage'] = async (reference, platform) => {
    const id = await host.image(reference, platform);
    return { id, document: await host.documentOf(id) };
  };
  const plan = await planBuild(file, { wanted: request, node, loadImage });
  checkHostNetwork(plan, request);
  for (const warning of file.warnings) await host.report({ kind: 'warning', ...warning });
  const runtime = new Runtime(host.scratch);
  await runtime.install();
  const shelf = new Shelf(join(host.scratch.disk, 'shelf'));
  const tools = { host, shelf, runtime, progress: new Progress(plan) };
  const stages = new Stages(request, { ...tools, secrets: new Map(), agents: new Map() });
  await stages.loadContexts(plan);
  for (const stage of plan) await stages.build(stage);
  const unused = unusedArguments(file, plan, request).join(' ');
  if (unused !== '') {
    // BuildKit has no such warning, so it is only a line of the output.
    const line = `[Warning] One or more build-args [${unused}] were not consumed\n`;
    await host.report({ kind: 'stdout', text: line });
  }
  const target = must(plan.at(-1), 'a plan has its target');
  const { image, origins } = stages.resultOf(target);
  const built = image === scratch ? undefined : await host.documentOf(image);
  const warning = request.squashes && squashWarning(built?.history ?? [], origins.length);
  if (warning) await host.report({ kind: 'warning', text: warning });
  return host.store(finalDocument(target, { built, origins, labels: request.labels, fixedTime }));
}
