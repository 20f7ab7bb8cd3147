/** Runs a batch of seeds and reports failures, speed, and which situations occurred. */
import { shrink } from './cluster/shrink.ts';
import type { ProfileName } from './options.ts';
import type { RunResult } from './run.ts';
import type { Answer, Request, Simulator } from './simulator.ts';

/** A batch of at least this many seeds fails if it has not seen everything in `mustBeSeen`. */
export const seedsForCoverage = 100;
const storyLinesMax = 80;
const lineLengthMax = 600;
const progressPeriodMs = 60_000;

export interface Batch {
  readonly profile: ProfileName;
  readonly firstSeed: number;
  readonly seeds: number;
  readonly options: Request['options'];
  /** The name of the mutant in the simulators. */
  readonly mutant?: string | undefined;
  readonly stopsAtFailure: boolean;
  readonly isTraced: boolean;
  readonly shrinks: boolean;
}

export interface BatchDeps {
  /** Each takes the next seed when it is free. */
  readonly simulators: readonly Pick<Simulator, 'run'>[];
  print(line: string): void;
  now(): number;
}

class Totals {
  seeds = 0;
  readonly failed: number[] = [];
  readonly seen = new Map<string, number>();
  readonly #mustBeSeen = new Set<string>();
  #simulatedMs = 0;
  #processorMs = 0;
  #events = 0;

  add(answer: Answer): void {
    this.seeds++;
    if (answer.violation !== undefined) this.failed.push(answer.seed);
    this.#simulatedMs += answer.simulatedMs;
    this.#processorMs += answer.processorMs;
    this.#events += answer.eventCount;
    for (const what of answer.mustBeSeen) this.#mustBeSeen.add(what);
    for (const [what, times] of answer.seen) {
      this.seen.set(what, (this.seen.get(what) ?? 0) + times);
    }
  }

  /** The required situations that have not occurred. */
  get missed(): string[] {
    return [...this.#mustBeSeen].filter((what) => (this.seen.get(what) ?? 0) === 0);
  }

  get speed(): string {
    const ratio = Math.round(this.#simulatedMs / Math.max(1, this.#processorMs));
    const simulated = `${Math.round(this.#simulatedMs / 1_000)} s simulated`;
    return `${simulated} (${ratio} per second of processor time), ${this.#events} events`;
  }
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** The story of a failed run, and the command that repeats it. */
function failureLines(batch: Batch, failed: RunResult, steps = batch.options.steps): string[] {
  const { without = [], nodes } = batch.options;
  const flags = [
    `--profile ${batch.profile} --seed ${failed.seed} --seeds 1`,
    ...without.map((kind) => `--without ${quoted(kind)}`),
    ...(batch.mutant === undefined ? [] : [`--mutant ${quoted(batch.mutant)}`]),
    ...(nodes === undefined ? [] : [`--nodes ${nodes}`]),
    ...(steps === undefined ? [] : [`--steps ${steps.join() || 0}`]),
  ];
  const story = batch.isTraced ? [] : failed.trace.slice(-storyLinesMax);
  return [
    ...story.map((line) => line.slice(0, lineLengthMax)),
    `FAIL seed ${failed.seed}: ${failed.violation}`,
    `     again: npm run sim -- ${flags.join(' ')} --trace`,
  ];
}

/** Prints the summary, and returns the number of failures. */
function summarize(batch: Batch, totals: Totals, { print }: BatchDeps): number {
  const { without = [], nodes, steps } = batch.options;
  print(`${batch.profile}: ${totals.seeds} seeds, ${totals.speed}`);
  for (const [what, times] of [...totals.seen].sort(([a], [b]) => a.localeCompare(b))) {
    print(`  ${what}: ${times}`);
  }
  const isWhole = without.length === 0 && (nodes ?? steps) === undefined;
  const missed = isWhole && totals.seeds >= seedsForCoverage ? totals.missed : [];
  for (const what of missed) print(`FAIL never seen: ${what}`);
  const failed = totals.failed.toSorted((a, b) => a - b);
  if (failed.length > 1) print(`failed seeds: ${failed.join(', ')}`);
  return failed.length + missed.length;
}

/** Returns the number of failures. */
export async function runBatch(batch: Batch, deps: BatchDeps): Promise<number> {
  const { profile, options, isTraced } = batch;
  const totals = new Totals();
  let begun = 0;
  let progressAtMs = deps.now() + progressPeriodMs;
  const isOver = (): boolean =>
    begun === batch.seeds || (batch.stopsAtFailure && totals.failed.length > 0);
  const work = async (simulator: Pick<Simulator, 'run'>): Promise<void> => {
    while (!isOver()) {
      const seed = batch.firstSeed + begun++;
      const answer = await simulator.run({ profile, seed, options, isTraced });
      totals.add(answer);
      if (batch.seeds === 1) deps.print(`trace hash ${answer.hash}`);
      if (answer.violation !== undefined) {
        const runOnly = (steps: readonly number[]): Promise<RunResult> =>
          simulator.run({ profile, seed, options: { ...options, steps } });
        const shorter = batch.shrinks ? await shrink(answer, runOnly) : undefined;
        deps.print(failureLines(batch, shorter ?? answer, shorter?.steps).join('\n'));
      }
      if (deps.now() < progressAtMs) continue;
      progressAtMs = deps.now() + progressPeriodMs;
      const done = `${totals.seeds} of ${batch.seeds} seeds, ${totals.failed.length} failed`;
      deps.print(`${profile}: ${done}, ${totals.speed}`);
    }
  };
  await Promise.all(deps.simulators.map(work));
  return summarize(batch, totals, deps);
}
