/** Calls buildah in a sandbox and with a storage of its own, which is the build cache. */
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ShoalError } from '#lib/errors';
import type { ShownStep } from '../dockerfile/render.ts';
import { outputOf, type Program, type StartProgram } from '../program.ts';
import type { Report } from '../types.ts';
import { BuildOutput, linesOf } from './output.ts';
import { type SharedPath, sandboxed } from './sandbox.ts';

export interface BuildahPaths {
  readonly storage: string;
  readonly state: string;
  /** Also has the directories of `RUN --mount=type=cache`. */
  readonly temporary: string;
}

/** The node's own registry endpoint. */
export interface Endpoint {
  readonly address: string;
  /** Has the password, which every user of the node could read on a command line. */
  readonly authFile: string;
}

export interface CachedImage {
  readonly id: string;
  readonly createdMs: number;
}

/** Tells buildah which layers the node has, so that it does not compress and push them again. */
const blobInfoPath = '/var/lib/containers/cache';

export class Buildah {
  readonly #paths: BuildahPaths;
  readonly #startProgram: StartProgram;

  constructor(paths: BuildahPaths, startProgram: StartProgram) {
    this.#paths = paths;
    this.#startProgram = startProgram;
  }

  /** Asks each time, so that an installation needs no restart. Errors: unimplemented. */
  async requireVersion(lowest: string, purpose: string, signal: AbortSignal): Promise<void> {
    const text = await outputOf(this.#startProgram(['buildah', '--version'], {}, signal));
    const version = /version (\S+)/.exec(text)?.[1] ?? '0';
    if (version.localeCompare(lowest, 'en', { numeric: true }) >= 0) return;
    const message = `${purpose} needs buildah ${lowest} or newer, but this node has ${version}`;
    throw new ShoalError('unimplemented', message);
  }

  /** Copies an image of the node into the cache. Only missing layers are read. */
  async pull(id: string, endpoint: Endpoint, signal: AbortSignal): Promise<void> {
    await this.#transfer(['pull', `${endpoint.address}/sha256:${id}`], endpoint, signal);
  }

  /** Copies an image to the node, without a name. */
  async push(id: string, endpoint: Endpoint, signal: AbortSignal): Promise<void> {
    const target = `docker://${endpoint.address}/sha256:${id}`;
    await this.#transfer(['push', id, target], endpoint, signal);
  }

  /** Returns the id of the image. */
  async build(
    { args, shared }: { readonly args: readonly string[]; readonly shared: readonly SharedPath[] },
    steps: readonly ShownStep[],
    report: Report,
    signal: AbortSignal,
  ): Promise<string> {
    const program = await this.#start(args, shared, signal);
    const output = new BuildOutput(steps);
    const forward = async (name: 'stdout' | 'stderr'): Promise<void> => {
      for await (const lines of linesOf(program[name])) {
        for (const event of output[name](lines)) await report(event);
      }
    };
    await Promise.all([forward('stdout'), forward('stderr')]);
    return output.finish(await program.ended);
  }

  /** Base images and the last result of each stage, oldest first. */
  async images(signal: AbortSignal): Promise<readonly CachedImage[]> {
    const text = await this.#call(['images', '--json'], signal);
    const listed: readonly { id: string; created: number }[] = JSON.parse(text) ?? [];
    return listed
      .map(({ id, created }) => ({ id, createdMs: created * 1000 }))
      .sort((a, b) => a.createdMs - b.createdMs);
  }

  /** Also removes the earlier steps that no other image needs. */
  async removeImage(id: string, signal: AbortSignal): Promise<void> {
    await this.#call(['rmi', '--force', id], signal);
  }

  /** Only while no build runs. */
  async removeContainers(signal: AbortSignal): Promise<void> {
    await this.#call(['rm', '--all'], signal);
  }

  async #call(args: readonly string[], signal: AbortSignal): Promise<string> {
    return outputOf(await this.#start(args, [], signal));
  }

  async #transfer(
    [verb = '', ...names]: readonly string[],
    { authFile }: Endpoint,
    signal: AbortSignal,
  ): Promise<void> {
    const args = [verb, '--quiet', '--tls-verify=false', `--authfile=${authFile}`, ...names];
    await outputOf(await this.#start(args, [{ path: authFile, access: 'ro' }], signal));
  }

  async #start(
    args: readonly string[],
    shared: readonly SharedPath[],
    signal: AbortSignal,
  ): Promise<Program> {
    const { storage, state, temporary } = this.#paths;
    const blobInfo = join(storage, 'blob-info');
    const mountPoint = join(dirname(state), 'sandbox');
    for (const path of [temporary, blobInfo, mountPoint]) {
      await mkdir(path, { recursive: true, mode: 0o700 });
    }
    const own: readonly SharedPath[] = [
      ...[storage, state, temporary].map((path): SharedPath => ({ path, access: 'rw' })),
      { path: blobInfo, access: 'rw', target: blobInfoPath },
    ];
    const common = [
      `--root=${storage}`,
      `--runroot=${state}`,
      '--storage-driver=overlay',
      '--cgroup-manager=cgroupfs',
    ];
    const command = sandboxed(['buildah', ...common, ...args], mountPoint, [...own, ...shared]);
    return { ...this.#startProgram(command, { TMPDIR: temporary }, signal), name: 'buildah' };
  }
}
