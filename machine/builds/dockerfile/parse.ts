/** Groups the instructions of a Dockerfile into stages, and checks their keywords and flags. */
import { Budget, type BudgetLimits } from '#lib/budget';
import { ShoalError } from '#lib/errors';
import { nextTurn } from '#lib/slices';
import { atLine, lineError, realBuildKit, refusal } from './errors.ts';
import { checkFlags } from './flags.ts';
import { type Directive, type Instruction, Splitter, withDocuments } from './split.ts';

export interface Stage {
  readonly from: Instruction;
  /** The image or stage after FROM, with its variables. */
  readonly base: string;
  /** In lower case; empty if it has none. */
  readonly name: string;
  readonly instructions: Instruction[];
}

export interface Warning {
  readonly text: string;
  readonly line: number;
}

export interface Dockerfile {
  readonly escaper: string;
  readonly warnings: readonly Warning[];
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

export const instructionsPerTurn = 200;

const keywords: ReadonlySet<string> = new Set(
  (
    'ADD ARG CMD COPY ENTRYPOINT ENV EXPOSE FROM HEALTHCHECK LABEL MAINTAINER ONBUILD RUN SHELL ' +
    'STOPSIGNAL USER VOLUME WORKDIR'
  ).split(' '),
);

/** Docker's own frontends, also through a mirror, with any tag or digest. */
export const ownSyntax = /^([^/\s]+[.:][^/\s]+\/(\S+\/)?)?docker\/dockerfile(-upstream)?([:@]|$)/;

function checkSyntax(directive: Directive | undefined): void {
  if (directive === undefined) return;
  const [frontend = ''] = directive.value.slice(0, 500).split(' ', 1);
  if (ownSyntax.test(frontend)) return;
  const problem = `Shoal reads only the syntax docker/dockerfile, not ${frontend}`;
  throw lineError(directive, `${problem}: ${realBuildKit}`);
}

function stageOf(from: Instruction): Stage {
  const words = from.rest.split(/\s+/, 4);
  const [base = '', as = '', name = ''] = words;
  if (words.length !== 1 && (words.length !== 3 || as.toUpperCase() !== 'AS')) {
    throw lineError(from, 'want FROM IMAGE or FROM IMAGE AS NAME');
  }
  if (name !== '' && !/^[a-z][\w.-]*$/i.test(name)) {
    throw lineError(from, `invalid name for build stage: "${name}": begin it with a letter`);
  }
  return { from, base, name: name.toLowerCase(), instructions: [] };
}

function check(instruction: Instruction, budget: Budget): void {
  const { keyword, rest, documents } = instruction;
  if (!keywords.has(keyword)) throw refusal(`unknown instruction: ${keyword}`);
  if (rest === '' && keyword !== 'CMD' && keyword !== 'ENTRYPOINT') {
    throw refusal(`${keyword} requires an argument`);
  }
  checkFlags(instruction);
  if (keyword === 'ONBUILD') splitTrigger(withDocuments(rest, documents), budget);
}

function splitTrigger(text: string, budget: Budget): Instruction {
  try {
    const [instruction, second] = new Splitter(text, budget).instructions();
    if (instruction === undefined || second !== undefined) {
      throw refusal('ONBUILD takes one instruction');
    }
    if (['ONBUILD', 'FROM', 'MAINTAINER'].includes(instruction.keyword)) {
      throw refusal(`${instruction.keyword} is not allowed after ONBUILD`);
    }
    return instruction;
  } catch (error) {
    // The lines of a trigger are not those of the file.
    if (!(error instanceof ShoalError)) throw error;
    throw refusal(error.message.replace(/^dockerfile parse error on line \d+: /, ''));
  }
}

/** Parses an ONBUILD instruction of a base. It counts as a part of the line of `from`. */
export function parseTrigger(text: string, from: Instruction, budget: Budget): Instruction {
  return atLine(from, () => {
    budget.chargeBytes(text.length);
    const instruction = splitTrigger(text, budget);
    check(instruction, budget);
    return { ...instruction, line: from.line, title: `ONBUILD ${instruction.title}` };
  });
}

function warningsOf(checks: Directive | undefined, stages: readonly Stage[]): readonly Warning[] {
  const warnings: Warning[] = [];
  if (checks !== undefined && /\berror\s*=\s*(1|t|true)\b/i.test(checks.value)) {
    const text = 'Shoal runs no build checks, so "# check=error=true" has no effect';
    warnings.push({ text, line: checks.line });
  }
  // BuildKit keeps them, too. They break most scripts.
  const withReturns = stages
    .flatMap(({ instructions }) => instructions)
    .find(({ documents }) => documents.some(({ content }) => content.includes('\r\n')));
  if (withReturns !== undefined) {
    const text = 'here-documents keep their CRLF line ends: for scripts, save the file with LF';
    warnings.push({ text, line: withReturns.line });
  }
  return warnings;
}

/** Errors: invalid_argument with the line. */
export async function parseDockerfile(text: string): Promise<Dockerfile> {
  if (Buffer.byteLength(text) > instructionsBytesMax) {
    throw refusal(`the Dockerfile is larger than ${instructionsBytesMax} bytes`);
  }
  const budget = new Budget(dockerfileLimits);
  const splitter = new Splitter(text, budget);
  checkSyntax(splitter.directives.get('syntax'));
  const globals: Instruction[] = [];
  const stages: Stage[] = [];
  let count = 0;
  for (const instruction of splitter.instructions()) {
    if (++count % instructionsPerTurn === 0) await nextTurn();
    atLine(instruction, () => check(instruction, budget));
    const { keyword } = instruction;
    const stage = stages.at(-1);
    if (keyword === 'FROM') stages.push(stageOf(instruction));
    else if (stage !== undefined) stage.instructions.push(instruction);
    else if (keyword === 'ARG') globals.push(instruction);
    else throw lineError(instruction, `${keyword} needs a FROM before it`);
  }
  if (stages.length === 0) throw refusal('the Dockerfile has no FROM instruction');
  // Planning follows at once, and may take as long as parsing.
  await nextTurn();
  const warnings = warningsOf(splitter.directives.get('check'), stages);
  return { escaper: splitter.escaper, warnings, globals, stages, budget };
}
