/**
 * The runtime of a node in the worker's tests. It outlives the agents that use it, can be away for
 * a while, and cuts off an agent that has crashed. It counts the starts of each container since the
 * machine started.
 */
import type { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { ShoalError } from '#lib/errors';
import type { FakeClock } from '#lib/testing/fake-clock';
import { FakeRuntime } from '#machine/runtime/testing/fake';
import type { ExecResult, Runtime, RuntimeEvent } from '#machine/runtime/types';

type Call = <T>(work: () => Promise<T>) => Promise<T>;
type AnyMethod = (...args: unknown[]) => Promise<unknown>;

export class NodeRuntime {
  readonly fake: FakeRuntime;
  readonly starts = new Map<string, number>();
  /** While true, every call fails, as during a restart of containerd. */
  isAway = false;
  /** While true, new containers end only by SIGKILL. */
  ignoresStopSignal = false;
  /** If set, new containers cannot be started. */
  startError: string | undefined;
  /** The result of health checks. */
  health: ExecResult = { code: 0, output: '' };

  constructor(clock: FakeClock, memory: MemoryDisk) {
    const program = () => ({
      exec: () => this.health,
      ...(this.startError && { startError: this.startError }),
      ignoresStopSignal: this.ignoresStopSignal,
    });
    // A power cut ends a mount, so each use takes a new one.
    const deps = {
      clock,
      get disk() {
        return memory.mount();
      },
    };
    this.fake = new FakeRuntime({ program }, deps);
  }

  /** The machine loses power. */
  powerOff(): void {
    this.fake.powerOff();
    this.starts.clear();
  }

  async running(): Promise<string[]> {
    const containers = await this.fake.containers.list();
    return containers.flatMap(({ state, name }) => (state === 'running' ? [name] : [])).sort();
  }

  async ids(): Promise<string[]> {
    return (await this.fake.containers.list()).map(({ id }) => id);
  }

  /** Ends the container's program, if it runs. */
  async end(id: string, code: number): Promise<void> {
    const info = await this.fake.containers.inspect(id);
    if (info?.state === 'running') this.fake.end(id, code);
  }

  /** Returns the runtime for one agent, and a function that cuts this agent off for good. */
  handle(): { runtime: Runtime; cut: () => void } {
    const never = new Promise<never>(() => undefined);
    let isCut = false;
    const call: Call = async (work) => {
      await Promise.resolve();
      if (isCut) return never;
      if (this.isAway) throw new ShoalError('unavailable', 'the runtime is away');
      try {
        const result = await work();
        return isCut ? await never : result;
      } catch (error) {
        return isCut ? await never : Promise.reject(error);
      }
    };
    const cut = (): void => {
      isCut = true;
    };
    const containers = guard(this.fake.containers, call);
    const start = async (id: string): Promise<{ pid: number }> => {
      const started = await containers.start(id);
      this.starts.set(id, (this.starts.get(id) ?? 0) + 1);
      return started;
    };
    const runtime = {
      features: this.fake.features,
      ociRuntimes: this.fake.ociRuntimes,
      images: guard(this.fake.images, call),
      containers: { ...containers, start },
      watch: this.fake.watch.bind(this.fake),
      content: this.fake.content,
      emit: (event: RuntimeEvent) => this.fake.emit(event),
      devices: () => this.fake.devices(),
      versions: () => call(() => this.fake.versions()),
    };
    return { runtime, cut };
  }
}

/** Returns an object with the same methods, each wrapped by `call`. */
function guard<T extends object>(target: T, call: Call): T {
  const methods = Object.entries(target) as [string, AnyMethod][];
  const guarded = methods.map(([name, method]) => [
    name,
    (...args: unknown[]) => call(() => method(...args)),
  ]);
  return Object.fromEntries(guarded) as T;
}
