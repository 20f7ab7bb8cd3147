/** The command line of `npm run bench`. */
import { parseArgs } from 'node:util';

export interface BenchOptions {
  /** Repetitions of each measurement; undefined for the default of the suite. */
  readonly rounds: number | undefined;
  /** A smoke test: measures everything once and briefly. */
  readonly quick: boolean;
  /** The texts of `--only`, see `isChosen`. */
  readonly chosen: readonly string[];
  /** The first of them. */
  readonly only: string;
  /** Does not measure the peer. */
  readonly alone: boolean;
}

export interface Parsed {
  readonly suite: string;
  readonly options: BenchOptions;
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
    const { quick, only: chosen, alone } = values;
    return { suite, options: { rounds, quick, chosen, only: chosen[0] ?? '', alone } };
  } catch (error) {
    if (isUsageError(error)) return undefined;
    throw error;
  }
}
