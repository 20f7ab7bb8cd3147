/**
 * Knows which volume plugins this node has, and which of them answer. Without plugins it only waits
 * for a change of their directories.
 */
import { type Clock, within } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { explain, isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { ignoreRejection } from '#lib/signal';
import { deepEqual } from '#model/base/equal';
import { discover, type FoundPlugin } from './discovery.ts';
import { type DriverEndpoint, quickMs, UnsentError, VolumeDriver } from './driver.ts';
import type { PluginHost } from './host.ts';
import type { ManagedDriver, PluginSource } from './source.ts';

/** The protocol has no health check, so the daemon asks each plugin for its capabilities. */
export const greetPeriodMs = 10_000;
/** A plugin creates its socket a moment before it listens. Later attempts double this delay. */
const retryFirstMs = 250;
/** How long a call waits for a managed plugin that is starting. */
const startWaitMs = 30_000;
/** A loop without work wakes this rarely. */
export const idleMs = 24 * 60 * 60 * 1000;

/** Docker takes `rclone` and `rclone:latest` for the same plugin. */
export function driverKey(name: string): string {
  return name.replace(/:latest$/, '');
}

/** The node has no plugin of that name. */
export class MissingPluginError extends UnsentError {}

interface Entry {
  readonly name: string;
  /** What the entry was made from. If that changes, it is made again. */
  readonly origin: unknown;
  /** Undefined if there is no address to call; `problem` then says why. */
  readonly driver: VolumeDriver | undefined;
  state: 'unknown' | 'ready' | 'silent' | 'other kind' | 'disabled' | 'starting';
  problem: string;
  greeting: Promise<void> | undefined;
  /** In monotonic time. */
  dueAtMs: number;
  retryMs: number;
}

export interface DriversDeps {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly log: Logger;
  readonly host: PluginHost;
  readonly source: PluginSource | undefined;
  readonly signal: AbortSignal;
}

export class Drivers extends ReconcileLoop {
  readonly #deps: DriversDeps;
  readonly #listeners = new Set<() => void>();
  #entries = new Map<string, Entry>();
  #found: readonly FoundPlugin[] = [];
  #scanning: Promise<void> = Promise.resolve();
  #isScanDue = true;
  #hasScanned = false;
  #unwatch: () => void = () => undefined;

  constructor(deps: DriversDeps) {
    super({
      ...deps,
      round: () => this.#round(),
      subscribe: () => deps.source?.watch(() => this.#update()) ?? (() => undefined),
    });
    this.#deps = deps;
  }

  override async stop(): Promise<void> {
    await super.stop();
    await this.#scanning;
    this.#unwatch();
  }

  /** Calls `listener` when a plugin may have come or gone, until the result is called. */
  watch(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** The plugins that answered when they were last asked. */
  ready(): readonly VolumeDriver[] {
    return [...this.#entries.values()].flatMap(({ state, driver }) =>
      state === 'ready' && driver !== undefined ? driver : [],
    );
  }

  /** Why plugins that should work do not, by `driverKey`. */
  problems(): ReadonlyMap<string, string> {
    const failing = [...this.#entries].filter(([, { state }]) => state === 'silent');
    return new Map(failing.map(([key, { problem }]) => [key, problem]));
  }

  /** Like `problems`, but also for the plugins that have not answered yet. */
  unanswered(): string[] {
    return [...this.#entries.values()]
      .filter(({ state }) => state === 'silent' || state === 'unknown' || state === 'starting')
      .map(({ problem }) => problem);
  }

  /** Whether `problems` is complete. */
  hasAskedAll(): boolean {
    const isOpen = ({ state }: Entry): boolean => state === 'unknown' || state === 'starting';
    return this.#hasScanned && ![...this.#entries.values()].some(isOpen);
  }

  /** False if the node is known to have no plugin. */
  mayHaveAny(): boolean {
    return this.#entries.size > 0 || !this.#hasScanned;
  }

  /** Resolves when each plugin has been asked once, or after `limitMs`. */
  async settled(limitMs = 2 * quickMs): Promise<void> {
    await (this.#isScanDue ? this.#scan() : this.#scanning);
    const fresh = [...this.#entries.values()].filter(({ state }) => state === 'unknown');
    await within(this.#deps.clock, limitMs, Promise.all(fresh.map((entry) => this.#greet(entry))));
  }

  /** Like `require`, but it does not wait for a plugin that has failed before. */
  requireReady(name: string): VolumeDriver {
    const entry = this.#entries.get(driverKey(name));
    if (entry === undefined) {
      const message = `error looking up volume plugin ${name}: plugin "${name}" not found`;
      throw new MissingPluginError('unavailable', message);
    }
    if (entry.state === 'ready' && entry.driver !== undefined) return entry.driver;
    const isFinal = entry.state === 'other kind';
    throw new UnsentError(isFinal ? 'failed_precondition' : 'unavailable', entry.problem);
  }

  /** Returns a plugin that answers. Throws `UnsentError` with the reason otherwise. */
  async require(name: string): Promise<VolumeDriver> {
    const key = driverKey(name);
    if (this.#entries.get(key)?.state !== 'ready') await this.#scan();
    if (this.#entries.get(key)?.state === 'starting') await this.#awaitStart(key);
    const entry = this.#entries.get(key);
    if (entry !== undefined && entry.state !== 'ready') await this.#greet(entry);
    return this.requireReady(name);
  }

  async #awaitStart(key: string): Promise<void> {
    const started = Promise.withResolvers<void>();
    const unwatch = this.watch(() => {
      if (this.#entries.get(key)?.state !== 'starting') started.resolve();
    });
    await within(this.#deps.clock, startWaitMs, started.promise).finally(unwatch);
  }

  async #round(): Promise<number> {
    const { clock } = this.#deps;
    if (this.#isScanDue) await this.#scan();
    let delayMs = this.#isScanDue ? greetPeriodMs : idleMs;
    for (const entry of this.#entries.values()) {
      if (entry.driver === undefined || entry.greeting !== undefined) continue;
      const leftMs = entry.dueAtMs - clock.monotonic();
      // A plugin that hangs must not delay the others.
      if (leftMs <= 0) void this.#greet(entry);
      else delayMs = Math.min(delayMs, leftMs);
    }
    return clock.now() + delayMs;
  }

  #scan(): Promise<void> {
    this.#scanning = ignoreRejection(this.#scanning.then(() => this.#readDirectories()));
    return this.#scanning;
  }

  async #readDirectories(): Promise<void> {
    const { disk, host, log, signal } = this.#deps;
    if (signal.aborted) return;
    this.#isScanDue = false;
    try {
      const { directories } = await discover(disk, host);
      this.#unwatch();
      this.#unwatch = host.watch(directories, () => this.#onFilesChanged());
      // Reading again finds what has appeared before the watch began.
      this.#found = (await discover(disk, host)).plugins;
    } catch (error) {
      this.#isScanDue = true;
      log.warn('the directories of plugins cannot be read', { err: explain(error) });
    }
    const isFirst = !this.#hasScanned;
    this.#hasScanned = true;
    this.#update();
    if (isFirst) this.#changed();
  }

  /** A plugin that has restarted has a new socket at the same path. */
  #onFilesChanged(): void {
    this.#isScanDue = true;
    for (const entry of this.#entries.values()) {
      entry.dueAtMs = 0;
      entry.retryMs = retryFirstMs;
    }
    this.wake();
  }

  #update(): void {
    const fresh = [
      ...this.#found.map((plugin) => this.#entryOfFile(plugin)),
      ...(this.#deps.source?.drivers() ?? []).map((plugin) => this.#entryOfManaged(plugin)),
    ];
    const before = this.#entries;
    this.#entries = new Map(
      fresh.map((entry) => {
        const known = before.get(driverKey(entry.name));
        const isSame = known !== undefined && deepEqual(known.origin, entry.origin);
        return [driverKey(entry.name), isSame ? known : entry];
      }),
    );
    const isKept = [...this.#entries].every(([key, entry]) => before.get(key) === entry);
    if (!isKept || before.size !== this.#entries.size) this.#changed();
  }

  #entryOfFile(plugin: FoundPlugin): Entry {
    const { name } = plugin;
    if ('address' in plugin) return this.#entry({ ...plugin, hostPath: (path) => path }, plugin);
    return unusable(name, plugin, 'silent', `has a bad address: ${plugin.problem}`);
  }

  #entryOfManaged(plugin: ManagedDriver): Entry {
    const { name, id, socket, directory, state } = plugin;
    const origin = { id, socket, state };
    if (state === 'disabled') {
      return unusable(name, origin, state, `is disabled: run "docker plugin enable ${name}"`);
    }
    if (state === 'starting') return unusable(name, origin, state, 'has not started yet');
    const hostPath = (path: string): string => plugin.hostPath(path);
    return this.#entry({ name, address: { socket }, directory, hostPath }, origin);
  }

  #entry(endpoint: DriverEndpoint, origin: unknown): Entry {
    const onSilence = (): void => {
      if (entry.greeting !== undefined) return;
      entry.dueAtMs = 0;
      this.wake();
    };
    const driver = new VolumeDriver(endpoint, { ...this.#deps, onSilence });
    const entry: Entry = {
      ...unusable(endpoint.name, origin, 'unknown', 'has not answered yet'),
      driver,
    };
    return entry;
  }

  /** Callers share one greeting. It never rejects for what the plugin does. */
  #greet(entry: Entry): Promise<void> {
    const { driver } = entry;
    if (driver === undefined) return Promise.resolve();
    entry.greeting ??= this.#ask(entry, driver).finally(() => {
      entry.greeting = undefined;
      this.wake();
    });
    return entry.greeting;
  }

  async #ask(entry: Entry, driver: VolumeDriver): Promise<void> {
    const { clock, log, signal } = this.#deps;
    const before = entry.state;
    let delayMs = greetPeriodMs;
    try {
      if (before === 'ready' || (await driver.activate())) {
        await driver.greet();
        Object.assign(entry, { state: 'ready', problem: '', retryMs: retryFirstMs });
      } else {
        const problem = `plugin ${entry.name} is no volume driver`;
        Object.assign(entry, { state: 'other kind', problem });
        delayMs = idleMs;
      }
    } catch (error) {
      if (!isShoalError(error)) throw error;
      delayMs = entry.retryMs;
      const retryMs = Math.min(delayMs * 2, greetPeriodMs);
      Object.assign(entry, { state: 'silent', problem: error.message, retryMs });
    }
    entry.dueAtMs = clock.monotonic() + delayMs;
    if (entry.state === before || signal.aborted) return;
    if (entry.state === 'ready') log.info('a volume plugin is ready', { plugin: entry.name });
    if (entry.state === 'silent') log.warn('a volume plugin fails', { reason: entry.problem });
    this.#changed();
  }

  #changed(): void {
    this.wake();
    for (const listener of this.#listeners) listener();
  }
}

function unusable(name: string, origin: unknown, state: Entry['state'], problem: string): Entry {
  return {
    ...{ name, origin, state, problem: `volume plugin ${name} ${problem}` },
    ...{ driver: undefined, greeting: undefined, dueAtMs: 0, retryMs: retryFirstMs },
  };
}
