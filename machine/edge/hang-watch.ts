/**
 * Kills processes of HAProxy that have stopped answering. It runs beside the changes of the proxy,
 * because those wait for the same answers.
 */
import { type Clock, pause } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { ProcessActivity } from '#lib/process-identity';
import type { Master } from './master.ts';
import { answerWaitMsMax } from './socket.ts';

const lookMs = answerWaitMsMax;
/** A look that ends this late proves nothing: the daemon was paused, and may have missed answers. */
const lateMs = 2_000;
/** Half a minute, for a process that neither uses nor awaits a processor or a disk. */
const idleLooksMax = 3;
/** Five minutes, for one that does. The slowest load of a configuration takes less than half. */
const looksMax = 30;

interface Silence {
  readonly looks: number;
  /** The latest looks in a row that have found no sign of work. */
  readonly idleLooks: number;
  readonly cpuTicks: number;
}

function prolonged(before: Silence | undefined, { cpuTicks, isBusy }: ProcessActivity): Silence {
  const { looks = 0, idleLooks = 0, cpuTicks: earlierTicks = cpuTicks } = before ?? {};
  const isWorking = isBusy || cpuTicks !== earlierTicks;
  return { looks: looks + 1, idleLooks: isWorking ? 0 : idleLooks + 1, cpuTicks };
}

export interface HangWatchDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly master: Pick<Master, 'silentProcesses' | 'kill'>;
  /** Undefined if the process has ended. */
  activityOf(pid: number): ProcessActivity | undefined;
}

export class HangWatch {
  readonly #deps: HangWatchDeps;
  #stop: AbortController | undefined;
  /** By PID. */
  #silences = new Map<number, Silence>();

  constructor(deps: HangWatchDeps) {
    this.#deps = deps;
  }

  /** Does nothing if it runs. */
  start(): void {
    if (this.#stop !== undefined) return;
    this.#stop = new AbortController();
    void this.#run(this.#stop.signal);
  }

  stop(): void {
    this.#stop?.abort();
    this.#stop = undefined;
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#look(signal).catch((error: unknown) => {
        this.#deps.log.warn('cannot tell whether HAProxy hangs', { error: explain(error) });
        return pause(this.#deps.clock, lookMs, signal);
      });
    }
  }

  async #look(signal: AbortSignal): Promise<void> {
    const { clock, log, master, activityOf } = this.#deps;
    const dueMs = clock.monotonic() + lookMs;
    const [silent] = await Promise.all([master.silentProcesses(), pause(clock, lookMs, signal)]);
    if (signal.aborted) return;
    this.#silences = new Map([...this.#silences].filter(([pid]) => silent.includes(pid)));
    if (clock.monotonic() >= dueMs + lateMs) return;
    for (const pid of silent) {
      const activity = activityOf(pid);
      if (activity === undefined) continue;
      const silence = prolonged(this.#silences.get(pid), activity);
      this.#silences.set(pid, silence);
      if (silence.idleLooks < idleLooksMax && silence.looks < looksMax) continue;
      log.warn('killing a process of HAProxy that does not answer', { process: pid });
      master.kill(pid);
    }
  }
}
