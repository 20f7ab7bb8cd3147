/** The container runtime of a simulated host, as its daemon sees it. */
import type { Random } from '#lib/random';
import type { FakeRuntime } from '#machine/runtime/testing/fake';
import type { Runtime, RuntimeEvent } from '#machine/runtime/types';
import { type Boundary, inProcess } from './in-process.ts';

/** The longest time of a call. */
const latenciesMs: Readonly<Record<string, number>> = { create: 60, start: 250, remove: 80 };
const otherLatencyMs = 3;
const synchronous = new Set(['logs', 'damaged']);

export function runtimeOf(
  runtime: FakeRuntime,
  random: Random,
  { process, before }: Omit<Boundary, 'latencyMs'>,
): Runtime {
  const latencyMs = (method: string): number | undefined =>
    synchronous.has(method)
      ? undefined
      : random.fraction() * (latenciesMs[method] ?? otherLatencyMs);
  const part = <T extends object>(name: string, target: T): T =>
    inProcess(target, {
      process,
      latencyMs,
      before: (call, args) => before(`${name}.${call}`, args),
    });
  return {
    features: runtime.features,
    content: runtime.content,
    images: part('images', runtime.images),
    containers: part('containers', runtime.containers),
    emit: (event) => runtime.emit(event),
    devices: () => runtime.devices(),
    versions: () => runtime.versions(),
    watch: (listener) => {
      const deliver = (event: RuntimeEvent): void => void process.whenAwake(() => listener(event));
      const stop = runtime.watch(deliver);
      void process.death.then(stop);
      return stop;
    },
  };
}
