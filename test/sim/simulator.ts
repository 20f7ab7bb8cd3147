/**
 * Runs seeds in a child process, so that a run that crashes or never ends is reported with its seed.
 * The process runs a bundle, which starts sooner and runs faster than a thousand modules.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { systemClock } from '#lib/clock';
import { bundleProgram, type Edit } from '../support/bundle-tests.ts';
import { SourcePositions } from '../support/source-positions.ts';
import type { ProfileName } from './options.ts';
import type { SimulationProfile } from './profiles.ts';
import type { RunOptions, RunResult } from './run.ts';

const root = join(import.meta.dirname, '../..');
/** Hundreds of times what a seed takes on an idle machine. */
const seedMsMax = 600_000;
/** With V8's defaults, the collector and the optimizing compiler take over a third of the time. */
const flags = [
  '--single-threaded-gc',
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--initial-old-space-size=300',
  '--no-flush-bytecode',
  '--max-inlined-bytecode-size-cumulative=200',
];

export interface Request {
  readonly profile: ProfileName;
  readonly seed: number;
  readonly options: Pick<RunOptions, 'without' | 'nodes' | 'steps' | 'needs' | 'focus'>;
  /** Prints the run as it goes. */
  readonly isTraced?: boolean;
}

export interface Answer extends RunResult {
  readonly processorMs: number;
  readonly mustBeSeen: readonly string[];
  readonly focusFor?: SimulationProfile['focusFor'];
}

let folder: string | undefined;
let bundles = 0;

/** Returns the path of the bundle. It is removed when this process ends. */
export async function bundleSimulator(edits: readonly Edit[] = []): Promise<string> {
  if (folder === undefined) {
    const cache = join(root, 'node_modules/.cache');
    mkdirSync(cache, { recursive: true });
    const made = mkdtempSync(join(cache, 'sim-'));
    process.on('exit', () => rmSync(made, { recursive: true }));
    folder = made;
  }
  const bundle = join(folder, `worker-${++bundles}.js`);
  await bundleProgram(root, join(import.meta.dirname, 'worker.ts'), bundle, edits);
  return bundle;
}

/** How long the process has waited for a processor. Zero where the kernel does not tell. */
function queuedMs({ pid }: ChildProcess): number {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, 'latin1').split(' ')[1]) / 1e6;
  } catch {
    return 0;
  }
}

/**
 * Calls `onLate` after `limitMs`, unless the returned function is called first. Waiting for a
 * processor does not count, because the simulator runs at a low priority beside other tests.
 */
function limitTime(child: ChildProcess, limitMs: number, onLate: () => void): () => void {
  const before = queuedMs(child);
  const timer = systemClock.schedule(limitMs, () => {
    const lostMs = queuedMs(child) - before;
    if (lostMs < 1_000) onLate();
    else cancel = limitTime(child, lostMs, onLate);
  });
  let cancel = (): void => timer.cancel();
  return () => cancel();
}

function lost(seed: number, violation: string): Answer {
  const nothing = { simulatedMs: 0, eventCount: 0, processorMs: 0, hash: '', seen: new Map() };
  return { ...nothing, seed, violation, trace: [], mustBeSeen: [] };
}

export class Simulator {
  readonly #bundle: string;
  readonly #positions: SourcePositions;
  #child: ChildProcess | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(bundle: string) {
    this.#bundle = bundle;
    this.#positions = new SourcePositions(bundle);
  }

  /** Runs the seed after those that were requested before. */
  async run(request: Request): Promise<Answer> {
    const running = this.#last.then(() => this.#ask(request));
    this.#last = running;
    const answer = await running;
    if (answer.violation === undefined) return answer;
    const translate = (text: string): string => this.#positions.translate(text);
    return {
      ...answer,
      violation: translate(answer.violation),
      trace: answer.trace.map(translate),
    };
  }

  /** Ends the process, and with it a seed that runs. */
  stop(): void {
    this.#child?.kill();
  }

  #ask(request: Request): Promise<Answer> {
    const child = this.#child ?? fork(this.#bundle, { execArgv: flags, serialization: 'advanced' });
    this.#child = child;
    return new Promise((resolve) => {
      let problem: string | undefined;
      const cancelLimit = limitTime(child, seedMsMax, () => {
        problem = `every run ends: this one was still busy after ${seedMsMax / 1_000} s`;
        child.kill('SIGKILL');
      });
      const finish = (answer: Answer): void => {
        cancelLimit();
        child.off('message', finish).off('exit', onExit);
        resolve(answer);
      };
      const onExit = (code: number | null, signal: string | null): void => {
        this.#child = undefined;
        finish(
          lost(request.seed, problem ?? `the simulator never crashes: exit ${signal ?? code}`),
        );
      };
      child.on('message', finish).on('exit', onExit);
      // If the process has died, `exit` reports it.
      child.send(request, () => undefined);
    });
  }
}
