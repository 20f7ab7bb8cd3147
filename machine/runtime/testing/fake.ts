/**
 * A container runtime in memory, for tests and the simulator. They script the behaviour of programs
 * and the images of registries. It passes the same test suite as the real runtime.
 */

import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type Clock, sleep } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { systemDisk } from '#lib/disk/system-disk';
import { ShoalError } from '#lib/errors';
import { abortable } from '#lib/signal';
import { sigkill, signalNumber } from '#model/kernel/signals';
import { chooseRange } from '../../containerd/userns/ranges.ts';
import { MemoryContent } from '../../images/content/testing/memory-content.ts';
import { fullName, isIdOf, matchImages } from '../../images/match.ts';
import { parseReference, referenceName } from '../../images/registry-client/reference.ts';
import { sha256Digest } from '../../images/registry-client/registry.ts';
import type { ImageInfo, Images } from '../../images/types.ts';
import type {
  ContainerInfo,
  ContainerRequest,
  Containers,
  ExecResult,
  ExitStatus,
  LogLine,
  LogQuery,
  Runtime,
  RuntimeEvent,
  RuntimeFeatures,
} from '../types.ts';
import { plainImageConfig, plainOciRuntimes } from './defaults.ts';
import { FakeContainerState, type FakeProgram } from './fake-container.ts';
import { FakeProcess } from './fake-process.ts';
import { openFakeRoot } from './fake-root.ts';

export interface FakeRuntimeOptions {
  /** Returns the behaviour of a container's program; by default it runs until it is stopped. */
  readonly program?: (request: ContainerRequest) => FakeProgram;
  /** The images that can be pulled. */
  readonly registryImages?: readonly string[];
  /** How long a pull takes. */
  readonly pullMs?: number;
}

export interface FakeRuntimeDeps {
  readonly clock: Clock;
  /** Where `copyOut` writes; the real disk by default. */
  readonly disk?: Disk;
}

const killedCode = 137;

function notRunning(id: string): ShoalError {
  return new ShoalError('failed_precondition', `container ${id} is not running`);
}

interface FakeFile {
  readonly image: string;
  readonly path: string;
  readonly text: string;
}

export class FakeRuntime implements Runtime {
  readonly content = new MemoryContent();
  features: RuntimeFeatures = {
    cgroupVersion: 2,
    controllers: new Set(['cpu', 'cpuset', 'io', 'memory', 'pids']),
    hasSwapLimit: true,
    hasIoWeight: true,
    hasSeccomp: true,
    hasAppArmor: false,
    warnings: [],
  };
  ociRuntimes = plainOciRuntimes;
  readonly images: Images;
  readonly containers: Containers;
  /** The files of every container. */
  rootDirectory = '/nowhere';
  /** The names of all pulled images, in order. */
  readonly pulls: string[] = [];
  readonly #options: FakeRuntimeOptions;
  readonly #clock: Clock;
  readonly #deps: FakeRuntimeDeps;
  readonly #registry = new Set<string>();
  readonly #pullErrors = new Map<string, ShoalError>();
  readonly #images = new Map<string, ImageInfo>();
  readonly #files: FakeFile[] = [];
  readonly #pulling = new Map<string, Promise<ImageInfo>>();
  readonly #containers = new Map<string, FakeContainerState>();
  readonly #listeners = new Set<(event: RuntimeEvent) => void>();

  constructor(options: FakeRuntimeOptions, deps: FakeRuntimeDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#clock = deps.clock;
    for (const name of options.registryImages ?? []) this.publish(name);
    this.images = this.#createImages();
    this.containers = this.#createContainers();
  }

