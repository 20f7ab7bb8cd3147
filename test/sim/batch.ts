/** Runs a batch of seeds and reports failures, speed, and which situations occurred. */
import { shrink } from './cluster/shrink.ts';
import type { ProfileName } from './options.ts';
import type { RunResult } from './run.ts';
import type { Answer, Request, Simulator } from './simulator.ts';

/** A whole batch of at least this many seeds must see everything in `mustBeSeen`. */
export const seedsForCoverage = 100;
/** A batch gives up on a situation after so many more seeds with the focus on its feature. */
const focusedSeedsMax = 60;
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
  /** Whether every required situation must occur. */
  readonly covers: boolean;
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
  focusFor: Answer['focusFor'];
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
    this.focusFor ??= answer.focusFor;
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
  const { without = [], nodes, focus } = batch.options;
  const flags = [
    `--profile ${batch.profile} --seed ${failed.seed} --seeds 1`,
    ...without.map((kind) => `--without ${quoted(kind)}`),
    ...(batch.mutant === undefined ? [] : [`--mutant ${quoted(batch.mutant)}`]),
    ...(focus === undefined ? [] : [`--focus ${focus}`]),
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
  print(`${batch.profile}: ${totals.seeds} seeds, ${totals.speed}`);
  for (const [what, times] of [...totals.seen].sort(([a], [b]) => a.localeCompare(b))) {
    print(`  ${what}: ${times}`);
  }
  const missed = batch.covers ? totals.missed : [];
  for (const what of missed) print(`FAIL never seen: ${what}`);
  const failed = totals.failed.toSorted((a, b) => a - b);
  if (failed.length > 1) print(`failed seeds: ${failed.join(', ')}`);
  return failed.length + missed.length;
}

type Runner = Pick<Simulator, 'run'>;

/** Runs one seed, and prints its story if it fails. */
async function runSeed(batch: Batch, seed: number, simulator: Runner, deps: BatchDeps) {
  const { profile, options, isTraced } = batch;
  const answer = await simulator.run({ profile, seed, options, isTraced });
  if (batch.seeds === 1) deps.print(`trace hash ${answer.hash}`);
  if (answer.violation === undefined) return answer;
  const runOnly = (steps: readonly number[]): Promise<RunResult> =>
    simulator.run({ profile, seed, options: { ...options, steps } });
  const shorter = batch.shrinks ? await shrink(answer, runOnly) : undefined;
  deps.print(failureLines(batch, shorter ?? answer, shorter?.steps).join('\n'));
  return answer;
}

/** Runs more seeds for the situations that have not occurred, with the focus on their features. */
async function cover(batch: Batch, totals: Totals, simulator: Runner, deps: BatchDeps) {
  const isMissed = (focus: string): boolean =>
    totals.missed.some((what) => totals.focusFor?.get(what) === focus);
  for (const focus of new Set(totals.focusFor?.values())) {
    const focused = { ...batch, options: { ...batch.options, focus } };
    let count = 0;
    for (; count < focusedSeedsMax && isMissed(focus); count++) {
      if (batch.stopsAtFailure && totals.failed.length > 0) return;
      totals.add(await runSeed(focused, batch.firstSeed + batch.seeds + count, simulator, deps));
    }
    if (count > 0) deps.print(`${batch.profile}: ${count} more with the focus on ${focus}`);
  }
}

/** Returns the number of failures. */
export async function runBatch(batch: Batch, deps: BatchDeps): Promise<number> {
  const totals = new Totals();
  let begun = 0;
  let progressAtMs = deps.now() + progressPeriodMs;
  const isOver = (): boolean =>
    begun === batch.seeds || (batch.stopsAtFailure && totals.failed.length > 0);
  const work = async (simulator: Runner): Promise<void> => {
    while (!isOver()) {
      totals.add(await runSeed(batch, batch.firstSeed + begun++, simulator, deps));
      if (deps.now() < progressAtMs) continue;
      progressAtMs = deps.now() + progressPeriodMs;
      const done = `${totals.seeds} of ${batch.seeds} seeds, ${totals.failed.length} failed`;
      deps.print(`${batch.profile}: ${done}, ${totals.speed}`);
    }
  };
  await Promise.all(deps.simulators.map(work));
  const [first] = deps.simulators;
  if (batch.covers && first !== undefined) await cover(batch, totals, first, deps);
  return summarize(batch, totals, deps);
}
