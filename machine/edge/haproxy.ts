/**
 * `EdgeProxy` on the distribution's HAProxy. A change goes into the files first and then through
 * the socket, so that a reload gives the same state. Whenever the worker's state is in doubt, a
 * reload restores it.
 */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { sleep, type Timer } from '#lib/clock';
import { explain, messageOf, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Logger } from '#lib/log';
import { keepHeapTight } from '#lib/memory/collector';
import { runCommand } from '#lib/process/command';
import { activityOf } from '#lib/process-identity';
import type { Random } from '#lib/random';
import { isFallback } from '#model/edge/fallback';
import { type Accepted, accept } from './accept.ts';
import { AccessReader, type AccessReaderDeps } from './access-reader.ts';
import { noFilterWarning } from './answer-filter.ts';
import { throwAwayBundle } from './certificates.ts';
import { closingCommands, showRoutes } from './closing.ts';
import {
  type Command,
  commandsFor,
  deleteServer,
  hasSucceeded,
  isReloadCheaper,
} from './commands.ts';
import {
  defaultCertificate,
  jailDirectory,
  type Listen,
  renderFiles,
  type Settings,
  settingsDigest,
} from './config.ts';
import { ProxyFiles, type Served } from './files.ts';
import { HangWatch } from './hang-watch.ts';
import { HoldDeadlines } from './holds.ts';
import {
  freshLayout,
  isNearlyFull,
  type Layout,
  nextLayout,
  serversOf,
  type Wanted,
} from './layout.ts';
import { Master } from './master.ts';
import { passesOf } from './own-requests.ts';
import { probeTask } from './probe.ts';
import { type MachineSettings, Program, programPaths, readMachineSettings } from './program.ts';
import { quietPerSecondMax } from './rules.ts';
import { cutOffCommand } from './second-hop.ts';
import { inheritedMap, showUnshared, unsharedMap } from './sharing.ts';
import { slotName, slotOf } from './slots.ts';
import { Spool } from './spool.ts';
import { requireFreePorts } from './taken-ports.ts';
import type {
  BackendTraffic,
  EdgeDesired,
  EdgeProxy,
  Omission,
  ProbeResult,
  ProbeTarget,
} from './types.ts';
import { Workers } from './workers.ts';

/** An adopted process is not a child, so nothing reports its end. */
const watchMs = 500;
/**
 * How long a removed server stays in maintenance. HAProxy may still refer to it while a slow client
 * reads the end of an answer, and some versions crash if it is deleted then.
 */
export const retiredKeepMs = 15 * 60_000;
/** Deleting runs in batches, because it needs the full statistics. */
const sweepMs = 60_000;
/** Each change derives the state of all routes again, which leaves garbage in proportion to them. */
const manyRoutes = 100;
/** Each thread of the worker finishes the rules of its current request in this time. */
const settleMs = 100;

export interface HaproxyOptions {
  /** For the configuration, the sockets and the keys. It should be in memory. */
  readonly directory: string;
  /** By default, ports 80 and 443 on all addresses. */
  readonly listen?: Listen;
  /** Where to look for the program. */
  readonly programPaths?: readonly string[];
  /** Above this rate, a route is busy. Tests lower it, so that they need no fast machine. */
  readonly quietPerSecondMax?: number;
}

export interface HaproxyDeps extends AccessReaderDeps {
  readonly random: Random;
  readonly log: Logger;
}

type Input = Accepted & Pick<Wanted, 'holds' | 'passes'>;

export class Haproxy implements EdgeProxy {
  readonly #options: HaproxyOptions;
  readonly #deps: HaproxyDeps;
  readonly #program: Program;
  readonly #master: Master;
  readonly #workers: Workers;
  readonly #accessLog: AccessReader;
  readonly #hangs: HangWatch;
  readonly #holds = new HoldDeadlines();
  readonly #spool: Spool;
  readonly #turns = new Limiter(1);
  readonly #exitListeners = new Set<() => void>();
  #files: ProxyFiles;
  #machine: MachineSettings | undefined;
  /** Undefined while the worker's state is unknown. */
  #served: Omit<Served, 'retired'> | undefined;
  /** The monotonic time at which each server, as `SLOT/SERVER`, was removed. */
  #retired = new Map<string, number>();
  #sweptAtMs = Number.NEGATIVE_INFINITY;
  #watch: Timer | undefined;
  #hasLooked = false;

