/**
 * Starts, reloads and ends HAProxy's master process. Like containers, it outlives the daemon, which
 * finds it again through a pid file. Only the master is root; its workers handle the requests.
 */
import { open, readFile, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '#lib/clock';
import { systemDisk } from '#lib/disk/system-disk';
import { explain, ShoalError, unlessMissing } from '#lib/errors';
import { poll } from '#lib/poll';
import { DetachedProgram, startDetached } from '#lib/process/detached';
import { programAt } from '#lib/process/programs';
import { signalProcess } from '#lib/process/start';
import { activityOf, hasOutdatedLibrary, identify, isProgramReplaced } from '#lib/process-identity';
import { configFile, workerSocket } from './config.ts';
import { ask } from './socket.ts';

const pidFile = 'master.json';
export const masterSocket = 'master.sock';
const logFile = 'haproxy.log';

/** Loading 1,000 certificates takes about 2 s on an idle machine. */
const loadWaitMsMax = 120_000;
const loadWait = { limitMs: loadWaitMsMax, pauseMs: 10 };
const stopWait = { limitMs: 5_000, pauseMs: 10 };

/** HAProxy copies each request that it may repeat. glibc would return that memory every time. */
const heapSettings = { MALLOC_TRIM_THRESHOLD_: `${16 * 2 ** 20}`, MALLOC_TOP_PAD_: `${2 ** 20}` };

export interface Processes {
  /** Failed ones count too. */
  readonly reloads: number;
  /** The current worker and the old ones. */
  readonly workers: readonly number[];
}

/** Parses the answer to `show proc`. Throws `unavailable` if it is not one. */
export function parseProcesses(text: string): Processes {
  // HAProxy 2.4 has a column for the relative PID before the reloads.
  const column = text.includes('<relative PID>') ? 3 : 2;
  const rows = text.split('\n').map((line) => line.trim().split(/\s+/));
  const master = rows.find(([, type]) => type === 'master');
  if (master === undefined) throw new ShoalError('unavailable', 'HAProxy lists no processes');
  return {
    reloads: Number(master[column]),
    workers: rows.filter(([, type]) => type === 'worker').map(([pid]) => Number(pid)),
  };
}

export class Master {
  readonly #directory: string;
  readonly #clock: Clock;
  readonly #process: DetachedProgram;
  #silentWorkers: readonly number[] = [];

  constructor(directory: string, clock: Clock) {
    this.#directory = directory;
    this.#clock = clock;
    // The workers are in the master's process group.
    const options = { pidFile: this.#path(pidFile), stopWait, stopsGroup: true };
    this.#process = new DetachedProgram(options, { clock, disk: systemDisk });
  }

  isRunning(): Promise<boolean> {
    return this.#process.isRunning();
  }

  /** Whether the program or one of its libraries was upgraded since the last reload. */
  async isOutdated(): Promise<boolean> {
    const { pid } = this.#process;
    return pid !== undefined && (hasOutdatedLibrary(pid) || (await isProgramReplaced(pid)));
  }

  /** Resolves to the worker's PID, or to undefined if HAProxy has refused to start. */
  async start(program: string): Promise<number | undefined> {
    this.#silentWorkers = [];
    await this.clearLog();
    const log = await open(this.#path(logFile), 'a', 0o600);
    const args = ['-W', '-C', this.#directory, '-f', configFile];
    const socket = ['-S', `unix@${masterSocket},mode,600`];
    const options = { cwd: this.#directory, env: heapSettings, log: log.fd };
    const launch = (): Promise<number> =>
      startDetached(programAt('haproxy', program), [...args, ...socket], options).catch(
        (cause: unknown) => {
          throw new ShoalError('unavailable', `HAProxy cannot be run: ${explain(cause)}`);
        },
      );
    if (!(await this.#process.start(launch).finally(() => log.close()))) return undefined;
    return this.#newWorker({ reloads: Number.POSITIVE_INFINITY, workers: [] });
  }

  /** Resolves to the new worker's PID. After a refusal it is undefined, and the old one serves. */
  async reload(): Promise<number | undefined> {
    // The reload would fail, and cut off the questions by which a hang is found.
    if ((await this.silentProcesses()).length > 0) {
      throw new ShoalError('unavailable', 'HAProxy does not answer, and is replaced if that lasts');
    }
    const before = await this.processes();
    await this.clearLog();
    // Before 2.7, the master drops the connection instead of answering.
    const answer = await this.#askMaster('reload', loadWaitMsMax).catch(() => '');
    if (answer.startsWith('Success=0')) return undefined;
    const worker = await this.#newWorker(before);
    if (worker === undefined) return undefined;
    for (const pid of before.workers) {
      // Until it has seen the signal, an old worker still sends requests to its own servers.
      await poll(this.#clock, stopWait, async () => {
        const info = await this.askWorker('show info', pid).catch(() => '');
        return !/^Stopping: 0/m.test(info);
      });
    }
    return worker;
  }

  async stop(): Promise<void> {
    await this.#process.stop();
  }

  /** The PIDs of the workers that do not answer, or that of the master if it does not list them. */
  async silentProcesses(): Promise<readonly number[]> {
    const master = (await this.isRunning()) ? this.#process.pid : undefined;
    if (master === undefined) return [];
    const listed = await unlessMissing(this.processes(), 'unavailable');
    if (listed === undefined) {
      // Questions to a silent worker use up the master's ten connections, until that worker ends.
      this.#silentWorkers = this.#silentWorkers.filter((pid) => activityOf(pid) !== undefined);
      return this.#silentWorkers.length > 0 ? this.#silentWorkers : [master];
    }
    // For a worker that has just ended, the answer is empty or a refusal.
    const answers = await Promise.all(
      listed.workers.map((pid) => unlessMissing(this.askWorker('show info', pid), 'unavailable')),
    );
    this.#silentWorkers = listed.workers.filter((_, at) => answers[at] === undefined);
    return this.#silentWorkers;
  }

  /** The master and the current worker take all others with them. An old worker ends alone. */
  kill(pid: number): void {
    signalProcess(pid === this.#process.pid ? -pid : pid, 'SIGKILL');
  }

  /** Whether a worker ends soon. It closes its sockets a moment before its process ends. */
  ends(pid: number): Promise<boolean> {
    return poll(this.#clock, stopWait, async () => (await identify(pid)) === undefined);
  }

  async processes(): Promise<Processes> {
    return parseProcesses(await this.#askMaster('show proc'));
  }

  /** Without `pid`, asks the current worker. Only the master can reach an old one. */
  askWorker(text: string, pid?: number): Promise<string> {
    if (pid !== undefined) return this.#askMaster(`@!${pid} ${text}`);
    return ask(this.#path(workerSocket), text, this.#clock);
  }

  /** Undefined if no worker answers. */
  async currentWorker(): Promise<number | undefined> {
    const pid = /^Pid: (\d+)/m.exec(await this.askWorker('show info').catch(() => ''))?.[1];
    return pid === undefined ? undefined : Number(pid);
  }

  /** The errors that HAProxy has printed since the log was cleared. */
  async alerts(): Promise<string[]> {
    const text = (await unlessMissing(readFile(this.#path(logFile), 'utf8'))) ?? '';
    return text
      .split(/^(?=\[[A-Z]+\])/m)
      .filter((entry) => entry.startsWith('[ALERT]'))
      .map((entry) =>
        entry
          .replace(/^.*? : (config : )?/, '')
          .replace(/\s+/g, ' ')
          .trim(),
      );
  }

  /** HAProxy prints a line for each change of a server, and the file is in memory. */
  async clearLog(): Promise<void> {
    await unlessMissing(truncate(this.#path(logFile)));
  }

  async #newWorker(before: Processes): Promise<number | undefined> {
    let worker: number | undefined;
    const hasEnded = await poll(this.#clock, loadWait, async () => {
      if (!(await this.isRunning())) return true;
      const now = await this.processes().catch(() => undefined);
      if (now === undefined) return false;
      const added = now.workers.find((pid) => !before.workers.includes(pid));
      if (added === undefined) return now.reloads > before.reloads;
      if ((await this.currentWorker()) === added) worker = added;
      return worker !== undefined;
    });
    if (hasEnded) return worker;
    const message = `HAProxy has not loaded its configuration within ${loadWaitMsMax / 1000} s`;
    throw new ShoalError('unavailable', message);
  }

  #askMaster(text: string, waitMs?: number): Promise<string> {
    return ask(this.#path(masterSocket), text, this.#clock, waitMs);
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }
}
