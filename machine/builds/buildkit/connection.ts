/** The calls of one client on its connection to `/grpc`. Its jobs are visible to no other client. */

import { RecentMap } from '#lib/collections';
import { isShoalError, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { CallContext, Handlers } from '#lib/rpc/types';
import { abortable } from '#lib/signal';
import {
  ControlService,
  type SolveRequest,
  type StatusResponse,
} from '#proto/gen/buildkit/control';
import {
  type BridgeSolveResponse,
  type Capabilities,
  type FileRequest,
  LLBBridgeService,
  type Ref,
} from '#proto/gen/buildkit/gateway';
import type { Any } from '#proto/gen/google';
import { Arrivals } from './arrivals.ts';
import { type CacheDeps, diskUsage, prune } from './cache.ts';
import { type CallInfo, type GrpcRoute, routesOf } from './grpc/server.ts';
import { type DockerfileText, Job, type JobDeps } from './job.ts';
import { definitionOf } from './links.ts';
import type { Options } from './option-values.ts';
import type { Progress } from './progress.ts';
import { buildKitAdvice, needsBuildKit } from './refusal.ts';
import { capabilities, versionOf, type WorkerDeps, workerOf } from './worker.ts';

export interface ConnectionDeps
  extends Omit<JobDeps, 'jobs' | 'limiter' | 'builds'>,
    WorkerDeps,
    Omit<CacheDeps, 'builds'> {
  readonly builds: JobDeps['builds'] & CacheDeps['builds'];
}

/** The targets of one `bake`. */
export const jobsMax = 256;
/** Of one client. Each is a process of buildah, and steps often wait for the network. */
const runningBuildsPerCpu = 2;
const runningBuildsMin = 4;
/** The reference for a result that the node cannot build. */
const llbRef = 'llb';

/** Makes the client print the lines of the Dockerfile around the one that failed. */
function sourceDetail({ name, text }: DockerfileText, line: number): Any {
  const info = { filename: name, data: Buffer.from(text).toString('base64') };
  const source = { info, ranges: [{ start: { line }, end: { line } }] };
  return {
    type_url: 'github.com/moby/buildkit/errdefs.Source+json',
    value: Buffer.from(JSON.stringify(source)),
  };
}

/** Adds the Dockerfile's line to an error. Drops its code, which buildx would print before the text. */
async function explained<T>(job: Job, call: CallInfo, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!isShoalError(error) || error.code === 'cancelled') throw error;
    const line = Number(error.details.line);
    if (job.dockerfile !== undefined && line > 0) {
      call.addDetail(sourceDetail(job.dockerfile, line));
    }
    throw new ShoalError('unknown', error.message);
  }
}

function resultOf(ref: Ref): BridgeSolveResponse {
  return { result: { ref, metadata: {} } };
}

export class Connection {
  readonly #deps: ConnectionDeps;
  readonly #jobs: Arrivals<Job>;
  /** A job that fails at once ends before the other calls of the client arrive. */
  readonly #ended = new RecentMap<string, { progress: Progress; error: unknown }>(jobsMax);
  readonly #limiter: Limiter;

  constructor(deps: ConnectionDeps) {
    this.#deps = deps;
    this.#jobs = new Arrivals('job', jobsMax, deps.clock);
    const { cpus } = deps.machine();
    this.#limiter = new Limiter(Math.max(runningBuildsMin, runningBuildsPerCpu * cpus));
  }

  get routes(): readonly GrpcRoute[] {
    return [
      ...routesOf(ControlService, (call) => this.#control(call)),
      ...routesOf(LLBBridgeService, (call) => this.#bridge(call)),
    ];
  }

  #control(call: CallInfo): Handlers<typeof ControlService> {
    const deps = this.#deps;
    return {
      info: async () => ({ version: versionOf(deps) }),
      listWorkers: async () => ({ workers: [await workerOf(deps)] }),
      solve: async (request, { signal }) => ({
        exported: await this.#solve(request, call, signal),
      }),
      status: ({ ref }, { signal }) => this.#status(ref, signal),
      session: (received, { signal }) =>
        deps.sessions.carry((name) => call.header(name), received, signal),
      diskUsage: (request) => diskUsage(request, deps),
      prune: (request, { signal }) => prune(request, deps, signal),
      listenBuildHistory: () => {
        const message = `the node keeps no history of builds. For one, ${buildKitAdvice}`;
        throw new ShoalError('unimplemented', message);
      },
    };
  }

  #bridge(call: CallInfo): Handlers<typeof LLBBridgeService> {
    const id = call.header('buildkit-controlapi-buildid');
    const jobOf = async (signal: AbortSignal): Promise<Job> => {
      const ended = this.#ended.get(id);
      if (ended !== undefined) throw ended.error;
      return this.#jobs.wait(id, signal);
    };
    const refuseFile = async ({ path }: FileRequest, { signal }: CallContext): Promise<never> => {
      // Before it builds from a URL, buildx asks for a policy file in that context. The build itself
      // warns about such a file, so this answer lets buildx go on.
      if (path.endsWith('.rego')) throw new ShoalError('not_found', `${path} not found`);
      const refusal = needsBuildKit('a Dockerfile or bake file from a URL (download it first)');
      // bake takes any error for a missing file.
      (await jobOf(signal)).fail(refusal);
      throw refusal;
    };
    return {
      ping: async (): Promise<Capabilities> => capabilities,
      solve: async (request, { signal }) => {
        const job = await jobOf(signal);
        if (request.frontend === '') return resultOf({ id: llbRef, definition: undefined });
        await explained(job, call, async () => job.describe(request));
        return resultOf({ id, definition: definitionOf(id) });
      },
      evaluate: async (ref, { signal }) => {
        if (ref.id === llbRef) throw needsBuildKit('builds from LLB');
        const job = await jobOf(signal);
        await explained(job, call, () => abortable(job.build(), signal));
        return {};
      },
      statFile: refuseFile,
      readFile: refuseFile,
      readDir: refuseFile,
      return: async (request, { signal }) => {
        if (!this.#ended.has(id)) (await jobOf(signal)).finish(request);
        return {};
      },
    };
  }

  async #solve(request: SolveRequest, call: CallInfo, signal: AbortSignal): Promise<Options> {
    const job = new Job(request, { ...this.#deps, jobs: this.#jobs, limiter: this.#limiter });
    this.#jobs.add(job.id, job);
    this.#ended.delete(job.id);
    let error: unknown = new ShoalError('failed_precondition', `the job ${job.id} has ended`);
    try {
      return await explained(job, call, () => job.run(signal));
    } catch (failure) {
      error = failure;
      throw failure;
    } finally {
      this.#jobs.remove(job.id);
      this.#ended.set(job.id, { progress: job.progress, error });
    }
  }

  async *#status(id: string, signal: AbortSignal): AsyncGenerator<StatusResponse> {
    const { progress } = this.#ended.get(id) ?? (await this.#jobs.wait(id, signal));
    yield* progress.read(signal);
  }
}
