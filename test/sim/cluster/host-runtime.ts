/** The container runtime of a simulated host, as its daemon sees it. */
import { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { abortable } from '#lib/signal';
import type { Images } from '#machine/images/types';
import type { FakeRuntime } from '#machine/runtime/testing/fake';
import type { Containers, Runtime, RuntimeEvent } from '#machine/runtime/types';
import type { SimProcess } from '../world/process.ts';
import { type Boundary, inProcess } from './in-process.ts';

/** What goes wrong with a host's runtime at present. */
export interface RuntimeTrouble {
  /** The longest additional time of a call, and the additional time of a pull. */
  callMs?: number;
  pullMs?: number;
  pullError?: ShoalError;
  /** The share of calls that fail, before or after their effect. */
  failingShare?: number;
  /** Stops fail without an effect, while all other calls work. */
  stopError?: ShoalError;
  /** Set while containerd is away: calls fail and events are lost. Resolves when it is back. */
  back?: Promise<void>;
}

/** The longest time of a call. */
const latenciesMs: Readonly<Record<string, number>> = { create: 60, start: 250, remove: 80 };
const otherLatencyMs = 3;
const synchronous = new Set(['logs', 'damaged']);

const troubles = new WeakMap<FakeRuntime, RuntimeTrouble>();

export function troubleOf(runtime: FakeRuntime): RuntimeTrouble {
  const trouble = troubles.get(runtime) ?? {};
  troubles.set(runtime, trouble);
  return trouble;
}

function troubledImages(images: Images, trouble: RuntimeTrouble, process: SimProcess): Images {
  return {
    ...images,
    pull: async (reference, auth, signal, ...rest) => {
      if (trouble.pullMs !== undefined) await abortable(process.sleep(trouble.pullMs), signal);
      if (trouble.pullError !== undefined) throw trouble.pullError;
      return images.pull(reference, auth, signal, ...rest);
    },
  };
}

/** `mayFail` runs after an effect, so the caller does not learn of it. */
function troubledContainers(
  containers: Containers,
  trouble: RuntimeTrouble,
  mayFail: () => void,
): Containers {
  const answer = <T>(result: T): T => {
    mayFail();
    return result;
  };
  return {
    ...containers,
    create: (request) => containers.create(request).then(answer),
    start: (id) => containers.start(id).then(answer),
    stop: (...args) =>
      trouble.stopError === undefined
        ? containers.stop(...args).then(answer)
        : Promise.reject(trouble.stopError),
    remove: (...args) => containers.remove(...args).then(answer),
    exec: (...args) => containers.exec(...args).then(answer),
    // The real wait outlasts a restart of containerd, and reports the exit afterwards.
    wait: async (id, signal) => {
      const exit = await containers.wait(id, signal);
      if (trouble.back !== undefined) await abortable(trouble.back, signal);
      return exit;
    },
  };
}

export function runtimeOf(
  runtime: FakeRuntime,
  random: Random,
  { process, before }: Omit<Boundary, 'latencyMs'>,
): Runtime {
  const trouble = troubleOf(runtime);
  const latencyMs = (method: string): number | undefined =>
    synchronous.has(method)
      ? undefined
      : random.fraction() * ((latenciesMs[method] ?? otherLatencyMs) + (trouble.callMs ?? 0));
  const mayFail = (): void => {
    if (trouble.back !== undefined) throw new ShoalError('unavailable', 'containerd is away');
    if (trouble.failingShare === undefined || random.fraction() >= trouble.failingShare) return;
    throw new ShoalError('deadline_exceeded', 'containerd did not answer in time');
  };
  const part = <T extends object>(name: string, target: T): T =>
    inProcess(target, {
      process,
      latencyMs,
      before: (call, args) => {
        if (call !== 'wait') mayFail();
        return before(`${name}.${call}`, args);
      },
    });
  return {
    features: runtime.features,
    ociRuntimes: runtime.ociRuntimes,
    content: runtime.content,
    images: part('images', troubledImages(runtime.images, trouble, process)),
    containers: part('containers', troubledContainers(runtime.containers, trouble, mayFail)),
    emit: (event) => runtime.emit(event),
    devices: () => runtime.devices(),
    versions: () => runtime.versions(),
    watch: (listener) => {
      const deliver = (event: RuntimeEvent): void => {
        if (trouble.back === undefined) process.whenAwake(() => listener(event));
      };
      const stop = runtime.watch(deliver);
      void process.death.then(stop);
      return stop;
    },
  };
}
