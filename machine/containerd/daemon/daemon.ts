/**
 * Runs the private containerd: adopts it if it is running, else starts it, and restarts it when it
 * dies, hangs or is upgraded. It keeps running when this process exits; only `stop` ends it.
 */
import { existsSync } from 'node:fs';
import { type FileHandle, open, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Backoff } from '#lib/backoff';
import { type Clock, sleep } from '#lib/clock';
import { writeDurable } from '#lib/disk/durable';
import { diskProblemOf } from '#lib/disk/problem';
import { systemDisks } from '#lib/disk/space';
import { systemDisk } from '#lib/disk/system-disk';
import { explain, isShoalError, ShoalError, unlessCode } from '#lib/errors';
import type { Logger } from '#lib/log';
import { poll } from '#lib/poll';
import { DetachedProgram, startDetached } from '#lib/process/detached';
import { programAt } from '#lib/process/programs';
import { type Environment, signalProcess } from '#lib/process/start';
import { activityOf, isProgramReplaced } from '#lib/process-identity';
import type { Random } from '#lib/random';
import { Wakeup } from '#lib/signal';
import type { NodeCondition } from '#proto/gen/swarm';
import type { NodeConditions } from '../../conditions/node-conditions.ts';
import { Connection } from '../../containerd-client/connection.ts';
import type { Shim } from '../shims/find-shims.ts';
import { type DaemonPaths, daemonPaths, renderDaemonConfig } from './config.ts';
import { answersGreeting } from './greeting.ts';
import { hangCondition, hangShownMs, pingDeadlineMs, prolonged, type Silence } from './hang.ts';
import { withIgzip } from './igzip.ts';
import { downgradeCondition, installedVersion, wouldEndContainers } from './installed.ts';

/** containerd answers after 100 ms on an idle machine, later if it has to recover many shims. */
const readyWaitMsMax = 60_000;
const readyLookFirstMs = 10;
const readyLookMsMax = 200;
/** An adopted containerd is not a child process, so its death is detected by polling. */
const healthPeriodMs = 2_000;
/** The time between pings, which need a new connection each. Failed ones are repeated sooner. */
const answerPeriodMs = 20_000;
const restartFirstMs = 100;
const restartMsMax = 10_000;
const stopWait = { limitMs: 15_000, pauseMs: 20 };
const logBytesMax = 10 * 1024 * 1024;

export interface PrivateContainerdOptions {
  readonly dataRoot: string;
  readonly execRoot: string;
  /** Name or path of the program. */
  readonly binary: string;
}

export interface PrivateContainerdDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly conditions?: Pick<NodeConditions, 'set'>;
  readonly environment?: Environment;
  /** The shims of all namespaces. */
  findShims?(): Promise<readonly Pick<Shim, 'version'>[]>;
  /** Awaited before each start. Must not reject. */
  beforeStart?(): Promise<void>;
}

