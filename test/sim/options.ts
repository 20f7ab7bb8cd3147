/** Reads the command lines of the simulator and the mutants. A mistake ends the process. */
import { type ParseArgsConfig, parseArgs } from 'node:util';

export const profileNames = [
  'raft',
  'store',
  'consensus',
  'cluster',
  'combinations',
  'losses',
  'old-disks',
] as const;
export type ProfileName = (typeof profileNames)[number];

export class Arguments {
  readonly #usage: string;

  constructor(usage: string) {
    this.#usage = usage;
  }

  refuse(problem: string): never {
    process.stderr.write(`${problem}\n${this.#usage}`);
    process.exit(2);
  }

  parse<const T extends ParseArgsConfig['options']>(
    options: T,
  ): ReturnType<typeof parseArgs<{ options: T }>>['values'] {
    if (process.argv.includes('--help')) {
      process.stdout.write(this.#usage);
      process.exit(0);
    }
    try {
      return parseArgs({ options }).values;
    } catch (error) {
      return this.refuse(error instanceof Error ? error.message : String(error));
    }
  }

  number(name: string, text: string, least: number, most = 2 ** 32 - 1): number {
    if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
    return this.refuse(`--${name} takes ${least} to ${most}, not "${text}"`);
  }

  choice<T extends string>(name: string, text: string, choices: readonly T[]): T {
    const found = choices.find((choice) => choice === text);
    return found ?? this.refuse(`--${name} takes ${choices.join(', ')}, not "${text}"`);
  }
}
