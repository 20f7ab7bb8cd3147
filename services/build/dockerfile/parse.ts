/** Splits a Dockerfile into stages and instructions. buildah interprets the instructions. */
import { Budget, type BudgetLimits } from '#lib/budget/budget';
import { ShoalError } from '#lib/errors';
import { nextTurn } from '#lib/pace/slices';
import { type Instruction, lineError, splitDockerfile } from './split.ts';

export { type Instruction, lineError };

export interface Stage {
  readonly from: Instruction;
  /** In lower case; empty if it has none. */
  readonly name: string;
  readonly instructions: Instruction[];
}

export interface Dockerfile {
  readonly escape: string;
  /** The ARG instructions before the first stage. */
  readonly globals: readonly Instruction[];
  readonly stages: readonly Stage[];
  /** All work on this file draws on it. */
  readonly budget: Budget;
}

/** The daemon parses the file on its only thread. Real ones have a few kilobytes. */
export const instructionsBytesMax = 256 * 1024;

/** Enough for about 2,000 instructions. An image can have only some hundred layers. */
export const dockerfileLimits: BudgetLimits = {
  subject: 'the instructions and arguments of one Dockerfile',
  stepsMax: 100_000,
  bytesMax: 4 * 1024 * 1024,
  advice: 'use fewer instructions, or shorter values',
};

const instructionsPerTurn = 200;

const keywords: ReadonlySet<string> = new Set(
  (
    'ADD ARG CMD COPY ENTRYPOINT ENV EXPOSE FROM HEALTHCHECK LABEL MAINTAINER ONBUILD RUN SHELL ' +
    'STOPSIGNAL USER VOLUME WORKDIR'
  ).split(' '),
);

function stageOf(from: Instruction): Stage {
  const [, as = '', name = ''] = from.words;
  if (from.words.length !== 1 && (from.words.length !== 3 || as.toUpperCase() !== 'AS')) {
    throw lineError(from, 'want FROM IMAGE or FROM IMAGE AS NAME');
  }
  if (name !== '' && !/^[a-z][\w.-]*$/i.test(name)) {
    throw lineError(from, `invalid name for build stage: "${name}": begin it with a letter`);
  }
  const unknown = from.flags.find((flag) => !flag.startsWith('--platform='));
  if (unknown !== undefined) throw lineError(from, `unknown flag: ${unknown}`);
  return { from, name: name.toLowerCase(), instructions: [] };
}

/** Errors: invalid_argument with the line. */
export async function parseDockerfile(text: string): Promise<Dockerfile> {
  if (Buffer.byteLength(text) > instructionsBytesMax) {
    const message = `the Dockerfile is larger than ${instructionsBytesMax} bytes`;
    throw new ShoalError('invalid_argument', message);
  }
  const budget = new Budget(dockerfileLimits);
  const parsed = splitDockerfile(text, budget);
  const globals: Instruction[] = [];
  const stages: Stage[] = [];
  let count = 0;
  for (const instruction of parsed.instructions) {
    if (++count % instructionsPerTurn === 0) await nextTurn();
    const { keyword, title } = instruction;
    if (!keywords.has(keyword)) {
      throw lineError(instruction, `unknown instruction: ${keyword}`);
    }
    if (title === keyword) throw lineError(instruction, `${keyword} requires an argument`);
    const stage = stages.at(-1);
    if (keyword === 'FROM') stages.push(stageOf(instruction));
    else if (stage !== undefined) stage.instructions.push(instruction);
    else if (keyword === 'ARG') globals.push(instruction);
    else throw lineError(instruction, `${keyword} needs a FROM before it`);
  }
  if (stages.length === 0) {
    throw new ShoalError('invalid_argument', 'the Dockerfile has no FROM instruction');
  }
  // Planning follows at once, and may take as long as parsing.
  await nextTurn();
  return { escape: parsed.escape, globals, stages, budget };
}

export function hasHereDocument({ keyword, words, source }: Instruction): boolean {
  const lastLine = source.trimEnd().split('\n').at(-1)?.trim();
  const delimiters = words.map((word) => /^\d*<<-?["']?([\w.-]+)/.exec(word)?.[1]);
  return ['RUN', 'COPY', 'ADD'].includes(keyword) && delimiters.includes(lastLine);
}
