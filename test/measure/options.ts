/** The command line of `npm run bench`. */
import { parseArgs } from 'node:util';

/** A tree of this repository with its `dist`. */
export interface Build {
  /** The name in reports. */
  readonly title: string;
  readonly root: string;
}

export interface BenchOptions {
  /** Repetitions of each measurement. */
  readonly rounds: number;
  /** A smoke test: measures everything once and briefly. */
  readonly quick: boolean;
  /** The texts of `--only`, see `isChosen`. */
  readonly chosen: readonly string[];
  /** Does not measure the peers. */
  readonly alone: boolean;
  /** The build that `--against` names. */
  readonly old?: Build;
}

export interface Parsed {
  readonly suite: string;
  /** Undefined for the default of the suite. */
  readonly rounds: number | undefined;
  /** The commit to compare with. */
  readonly against: string | undefined;
  readonly options: Omit<BenchOptions, 'rounds' | 'old'>;
}

/** Whether to run the measurement: its name contains a text of `--only`, or there is none. */
export function isChosen(chosen: readonly string[], name: string): boolean {
  return chosen.length === 0 || chosen.some((text) => name.includes(text));
}

function parse(args: readonly string[]) {
  return parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      rounds: { type: 'string' },
      against: { type: 'string' },
      quick: { type: 'boolean', default: false },
      only: { type: 'string', multiple: true, default: [] },
      alone: { type: 'boolean', default: false },
      // test/bench/start.sh acts on it.
      'path-node': { type: 'boolean' },
    },
  });
}

/** True if `parseArgs` rejected the command line; other errors are bugs. */
function isUsageError(error: unknown): boolean {
  return error instanceof TypeError && 'code' in error && `${error.code}`.startsWith('ERR_PARSE_');
}

/** Returns undefined for an invalid command line. */
export function parseOptions(args: readonly string[]): Parsed | undefined {
  try {
    const { values, positionals } = parse(args);
    const [suite, ...rest] = positionals;
    const rounds = values.rounds === undefined ? undefined : Number(values.rounds);
    if (suite === undefined || rest.length > 0) return undefined;
    if (rounds !== undefined && !(Number.isInteger(rounds) && rounds > 0)) return undefined;
    const { against, quick, only: chosen, alone } = values;
    return { suite, rounds, against, options: { quick, chosen, alone } };
  } catch (error) {
    if (isUsageError(error)) return undefined;
    throw error;
  }
}
