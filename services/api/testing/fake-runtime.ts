/** A fake container runtime, whose images and containers are lists that tests fill. */

import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { deferred } from '#lib/signal';
import { OutputQueue } from '#machine/containerd/processes/output-queue';
import { MemoryContent } from '#machine/images/content/testing/memory-content';
import type { RegistryAuth } from '#machine/images/registry-client/credentials';
import { FakeInput, FakeProcess } from '#machine/runtime/testing/fake-process';
import { openFakeRoot } from '#machine/runtime/testing/fake-root';
import type {
  ContainerInfo,
  FileChange,
  ImageInfo,
  LogLine,
  LogQuery,
  PullOptions,
  PullProgress,
  Runtime,
  RuntimeEvent,
  RuntimeFeatures,
} from '#machine/runtime/types';
import { makeContainer, makeImage } from './objects.ts';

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
  imageFacts: ImageInfo[] = [];
  containerFacts: ContainerInfo[] = [];
  logLines: LogLine[] = [];
  /** Bytes written by each container. */
  readonly written = new Map<string, number>();
  /** Pulls an image instead of a registry. */
  onPull: (
    reference: string,
    auth: RegistryAuth | undefined,
    progress: (p: PullProgress) => void,
    options: PullOptions,
  ) => Promise<ImageInfo> = async (reference) => {
    throw new ShoalError('not_found', `${reference} not found`);
  };
  /** If set, every import fails with this error. */
  importError: ShoalError | undefined;
  /** The name or id of the image that every import adds. */
  importedName = 'docker.io/library/loaded:latest';
  /** Plays the processes that clients start in containers. */
  onProcess: (process: FakeProcess) => void = () => undefined;
  /** The streams of every container's main process. */
  input = new FakeInput();
  output = new OutputQueue();
  /** What every container has changed. */
  changes: FileChange[] = [];
  /** The files of every container. */
  rootDirectory = '/nowhere';
  /** Makes every call hang, like a stopped runtime. */
  hangs = false;
  lastLogQuery: LogQuery | undefined;
  readonly calls: string[] = [];
  readonly #listeners = new Set<(event: RuntimeEvent) => void>();

  async #answer<T>(value: () => T): Promise<T> {
    if (this.hangs) return deferred<T>().promise;
    return value();
  }

  readonly images: Runtime['images'] = {
    find: (reference) =>
      this.#answer(() =>
        this.imageFacts.find(
          ({ name, configDigest, digest }) =>
            name === reference ||
            digest === reference ||
            configDigest === reference ||
            (/^[0-9a-f]{4,}$/.test(reference) && configDigest.startsWith(`sha256:${reference}`)),
        ),
      ),
    list: () => this.#answer(() => this.imageFacts),
    damaged: () => [],
    pull: async (reference, auth, signal, onProgress = () => {}, options = {}) => {
      signal.throwIfAborted();
      const image = await this.onPull(reference, auth, onProgress, options);
      this.imageFacts.push(image);
      return image;
    },
    importArchive: async (archive) => {
      let size = 0;
      for await (const chunk of archive) size += chunk.length;
      if (this.importError !== undefined) throw this.importError;
      this.calls.push(`import ${size}`);
      const image = makeImage(this.importedName, 'd', { digest: '' });
      this.imageFacts.push(image);
      return [image.name];
    },
    copyOut: async () => {
      throw new ShoalError('internal', 'the API never copies out of images');
    },
    tag: async (reference, name) => {
      const image = must(await this.images.find(reference), 'the image is there');
      this.imageFacts.push({ ...image, name, digest: '' });
    },
    remove: async (reference) => {
      const doomed = this.imageFacts.filter(
        ({ name, configDigest }) => name === reference || configDigest === reference,
      );
      const { configDigest } = must(doomed[0], 'the image is there');
      this.imageFacts = this.imageFacts.filter((image) => !doomed.includes(image));
      const isGone = !this.imageFacts.some((image) => image.configDigest === configDigest);
      return { untagged: doomed.map(({ name }) => name), deleted: isGone ? [configDigest] : [] };
    },
  };

  readonly containers: Runtime['containers'] = {
    logAttributes: async () => ({ tag: 'a b', label: '1,2' }),
    create: async () => {
      throw new ShoalError('internal', 'the API never makes containers');
    },
    start: async () => {
      throw new ShoalError('internal', 'the API never starts containers');
    },
    wait: async (id, signal) => {
      const info = this.containerFacts.find((container) => container.id === id);
      if (info?.exit !== undefined) return info.exit;
      return new Promise((resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason), { once: true });
        const stop = this.watch((event) => {
          if (event.kind !== 'exit' || event.id !== id) return;
          stop();
          resolve(event.exit);
        });
      });
    },
    stop: async (id, graceMs) => {
      this.calls.push(`stop ${id} ${graceMs}`);
      return { code: 0, exitedAt: '2026-01-01T00:00:00Z', oomKilled: false };
    },
    kill: async (id, signal) => {
      this.calls.push(`kill ${id} ${signal}`);
    },
    remove: async (id) => {
      this.calls.push(`remove ${id}`);
    },
    inspect: (id) => this.#answer(() => this.containerFacts.find((info) => info.id === id)),
    list: () => this.#answer(() => this.containerFacts),
    writtenBytes: async (id) => this.written.get(id) ?? 0,
    logs: (_id, query) => this.#lines(query),
    exec: async () => ({ code: 0, output: '' }),
    startProcess: async (id, request) => {
      this.calls.push(`start process ${id} ${request.command.join(' ')}`);
      const process = new FakeProcess(request);
      this.onProcess(process);
      return process;
    },
    attach: async () => ({ hasTerminal: false, input: this.input, output: this.output }),
    resize: async (id, { columns, rows }) => {
      this.calls.push(`resize ${id} ${columns}x${rows}`);
    },
    pause: async (id) => {
      this.calls.push(`pause ${id}`);
    },
    resume: async (id) => {
      this.calls.push(`resume ${id}`);
    },
    processIds: async () => [1],
    rename: async (id, name) => {
      this.calls.push(`rename ${id} ${name}`);
    },
    update: async (id, resources) => {
      this.calls.push(`update ${id} ${JSON.stringify(resources)}`);
    },
    cgroup: async () => ({ version: 2, directoryOf: () => '/cgroup' }),
    openRoot: async () => openFakeRoot(this.rootDirectory),
    changes: async () => this.changes,
    commit: async (id, request) => {
      this.calls.push(`commit ${id} ${JSON.stringify(request)}`);
      return 'sha256:new';
    },
  };

  async *#lines(query: LogQuery): AsyncGenerator<readonly LogLine[]> {
    this.lastLogQuery = query;
    yield this.logLines;
  }

  watch(listener: (event: RuntimeEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  emit(event: RuntimeEvent): void {
    for (const listener of this.#listeners) listener(event);
  }

  devices(): Promise<readonly string[]> {
    return this.#answer(() => ['example.com/gpu=0']);
  }

  versions(): Promise<{ containerd: string; runc: string }> {
    return this.#answer(() => ({ containerd: '2.1.0', runc: '1.3.0' }));
  }
}

export const busybox = 'docker.io/library/busybox:latest';

/** Adds two images, two running containers and one that has exited. */
export function fillRuntime(runtime: FakeRuntime): void {
  runtime.imageFacts = [makeImage(busybox), makeImage('localhost:5000/team/app:1.2', 'd')];
  runtime.containerFacts = [
    makeContainer('abc1'.padEnd(64, '0'), 'web.1.t1'),
    makeContainer('abc2'.padEnd(64, '0'), 'web.2.t2', {
      state: 'exited',
      exit: { code: 3, exitedAt: '2025-12-31T23:59:00Z', oomKilled: false },
      createdAt: '2025-12-31T23:50:00Z',
    }),
    makeContainer('def3'.padEnd(64, '0'), 'db.1.t3', { labels: { tier: 'back' } }),
  ];
  runtime.calls.length = 0;
}
