/**
 * One call of `Control.Solve`. The client first describes the build, and then says that it wants the
 * result. The build starts only then, or when another job needs it.
 */
import type { Clock } from '#lib/clock';
import { codeOfGrpcStatus, explain, isShoalError, ShoalError } from '#lib/errors';
import type { Limiter } from '#lib/limiter';
import { abortable, ignoreRejection, withEither } from '#lib/signal';
import type { SolveRequest } from '#proto/gen/buildkit/control';
import type { ReturnRequest } from '#proto/gen/buildkit/gateway';
import type { Definition } from '#proto/gen/buildkit/llb';
import type { Builds } from '../builds.ts';
import type {
  BuildEvent,
  BuiltImage,
  ClientDirectory,
  ContextSource,
  NamedContext,
} from '../types.ts';
import type { Arrivals } from './arrivals.ts';
import { type ExportDeps, exportResult } from './export.ts';
import { jobIdOf } from './links.ts';
import type { Options, ValueReaders } from './option-values.ts';
import { readOptions, type Wanted } from './options.ts';
import { readOutputs } from './outputs.ts';
import { Progress } from './progress.ts';
import { needsBuildKit } from './refusal.ts';
import type { Session } from './session.ts';
import type { Sessions } from './sessions.ts';
import type { FileSource, LocalSource, NamedSource } from './sources.ts';

export interface JobDeps extends ExportDeps {
  readonly builds: Pick<Builds, 'prepare'>;
  readonly sessions: Sessions;
  /** The other jobs of the client. */
  readonly jobs: Pick<Arrivals<Job>, 'find'>;
  /** Shared by the jobs of the client. */
  readonly limiter: Limiter;
  readonly readers: ValueReaders;
  readonly clock: Clock;
}

export interface Description {
  readonly frontend: string;
  readonly frontendOptions: Options;
  readonly frontendInputs: Readonly<Record<string, Definition>>;
}

export interface DockerfileText {
  readonly name: string;
  readonly text: string;
}

export class Job {
  readonly id: string;
  readonly progress: Progress;
  /** Once the build has read it. */
  dockerfile: DockerfileText | undefined;
  readonly #request: SolveRequest;
  readonly #deps: JobDeps;
  readonly #ended = new AbortController();
  readonly #returned = Promise.withResolvers<ReturnRequest>();
  /** By the name of the input. */
  readonly #parents = new Map<string, Job>();
  readonly #sessions = new Map<string, Session>();
  #wanted: Wanted | undefined;
  #built: Promise<BuiltImage> | undefined;
  /** The first error of the job. The client sends it back, but without its details. */
  #failure: unknown;
  /** This job and those that build on its result. */
  #users = 1;

  constructor(request: SolveRequest, deps: JobDeps) {
    this.id = request.ref;
    this.progress = new Progress(request.ref, deps.clock);
    this.#request = request;
    this.#deps = deps;
  }

  get hasEnded(): boolean {
    return this.#ended.signal.aborted;
  }