  constructor(options: HaproxyOptions, deps: HaproxyDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#program = new Program(options.programPaths ?? programPaths(), runCommand);
    this.#master = new Master(options.directory, deps.clock);
    this.#workers = new Workers(this.#master);
    this.#accessLog = new AccessReader(options.directory, this.#master, deps);
    this.#hangs = new HangWatch({ ...deps, master: this.#master, activityOf });
    this.#spool = new Spool(join(options.directory, jailDirectory), {
      log: deps.log,
      isHolding: () => this.#holds.isAnyInForce(deps.clock.now()),
      onCutOff: (key) => void this.#send({ line: cutOffCommand(key) }),
    });
    this.#files = new ProxyFiles(options.directory);
  }

  version(): Promise<string> {
    return this.#program.version();
  }

  apply(desired: EdgeDesired): Promise<readonly Omission[]> {
    keepHeapTight('routes', desired.routes.length >= manyRoutes);
    return this.#inTurn(async (isRunning) => {
      if (desired.routes.length === 0 && desired.challenges.size === 0) {
        await this.#end(isRunning);
        return [];
      }
      const { path, version: _, ...features } = await this.#program.require(isRunning);
      this.#machine ??= await readMachineSettings(this.#options.listen);
      const checked = accept(desired, features.hasFilters);
      const holds = this.#holds.follow(checked.routes, this.#deps.clock.now());
      const accepted = { ...checked, holds, passes: passesOf(checked) };
      const { trustedProxies } = accepted;
      const hasFallback = accepted.routes.some(isFallback);
      const rate = { quietPerSecondMax: this.#options.quietPerSecondMax ?? quietPerSecondMax };
      const settings = { ...this.#machine, ...features, ...rate, trustedProxies, hasFallback };
      if (!isRunning) {
        // Also removes keys that are no longer wanted, should the start fail.
        await this.#end(false);
        await requireFreePorts(settings);
      }
      const problems = await this.#converge(desired, accepted, settings, path).catch(
        async (error: unknown) => {
          if (isRunning) await this.#closeProtected(accepted);
          throw error;
        },
      );
      return [...problems, ...accepted.problems, ...this.#files.certificates.problems()];
    });
  }

  isRunning(): Promise<boolean> {
    return this.#inTurn(async (isRunning) => isRunning);
  }

  busyTasks(taskIds: readonly string[], held: readonly string[] = []): Promise<readonly string[]> {
    return this.#inTurn(async (isRunning) => {
      if (!isRunning || taskIds.length === 0) return [];
      const busy = await this.#workers.busyTasks(new Set(held));
      return taskIds.filter((id) => busy.has(id));
    });
  }

  endRequestsExcept(taskIds: ReadonlySet<string>): Promise<void> {
    return this.#inTurn(async (isRunning) => {
      if (isRunning) await this.#workers.endRequestsExcept(taskIds);
    });
  }

  takeTraffic(): Promise<readonly BackendTraffic[]> {
    return this.#inTurn(async (isRunning) => {
      if (isRunning) {
        await this.#workers.count(this.#served?.worker);
        await this.#deleteRetired();
      }
      return this.#workers.takeTraffic();
    });
  }

  probe(target: ProbeTarget): Promise<ProbeResult> {
    return probeTask(target, this.#deps.clock);
  }

  onExit(listener: () => void): () => void {
    this.#exitListeners.add(listener);
    return () => this.#exitListeners.delete(listener);
  }

  close(): Promise<void> {
    this.#exitListeners.clear();
    return this.#turns.run(() => {
      this.#stopWatching();
      this.#hangs.stop();
      this.#spool.close();
      return this.#accessLog.close();
    });
  }

  /** Runs `work` alone. The first call takes over the proxy of an earlier daemon. */
  #inTurn<T>(work: (isRunning: boolean) => Promise<T>): Promise<T> {
    return this.#turns.run(async () => {
      try {
        const isRunning = await this.#master.isRunning();
        if (isRunning && !this.#hasLooked) await this.#adopt();
        this.#hasLooked = true;
        return await work(isRunning);
      } catch (cause) {
        if (!(cause instanceof Error && 'syscall' in cause)) throw cause;
        throw new ShoalError('unavailable', `HAProxy cannot be managed now: ${explain(cause)}`);
      }
    });
  }

  async #adopt(): Promise<void> {
    this.#startWatching();
    this.#hangs.start();
    const served = await this.#files.readServed();
    if (served === undefined || served.worker !== (await this.#master.currentWorker())) return;
    this.#workers.learn(served.worker, served.layout);
    this.#holds.adopt(served.layout);
    // The earlier daemon has reported these requests.
    await this.#workers.read(served.worker);
    this.#workers.takeTraffic();
    this.#files.certificates.adopt(served.layout.certificates);
    const nowMs = this.#deps.clock.monotonic();
    this.#retired = new Map(served.retired.map((server) => [server, nowMs]));
    this.#served = served;
    this.#deps.log.info('took over the running HAProxy', { worker: served.worker });
  }

  /** Resolves to the failure of a reload, if the old worker serves the routes all the same. */
  async #converge(
    desired: EdgeDesired,
    accepted: Input,
    settings: Settings,
    program: string,
  ): Promise<Omission[]> {
    const served = this.#served;
    const digest = settingsDigest(settings);
    await this.#setServed(undefined);
    await this.#files.create();
    await this.#spool.open(settings.uid);
    const pems = await this.#files.certificates.write(desired.certificates);
    if (served !== undefined && served.worker === (await this.#master.currentWorker())) {
      // Even before a reload: the socket is faster, and works if the reload fails.
      const layout = await this.#change(served, accepted, pems, settings);
      if (layout !== undefined) {
        await this.#setServed({ ...served, layout });
        const isDue = isNearlyFull(layout) || (await this.#master.isOutdated());
        // A reload would refuse the requests that wait.
        const mayStay = !isDue || this.#holds.isAnyInForce(this.#deps.clock.now());
        if (served.settingsDigest === digest && mayStay) return [];
      }
    }
    try {
      const loaded = await this.#load(accepted, settings, program);
      await this.#setServed({ ...loaded, settingsDigest: digest });
      return [];
    } catch (error) {
      const worker = this.#served?.worker;
      if (worker === undefined || worker !== (await this.#master.currentWorker())) throw error;
      return [{ message: messageOf(error) }];
    }
  }

  /** Changes the running worker. Resolves to undefined if that takes a reload. */
  async #change(
    { worker, layout: served }: Omit<Served, 'retired'>,
    accepted: Input,
    pems: ReadonlyMap<string, string>,
    settings: Settings,
  ): Promise<Layout | undefined> {
    const retired = this.#retired;
    const blocked = [...retired.keys()].flatMap((server) => slotOf(server) ?? []);
    const certificates = this.#files.certificates.digests();
    const next = nextLayout({ ...accepted, certificates }, served, blocked);
    if (next === undefined || isReloadCheaper(served, next)) return undefined;
    const commands = commandsFor({ served, next, retired, pems, features: settings });
    if (commands.length === 0) {
      // A slot that is given up needs no command, but keeps its servers.
      this.#retire(served, next);
      return next;
    }
    await this.#files.write(renderFiles(settings, next));
    this.#workers.learn(worker, next);
    const firstLate = commands.find(({ isLate }) => isLate);
    for (const command of commands) {
      if (command === firstLate) await sleep(this.#deps.clock, settleMs);
      const answer = await this.#send(command);
      if (hasSucceeded(command, answer)) continue;
      const fields = { command: command.line.split(' ', 4).join(' '), answer: answer.trim() };
      this.#deps.log.warn('HAProxy has refused a command and will be reloaded', fields);
      return undefined;
    }
    this.#retire(served, next);
    await this.#master.clearLog();
    return next;
  }

  #retire(served: Layout, next: Layout): void {
    const nowMs = this.#deps.clock.monotonic();
    for (const server of serversOf(served).keys()) this.#retired.set(server, nowMs);
    for (const server of serversOf(next).keys()) this.#retired.delete(server);
  }

  /** The worker serves an earlier state, in which these routes may be open. */
  async #closeProtected(accepted: Input): Promise<void> {
    const shown = await this.#send({ line: showRoutes });
    const commands = closingCommands({ ...accepted, certificates: new Map() }, shown);
    if (commands.length > 0) this.#served = undefined;
    for (const command of commands) await this.#send(command);
  }

  /** Starts or reloads HAProxy. One bad certificate fails that, so it tries again without. */
  async #load(
    accepted: Input,
    settings: Settings,
    program: string,
  ): Promise<Pick<Served, 'worker' | 'layout'>> {
    const { clock, random, log } = this.#deps;
    const { certificates } = this.#files;
    await this.#files.write(new Map([[defaultCertificate, throwAwayBundle(clock.now(), random)]]));
    this.#hangs.start();
    for (;;) {
      const layout = freshLayout({ ...accepted, certificates: certificates.digests() });
      const isReload = await this.#master.isRunning();
      const shown = isReload ? await this.#send({ line: showUnshared }) : '';
      const unshared = inheritedMap(shown, new Set(accepted.routes.map(({ owner }) => owner)));
      await this.#files.write(renderFiles(settings, layout).set(unsharedMap, unshared));
      if (isReload) await this.#countBeforeEnd();
      const worker = await (isReload ? this.#master.reload() : this.#master.start(program));
      if (worker !== undefined) {
        this.#retired.clear();
        this.#workers.learn(worker, layout);
        this.#startWatching();
        const fields = { worker, routes: accepted.routes.length, slots: layout.pools.size };
        log.info(isReload ? 'reloaded HAProxy' : 'started HAProxy', fields);
        if (!settings.hasFilters) log.warn(noFilterWarning);
        return { worker, layout };
      }
      const alerts = await this.#master.alerts();
      if (await certificates.rejectNamed(alerts)) continue;
      if (!isReload) await requireFreePorts(settings);
      const reason = alerts[0] ?? 'it has ended without a message';
      const action = isReload ? 'reload' : 'start';
      throw new ShoalError('failed_precondition', `HAProxy does not ${action}: ${reason}`);
    }
  }

  async #end(isRunning: boolean): Promise<void> {
    this.#stopWatching();
    this.#served = undefined;
    this.#retired.clear();
    if (isRunning) await this.#countBeforeEnd();
    await this.#accessLog.close();
    await this.#master.stop();
    this.#spool.close();
    this.#hangs.stop();
    this.#files = new ProxyFiles(this.#options.directory);
    await rm(this.#options.directory, { recursive: true, force: true });
    if (isRunning) this.#deps.log.info('stopped HAProxy');
  }

  /** A worker takes its counters with it. A hung one must not prevent its replacement. */
  async #countBeforeEnd(): Promise<void> {
    await this.#workers.count(undefined).catch((error: unknown) => {
      this.#deps.log.warn("cannot read HAProxy's last counters", { error: explain(error) });
    });
  }

  async #deleteRetired(): Promise<void> {
    const served = this.#served;
    const nowMs = this.#deps.clock.monotonic();
    if (served === undefined || nowMs - this.#sweptAtMs < sweepMs) return;
    if (![...this.#retired.values()].some((atMs) => nowMs - atMs >= retiredKeepMs)) return;
    this.#sweptAtMs = nowMs;
    for (const { slot, server, inFlight } of await this.#workers.read(served.worker)) {
      const name = `${slotName(slot)}/${server}`;
      if (nowMs - (this.#retired.get(name) ?? nowMs) < retiredKeepMs) continue;
      const command = deleteServer(name);
      if (inFlight === 0 && hasSucceeded(command, await this.#send(command))) {
        this.#retired.delete(name);
        this.#workers.forgetServer(served.worker, slot, server);
      } else this.#retired.set(name, nowMs);
    }
    await this.#setServed(served);
  }

  /** Resolves to the answer, or to the reason why there is none. */
  #send({ line, payload }: Command): Promise<string> {
    const text = payload === undefined ? line : `${line} <<\n${payload.trimEnd()}\n`;
    return this.#master.askWorker(text).catch(explain);
  }

  async #setServed(served: Omit<Served, 'retired'> | undefined): Promise<void> {
    this.#served = served;
    if (served !== undefined) await this.#accessLog.follow(served.worker);
    await this.#files.saveServed(served && { ...served, retired: [...this.#retired.keys()] });
  }

  #startWatching(): void {
    this.#stopWatching();
    const watch = this.#deps.clock.schedule(watchMs, () => {
      this.#turns
        .run(async () => (this.#watch === watch ? this.#checkAlive() : undefined))
        .catch((error: unknown) => {
          this.#deps.log.warn('cannot tell whether HAProxy runs', { error: explain(error) });
        });
    });
    this.#watch = watch;
  }

  #stopWatching(): void {
    this.#watch?.cancel();
    this.#watch = undefined;
  }

  async #checkAlive(): Promise<void> {
    this.#startWatching();
    if (await this.#master.isRunning()) return this.#accessLog.tend(this.#served?.worker);
    this.#stopWatching();
    this.#served = undefined;
    this.#deps.log.warn('HAProxy has ended', { alerts: await this.#master.alerts() });
    for (const listener of [...this.#exitListeners]) listener();
  }
}
