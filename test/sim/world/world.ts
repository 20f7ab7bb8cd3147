/**
 * A simulated world: scheduler, network and machines, all driven by one seed. It counts what a run
 * has seen and keeps the first violation.
 */
import type { Random } from '#lib/random';
import { seededRandom } from '#lib/random';
import { Links } from './links.ts';
import { Machine } from './machine.ts';
import { SimNetwork } from './network.ts';
import { Scheduler } from './scheduler.ts';
import { Trace } from './trace.ts';

/** Number of trace lines that a failure shows. */
const keptLinesDefault = 60;

/** An invariant does not hold. */
export class Violation extends Error {
  override readonly name = 'Violation';
}

export interface RunResult {
  readonly seed: number;
  readonly violation: string | undefined;
  readonly hash: string;
  readonly simulatedMs: number;
  readonly eventCount: number;
  readonly seen: ReadonlyMap<string, number>;
  /** The last lines of the trace. */
  readonly trace: readonly string[];
  /** For a run that follows a plan: the numbers of the steps that began. */
  readonly steps?: readonly number[];
}

export class World {
  readonly seed: number;
  readonly random: Random;
  readonly scheduler = new Scheduler();
  readonly links: Links;
  readonly trace: Trace;
  readonly network: SimNetwork;
  readonly machines = new Map<string, Machine>();
  /** How often each kind of event occurred. */
  readonly seen = new Map<string, number>();
  /** The first violation ends the run. */
  violation: Violation | undefined;

  constructor(seed: number, keptLines = keptLinesDefault) {
    this.seed = seed;
    this.random = seededRandom(seed);
    const { scheduler } = this;
    this.trace = new Trace(() => scheduler.nowMs, keptLines);
    this.links = new Links(this.fork());
    const { links, trace } = this;
    this.network = new SimNetwork({ scheduler, links, trace });
  }

  /** An independent random stream, so that draws of one component do not shift the others. */
  fork(): Random {
    return seededRandom(this.random.integer(2 ** 32));
  }

  get nowMs(): number {
    return this.scheduler.nowMs;
  }

  addMachine(name: string): Machine {
    const { scheduler, network } = this;
    const machine = new Machine(name, { scheduler, network, random: this.fork() });
    this.machines.set(name, machine);
    return machine;
  }

  count(what: string, times = 1): void {
    this.seen.set(what, (this.seen.get(what) ?? 0) + times);
  }

  note(line: string): void {
    if (this.violation === undefined) this.trace.note(line);
  }

  /** Reports a violation. Only the first one is kept. */
  fail(message: string): void {
    if (this.violation !== undefined) return;
    this.note(`VIOLATION ${message}`);
    this.violation = new Violation(message);
  }

  must(condition: boolean, message: string | (() => string)): void {
    if (!condition) this.fail(typeof message === 'string' ? message : message());
  }

  /** Runs until `isDone`, a violation or the time limit. Returns whether it was done. */
  async run(limitMs: number, isDone: () => boolean = () => false): Promise<boolean> {
    const isOver = (): boolean => this.violation !== undefined || isDone();
    await this.scheduler.runUntil(isOver, limitMs);
    return isDone();
  }

  /** Awaits a whole run. An error that nothing has handled is a violation, too. */
  async judge(run: () => Promise<void>): Promise<RunResult> {
    const onError = (reason: unknown): void => {
      this.fail(`unhandled: ${reason instanceof Error ? reason.stack : String(reason)}`);
    };
    process.on('unhandledRejection', onError);
    await run().catch(onError);
    process.off('unhandledRejection', onError);
    return {
      seed: this.seed,
      violation: this.violation?.message,
      hash: this.trace.hash,
      simulatedMs: this.nowMs,
      eventCount: this.scheduler.eventCount,
      seen: this.seen,
      trace: this.trace.last,
    };
  }
}

/** A random element of `items`, which must not be empty. */
export function pick<T>(random: Random, items: readonly T[]): T {
  const item = items[random.integer(items.length)];
  if (item === undefined) throw new Error('there is nothing to pick from');
  return item;
}