  /** Returns the metadata of the outputs. When it settles, no step runs and the progress has ended. */
  async run(signal: AbortSignal): Promise<Options> {
    try {
      const { outputs, warnings } = readOutputs(this.#request, this.#deps.readers);
      for (const warning of warnings) this.progress.warn(warning);
      if (this.#request.frontend !== '') this.describe(this.#request);
      else if (!(await this.#isResultWanted(signal))) return {};
      const image = await abortable(this.build(), signal);
      const session = await this.#session(signal);
      const parts = { image, session, progress: this.progress, signal };
      return await exportResult(outputs, parts, this.#deps);
    } catch (error) {
      const failure = asShoalError(signal.aborted ? signal.reason : (this.#failure ?? error));
      this.progress.fail(failure);
      this.#ended.abort(failure);
      throw failure;
    } finally {
      this.#ended.abort(new ShoalError('cancelled', `the job ${this.id} has ended`));
      await this.#built?.catch(() => undefined);
      await Promise.all([this, ...this.#parents.values()].map((job) => job.#leave()));
      this.progress.end();
    }
  }

  describe({ frontend, frontendOptions, frontendInputs }: Description): void {
    this.#ended.signal.throwIfAborted();
    if (this.#wanted !== undefined) throw needsBuildKit('several builds in one job');
    const wanted = readOptions(frontend, frontendOptions, this.#deps.readers);
    for (const [name, definition] of Object.entries(frontendInputs)) {
      const id = jobIdOf(definition);
      if (id === undefined) throw needsBuildKit(`a context from LLB ("${name}")`);
      const parent = this.#deps.jobs.find(id);
      // A parent that is described already cannot build on this job, so there are no cycles.
      if (parent === undefined || parent.hasEnded || parent.#wanted === undefined) {
        throw new ShoalError('failed_precondition', `the target "${name}" has no result`);
      }
      if (!this.#parents.has(name)) parent.#users++;
      this.#parents.set(name, parent);
    }
    this.#wanted = wanted;
    for (const warning of wanted.warnings) this.progress.warn(warning);
  }

  /** Starts the build unless it has started. */
  build(): Promise<BuiltImage> {
    this.#built ??= ignoreRejection(
      this.#build().catch((error: unknown) => {
        this.#failure ??= error;
        throw asShoalError(error);
      }),
    );
    return this.#built;
  }

  /** Makes the job end with this error, whatever the client returns. */
  fail(error: ShoalError): void {
    this.#failure ??= error;
  }

  /** Takes the result or the error with which the client ends the job. */
  finish(request: ReturnRequest): void {
    this.#returned.resolve(request);
  }

  async #isResultWanted(signal: AbortSignal): Promise<boolean> {
    const { error, result } = await abortable(this.#returned.promise, signal);
    if (this.#failure !== undefined) throw this.#failure;
    if (error !== undefined) throw new ShoalError(codeOfGrpcStatus(error.code), error.message);
    const id = result?.ref?.id ?? '';
    if (id !== '' && id !== this.id) throw needsBuildKit('builds from LLB');
    if (id !== '') return true;
    // buildx starts a job without a result, to learn what the builder can do. Over ssh, it prints an
    // error if the job ends before its session has started.
    if (this.#request.session !== '')
      await abortable((await this.#session(signal)).greeted, signal);
    return false;
  }

  async #build(): Promise<BuiltImage> {
    const ended = this.#ended.signal;
    ended.throwIfAborted();
    if (this.#wanted === undefined) throw needsBuildKit('builds from LLB');
    const { sources, settings } = this.#wanted;
    const session = await this.#session(ended);
    return withEither([ended, session.closed], async (signal) => {
      await this.#refusePolicy(signal);
      const namedContexts = new Map<string, NamedContext>();
      for (const parent of this.#parents.values()) void parent.build();
      for (const [name, source] of sources.named) {
        namedContexts.set(name, await this.#namedContext(source, signal));
      }
      const from = sources.dockerfile && (await this.#directory(sources.dockerfile, signal));
      const request = {
        ...settings,
        context: await this.#context(sources.context, signal),
        dockerfile: { name: sources.dockerfileName, from },
        namedContexts,
        client: session,
        tags: [],
        // The other entitlements only allow lines that the builder refuses anyway.
        allowsHostNetwork: this.#request.entitlements.includes('network.host'),
      };
      const { builds, limiter } = this.#deps;
      const report = (event: BuildEvent): Promise<void> => this.#report(event, signal);
      const image = await limiter.run(() => builds.prepare(request, report, signal), signal);
      this.progress.complete();
      return image;
    });
  }

  async #refusePolicy(signal: AbortSignal): Promise<void> {
    const { policySession } = this.#request;
    if (policySession === '') return;
    if (await (await this.#session(signal, policySession)).hasPolicy(signal)) {
      throw needsBuildKit('build policies (--policy, or a file DOCKERFILE.rego)');
    }
  }

  async #report(event: BuildEvent, signal: AbortSignal): Promise<void> {
    if (event.kind === 'dockerfile') this.dockerfile = event;
    else await abortable(this.progress.report(event), signal).catch(() => undefined);
  }

  async #session(signal: AbortSignal, id: string = this.#request.session): Promise<Session> {
    // A session that has ended must fail the job at once, and not be waited for again.
    const session = this.#sessions.get(id) ?? (await this.#deps.sessions.wait(id, signal));
    this.#sessions.set(id, session);
    return session;
  }

  async #directory(source: LocalSource, signal: AbortSignal): Promise<ClientDirectory> {
    const session = await this.#session(signal, source.sessionId);
    return session.directory(source.name, source.sharedKey);
  }

  async #context(source: FileSource, signal: AbortSignal): Promise<ContextSource> {
    if (source.kind === 'remote') return source;
    if (source.kind === 'local') return this.#directory(source, signal);
    return { kind: 'archive', archive: (await this.#session(signal)).upload(source.url, signal) };
  }

  async #namedContext(source: NamedSource, signal: AbortSignal): Promise<NamedContext> {
    if (source.kind === 'image') return source;
    if (source.kind !== 'input') return this.#context(source, signal);
    const parent = this.#parents.get(source.name);
    if (parent === undefined) {
      throw new ShoalError(
        'invalid_argument',
        `the client did not send the input "${source.name}"`,
      );
    }
    // The client shows only the error that it gets first, which may be this one.
    const built = parent.build().catch(({ code, message }: ShoalError) => {
      throw new ShoalError(code, `a target that this one builds on has failed: ${message}`);
    });
    return { kind: 'built', id: (await abortable(built, signal)).id };
  }

  async #leave(): Promise<void> {
    if (--this.#users > 0) return;
    const image = await this.#built?.catch(() => undefined);
    await image?.release();
  }
}

function asShoalError(error: unknown): ShoalError {
  return isShoalError(error) ? error : new ShoalError('unknown', explain(error), { cause: error });
}