  /** The local images. Tests assign it to begin with certain images. */
  get imageFacts(): readonly ImageInfo[] {
    return [...this.#images.values()];
  }

  set imageFacts(images: readonly ImageInfo[]) {
    this.#images.clear();
    for (const image of images) this.#images.set(image.name, image);
  }

  /** The containers. Tests assign it to begin with containers in certain states; no event is sent. */
  get containerFacts(): readonly ContainerInfo[] {
    return [...this.#containers.values()].map((container) => container.info());
  }

  set containerFacts(containers: readonly ContainerInfo[]) {
    this.#containers.clear();
    this.addContainers(...containers);
  }

  /** Adds containers in the states that `containers` describe, without events. */
  addContainers(...containers: readonly ContainerInfo[]): void {
    for (const info of containers) {
      const { id, name, labels, image } = info;
      this.#add({ ...info.request, id, name, labels, image }).restore(info);
    }
  }

  /** Adds an image to its registry. */
  publish(name: string): void {
    this.#registry.add(referenceName(parseReference(name)));
  }

  /** Makes pulls of the image fail with `error`; undefined lets them succeed again. */
  failPulls(name: string, error: ShoalError | undefined): void {
    const key = referenceName(parseReference(name));
    if (error === undefined) this.#pullErrors.delete(key);
    else this.#pullErrors.set(key, error);
  }

  /** Adds a local image without a pull. */
  addImage(name: string, changes: Partial<ImageInfo> = {}): ImageInfo {
    const full = referenceName(parseReference(name));
    const digest = parseReference(name).digest || sha256Digest(Buffer.from(`manifest ${full}`));
    const info: ImageInfo = {
      name: full,
      digest,
      configDigest: sha256Digest(Buffer.from(`config ${full}`)),
      sizeBytes: 1024,
      createdAt: '2026-01-01T00:00:00Z',
      labels: {},
      architecture: 'amd64',
      os: 'linux',
      healthcheck: undefined,
      volumes: [],
      config: plainImageConfig,
      layerBytes: [],
      ...changes,
    };
    this.#images.set(full, info);
    return info;
  }

  /** Adds a file to a local image, for `copyOut`. */
  putFile(name: string, path: string, text: string): void {
    this.#files.push({ image: referenceName(parseReference(name)), path, text });
  }

  /** Ends a running container, like a crash of its program. */
  end(id: string, code: number, oomKilled = false): void {
    this.container(id).end(code, oomKilled);
  }

  /** The machine loses power: all containers end, with unknown exit codes. */
  powerOff(): void {
    for (const container of this.#containers.values()) container.lose();
  }

  /** Emits the event that follows a restart of containerd. */
  reconnect(): void {
    this.emit({ kind: 'reconnected' });
  }

  watch(listener: (event: RuntimeEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  devices(): Promise<readonly string[]> {
    return Promise.resolve(['example.com/gpu=0']);
  }

  versions(): Promise<{ containerd: string; runc: string }> {
    return Promise.resolve({ containerd: '0.0.0-fake', runc: '0.0.0-fake' });
  }

  emit(event: RuntimeEvent): void {
    for (const listener of [...this.#listeners]) listener(event);
  }

  /** Returns a container, so that a test can play its program. Throws `not_found`. */
  container(id: string): FakeContainerState {
    const container = this.#containers.get(id);
    if (container === undefined) throw new ShoalError('not_found', `No such container: ${id}`);
    return container;
  }

  #find(reference: string): ImageInfo | undefined {
    const byName = this.#images.get(fullName(reference) ?? '');
    return byName ?? matchImages(reference, this.imageFacts)[0];
  }

  #createImages(): Images {
    return {
      find: async (reference) => this.#find(reference),
      list: async () => this.imageFacts,
      damaged: () => [],
      pull: async (reference, _auth, signal, onProgress) => {
        signal.throwIfAborted();
        const name = referenceName(parseReference(reference));
        onProgress?.({ id: '', status: `Pulling from ${name}` });
        const pulling = this.#pulling.get(name) ?? this.#pull(name);
        this.#pulling.set(name, pulling);
        return abortable(pulling, signal);
      },
      importArchive: async (archive) => {
        const parts: Uint8Array[] = [];
        for await (const part of archive) parts.push(part);
        const names = Buffer.concat(parts).toString('utf8').split('\n').filter(Boolean);
        return names.map((name) => this.addImage(name, { digest: '' }).name);
      },
      copyOut: async (reference, path, target, signal) => {
        signal.throwIfAborted();
        const info = this.#find(reference);
        if (info === undefined) throw new ShoalError('not_found', `No such image: ${reference}`);
        return this.#copyOut(info.name, path, target);
      },
      users: async () => ({ passwd: 'app:x:1000:1001::/:/bin/sh\n', group: '' }),
      tag: async (reference, name) => {
        const info = this.#find(reference);
        if (info === undefined) throw new ShoalError('not_found', `No such image: ${reference}`);
        this.#images.set(name, { ...info, name, digest: '' });
      },
      remove: async (reference) => {
        const info = this.#find(reference);
        if (info === undefined) {
          throw new ShoalError('not_found', `No such image: ${reference}`);
        }
        const all = this.imageFacts.filter(
          ({ configDigest }) => configDigest === info.configDigest,
        );
        const untagged = (isIdOf(info, reference) ? all : [info]).map(({ name }) => name);
        for (const name of untagged) this.#images.delete(name);
        return { untagged, deleted: untagged.length === all.length ? [info.configDigest] : [] };
      },
    };
  }

  async #copyOut(image: string, path: string, target: string): Promise<boolean> {
    const folder = `${path.replace(/\/+$/, '')}/`;
    const files = this.#files.filter(
      (file) => file.image === image && file.path.startsWith(folder),
    );
    const { disk = systemDisk } = this.#deps;
    for (const file of files) {
      const to = join(target, file.path.slice(folder.length));
      await disk.makeDirectory(dirname(to), 0o755);
      await disk.overwrite(to, file.text, 0o644);
    }
    return files.length > 0;
  }

  async #pull(name: string): Promise<ImageInfo> {
    this.pulls.push(name);
    try {
      await sleep(this.#clock, this.#options.pullMs ?? 0);
      const failure = this.#pullErrors.get(name);
      if (failure !== undefined) throw failure;
      if (!this.#registry.has(name)) {
        throw new ShoalError('not_found', `${name} not found: manifest unknown`);
      }
      return this.addImage(name);
    } finally {
      this.#pulling.delete(name);
    }
  }

  async #create(request: ContainerRequest): Promise<void> {
    const existing = this.#containers.get(request.id);
    if (existing !== undefined) {
      if (isDeepStrictEqual(existing.request, request)) return;
      throw new ShoalError('already_exists', `container id ${request.id} is taken`);
    }
    if (this.#find(request.image) === undefined) {
      const why = `image ${request.image} is not on this node: pull it first`;
      throw new ShoalError('not_found', `container ${request.name}: ${why}`);
    }
    this.#add(request);
    this.emit({ kind: 'create', id: request.id });
  }

  #add(request: ContainerRequest): FakeContainerState {
    const program = this.#options.program?.(request) ?? {};
    const onExit = (exit: ExitStatus): void => this.emit({ kind: 'exit', id: request.id, exit });
    const container = new FakeContainerState(request, program, this.#clock, onExit);
    this.#containers.set(request.id, container);
    return container;
  }

  #start(id: string): { pid: number } {
    const container = this.container(id);
    const isNew = container.state !== 'running';
    const started = container.start();
    if (isNew) this.emit({ kind: 'start', id });
    return started;
  }

  async #stop(id: string, graceMs: number): Promise<ExitStatus> {
    const container = this.container(id);
    if (container.exit !== undefined) return container.exit;
    if (container.startedAt === undefined) {
      const exitedAt = new Date(this.#clock.now()).toISOString();
      return { code: 0, exitedAt, oomKilled: false };
    }
    container.signal(signalNumber(container.request.stopSignal || 'SIGTERM'));
    if (container.exit === undefined) await container.within(graceMs);
    if (container.exit === undefined) container.signal(sigkill);
    return container.exit ?? container.ended;
  }

  async #exec(id: string, command: readonly string[], timeoutMs: number): Promise<ExecResult> {
    const container = this.container(id);
    if (container.state !== 'running') throw notRunning(id);
    const {
      afterMs = 0,
      code,
      output,
    } = container.program.exec?.(command) ?? {
      code: 0,
      output: '',
    };
    await sleep(this.#clock, Math.min(afterMs, timeoutMs));
    return afterMs > timeoutMs ? { code: killedCode, output: '' } : { code, output };
  }

  #createContainers(): Containers {
    return {
      reserveIds: async (id) => chooseRange(id, new Set()) ?? 0,
      usernsObstacle: async () => '',
      create: (request) => this.#create(request),
      start: async (id) => this.#start(id),
      wait: async (id, signal) => {
        signal.throwIfAborted();
        const container = this.container(id);
        return container.exit ?? abortable(container.ended, signal);
      },
      stop: (id, graceMs) => this.#stop(id, graceMs),
      kill: async (id, signal) => {
        const number = signalNumber(signal);
        const container = this.container(id);
        if (container.state !== 'running') throw notRunning(id);
        this.emit({ kind: 'kill', id, signal: number });
        container.signal(number);
      },
      remove: async (id) => {
        const container = this.#containers.get(id);
        container?.signal(sigkill);
        container?.removed();
        this.#containers.delete(id);
      },
      inspect: async (id) => this.#containers.get(id)?.info(),
      list: async () => this.containerFacts,
      writtenBytes: async (id) => this.#containers.get(id)?.writtenBytes ?? 0,
      logs: (id, query, signal) => this.#logs(id, query, signal),
      logAttributes: async (id) => {
        const request = this.#containers.get(id)?.request;
        return request?.log?.options === undefined ? {} : request.labels;
      },
      exec: (id, command, timeoutMs) => this.#exec(id, command, timeoutMs),
      startProcess: async (id, request) => {
        const { state, program } = this.container(id);
        if (state !== 'running') throw notRunning(id);
        const process = new FakeProcess(request);
        program.process?.(process);
        return process;
      },
      attach: async (id) => this.container(id).attach(),
      connect: async (id, port) => this.container(id).connect(port),
      resize: async (id, size) => {
        this.container(id).sizes.push(size);
      },
      pause: async (id) => {
        const container = this.container(id);
        if (container.state !== 'running') throw notRunning(id);
        container.isPaused = true;
      },
      resume: async (id) => {
        this.container(id).isPaused = false;
      },
      processIds: async (id) => {
        const { pid } = this.container(id).info();
        return pid === 0 ? [] : [pid];
      },
      rename: async (id, name) => {
        this.container(id).name = name;
      },
      update: async (id, resources) => {
        this.container(id).resources = resources;
      },
      cgroup: async (id) => ({ version: 2, directoryOf: () => `/sys/fs/cgroup/${id}` }),
      openRoot: async () => openFakeRoot(this.rootDirectory),
      changes: async () => [],
      commit: async (_id, { name }) => this.addImage(name).configDigest,
    };
  }

  async *#logs(
    id: string,
    query: LogQuery,
    signal: AbortSignal,
  ): AsyncGenerator<readonly LogLine[]> {
    yield* this.container(id).logs(query, signal);
  }
}