export class PrivateContainerd {
  readonly paths: DaemonPaths;
  readonly #options: PrivateContainerdOptions;
  readonly #deps: PrivateContainerdDeps;
  readonly #wakeup = new Wakeup();
  readonly #process: DetachedProgram;
  /** Set by `stop`: `supervise` does not restart containerd until the next `ensure`. */
  #isStopped = false;
  /** Whether containerd runs as a child process, whose end needs no polling. */
  #hasChild = false;
  /** The log of the containerd that this process started last. */
  #logFile: string;
  /** Set while the installed containerd must not start. */
  #downgrade: NodeCondition | undefined;
  #silence: Silence | undefined;
  /** When a containerd was last found to hang, on the monotonic clock. */
  #hungAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: PrivateContainerdOptions, deps: PrivateContainerdDeps) {
    this.#options = options;
    this.#deps = deps;
    this.paths = daemonPaths(options.dataRoot, options.execRoot);
    this.#logFile = this.paths.logFile;
    const { pidFile } = this.paths;
    this.#process = new DetachedProgram({ pidFile, stopWait }, { ...deps, disk: systemDisk });
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  /**
   * Resolves when containerd answers. Errors: failed_precondition with the last lines of its log.
   */
  async ensure(signal: AbortSignal): Promise<void> {
    this.#isStopped = false;
    if (await this.#process.isRunning()) {
      const { pid } = this;
      if (!(await this.#needsRestart())) {
        this.#deps.logger.info('containerd is already running', { pid });
        if (await this.#becomesReady(signal)) return;
        // Replace it, or every start would fail until an operator kills it.
        this.#reportHang();
      }
      await this.#terminate();
    }
    const downgrade = await this.#checkDowngrade(false);
    if (downgrade !== undefined) throw new ShoalError('failed_precondition', downgrade.message);
    await this.#deps.beforeStart?.();
    await this.#spawn();
    await this.#awaitReady(signal);
  }

  /**
   * Whether another containerd is installed and can take over. New shims need the new containerd,
   * and the upgrade may fix a vulnerability.
   */
  async #needsRestart(): Promise<boolean> {
    const { pid } = this;
    if (pid === undefined || !(await isProgramReplaced(pid))) return false;
    const version = await installedVersion(this.#options.binary);
    if (version === undefined || (await this.#checkDowngrade(true)) !== undefined) return false;
    this.#deps.logger.info('containerd was replaced and is restarted', { pid, version });
    return true;
  }

  async #checkDowngrade(isRunning: boolean): Promise<NodeCondition | undefined> {
    const shims = (await this.#deps.findShims?.()) ?? [];
    const isHarmful = await wouldEndContainers(shims, this.#options.binary);
    this.#downgrade = isHarmful ? downgradeCondition(isRunning) : undefined;
    this.#deps.conditions?.set('containerd', this.#downgrade);
    return this.#downgrade;
  }

  /**
   * The snapshotter that containerd could use last, if it cannot start now because of a downgrade or
   * because its disk takes no writes.
   */
  async snapshotterIfWaiting(): Promise<string | undefined> {
    const { root } = this.paths;
    const obstacle = this.#downgrade ?? (await systemDisks.tryWrite(root));
    if (obstacle === undefined) return undefined;
    const wasUsable = (name: string): boolean =>
      existsSync(join(root, `io.containerd.snapshotter.v1.${name}`, 'snapshots'));
    return ['overlayfs', 'native'].find(wasUsable);
  }

  /** Returns false if containerd does not answer in time or has ended. */
  async #becomesReady(signal: AbortSignal): Promise<boolean> {
    const ready = this.#awaitReady(signal).then(() => true);
    return (await unlessCode(ready, 'failed_precondition')) ?? false;
  }

  /** Keeps the installed containerd running, until the signal aborts. Never rejects. */
  async supervise(signal: AbortSignal): Promise<void> {
    const { clock, random, logger } = this.#deps;
    const backoff = new Backoff({ firstMs: restartFirstMs, capMs: restartMsMax }, random);
    let answeredAt = clock.monotonic();
    while (!signal.aborted) {
      const untilPingMs = answeredAt + answerPeriodMs - clock.monotonic();
      await this.#pause(Math.max(healthPeriodMs, this.#hasChild ? untilPingMs : 0), signal);
      if (signal.aborted) return;
      if (this.#isStopped) continue;
      try {
        const isAnswerRecent = clock.monotonic() - answeredAt < answerPeriodMs;
        if (isAnswerRecent && (await this.#process.isRunning())) continue;
        const sentMs = clock.monotonic();
        if (await answersGreeting(this.paths.socket, pingDeadlineMs)) {
          answeredAt = clock.monotonic();
          backoff.reset();
          this.#noteAnswer();
          await this.#followUpgrade(signal);
          await this.#limitLog();
          continue;
        }
        if ((await this.#process.isRunning()) && !(await this.#endIfHung(sentMs))) continue;
        this.#silence = undefined;
        await sleep(clock, backoff.nextMs(), signal);
        if (this.#isStopped) continue;
        logger.warn('containerd is gone and is started again', { pid: this.pid });
        await this.ensure(signal);
        answeredAt = clock.monotonic();
      } catch (error) {
        if (!signal.aborted) {
          logger.error('containerd cannot be started', { reason: explain(error) });
        }
      }
    }
  }

  #noteAnswer(): void {
    const { clock, conditions } = this.#deps;
    this.#silence = undefined;
    if (clock.monotonic() - this.#hungAtMs >= hangShownMs)
      conditions?.set(hangCondition.type, undefined);
  }

  #reportHang(): void {
    const { clock, conditions, logger } = this.#deps;
    logger.error('containerd hangs and is replaced', { pid: this.pid });
    this.#hungAtMs = clock.monotonic();
    conditions?.set(hangCondition.type, hangCondition);
  }

  /** Call this after a ping has failed. Returns whether it has ended containerd. */
  async #endIfHung(sentMs: number): Promise<boolean> {
    const { pid } = this;
    if (pid === undefined) return false;
    const [activity, endedMs] = [activityOf(pid), this.#deps.clock.monotonic()];
    this.#silence = activity && prolonged(this.#silence, { ...activity, sentMs, endedMs });
    if (!this.#silence?.isHang) return false;
    this.#reportHang();
    // It would not react to SIGTERM.
    signalProcess(pid, 'SIGKILL');
    await this.#terminate();
    return true;
  }

  async #followUpgrade(signal: AbortSignal): Promise<void> {
    if (!(await this.#needsRestart())) return;
    if (signal.aborted || this.#isStopped) return;
    await this.#terminate();
    if (!this.#isStopped) await this.ensure(signal);
  }

  /** Ends containerd; containers keep running. Only for an explicit request. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#terminate();
  }

  async #terminate(): Promise<void> {
    if (await this.#process.stop()) return;
    throw new ShoalError('deadline_exceeded', `containerd ${this.pid} survives SIGKILL`);
  }

  async #spawn(): Promise<void> {
    const { configFile, socket, root } = this.paths;
    for (const folder of [root, dirname(socket)]) {
      await systemDisk.makeDirectory(folder, 0o711);
    }
    await writeDurable(systemDisk, configFile, renderDaemonConfig(this.paths));
    const log = await this.#openLog();
    const isStarted = await this.#process.start(() => this.#launch(log)).finally(() => log.close());
    if (!isStarted) throw await this.#startupError('it exited immediately');
    this.#deps.logger.info('started containerd', { pid: this.pid });
  }

  async #launch(log: FileHandle): Promise<number> {
    const { binary } = this.#options;
    const { environment } = this.#deps;
    const env = environment && (await withIgzip(environment, this.paths.programs));
    const onExit = (): void => {
      this.#hasChild = false;
      this.#wakeup.signal();
    };
    try {
      const args = ['--config', this.paths.configFile];
      const pid = await startDetached(programAt('containerd', binary), args, {
        env,
        log: log.fd,
        onExit,
        // It unpacks layers, and containers would inherit the priority.
        isOrdinary: true,
      });
      this.#hasChild = true;
      return pid;
    } catch (cause) {
      const hint = `${binary} cannot be started: install containerd or name its socket`;
      throw new ShoalError('failed_precondition', hint, { cause });
    }
  }

  /** On a full disk the log would not even say why containerd does not start. */
  async #openLog(): Promise<FileHandle> {
    const { logFile, spareLogFile } = this.paths;
    const problem = await systemDisks.tryWrite(dirname(logFile));
    this.#logFile = problem === undefined ? logFile : spareLogFile;
    return open(this.#logFile, 'a', 0o600);
  }

  async #awaitReady(signal: AbortSignal): Promise<void> {
    const { clock, random } = this.#deps;
    const pauseMs = { firstMs: readyLookFirstMs, capMs: readyLookMsMax, random };
    const isReady = await poll(clock, { limitMs: readyWaitMsMax, pauseMs, signal }, async () => {
      if (await this.#isResponsive(readyLookMsMax * 10)) return true;
      if (await this.#process.isRunning()) return false;
      throw await this.#startupError('it exited during startup');
    });
    if (!isReady) throw await this.#startupError('it does not answer');
  }

  /** Uses a new connection each time: an old one may not have noticed yet that it is broken. */
  async #isResponsive(deadlineMs: number): Promise<boolean> {
    const connection = new Connection({ socketPath: this.paths.socket, namespace: 'shoal' });
    try {
      await connection.clients.version.version({}, { deadlineMs });
      return true;
    } catch (error) {
      if (isShoalError(error)) return false;
      throw error;
    } finally {
      connection.close();
    }
  }

  /** Resolves after the period, when the child process ends or when the signal aborts. */
  async #pause(periodMs: number, signal: AbortSignal): Promise<void> {
    const timer = this.#deps.clock.schedule(periodMs, () => this.#wakeup.signal());
    await this.#wakeup.wait(signal);
    timer.cancel();
  }

  async #startupError(why: string): Promise<ShoalError> {
    const log = await open(this.#logFile, 'r');
    try {
      const { size } = await log.stat();
      const length = Math.min(size, 2048);
      const { buffer } = await log.read(Buffer.alloc(length), 0, length, size - length);
      const tail = buffer.toString('utf8').trim().split('\n').slice(-3).join(' | ');
      const logFile = this.#logFile;
      return new ShoalError('failed_precondition', `containerd: ${why}; see ${logFile}: ${tail}`);
    } finally {
      await log.close();
    }
  }

  /** Rotates the log. containerd keeps the file open, so the content is copied and truncated. */
  async #limitLog(): Promise<void> {
    const logFile = this.#logFile;
    const { size } = await stat(logFile);
    if (size < logBytesMax) return;
    const old = await open(logFile, 'r+');
    try {
      await writeDurable(systemDisk, `${logFile}.1`, await old.readFile()).catch(
        (error: unknown) => {
          // Without room for the copy, the old lines are dropped.
          if (diskProblemOf(error) !== 'full') throw error;
        },
      );
      await old.truncate(0);
    } finally {
      await old.close();
    }
  }
}
