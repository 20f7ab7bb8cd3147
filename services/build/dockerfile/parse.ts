/** Splits a Dockerfile into stages and instructions. buildah interprets the instructions. */
import type { Arg, ModifiableInstruction, Instruction as Parsed } from 'dockerfile-ast';
import { ShoalError } from '#lib/errors';

export interface Instruction {
  /** In upper case. */
  readonly keyword: string;
  readonly line: number;
  /** As written, with continuation lines and here-documents. */
  readonly source: string;
  /** On one line, for display. */
  readonly title: string;
  /** Such as `--from=build`. */
  readonly flags: readonly string[];
  /** The arguments after the flags. */
  readonly words: readonly string[];
  /** The variables that an ARG declares, with their defaults. */
  readonly declared: readonly (readonly [name: string, value: string | undefined])[];
}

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
}

/** The daemon parses the file on its only thread. Real ones have a few kilobytes. */
export const instructionsBytesMax = 256 * 1024;

export function lineError({ line }: Instruction, problem: string): ShoalError {
  return new ShoalError('invalid_argument', `dockerfile parse error on line ${line}: ${problem}`);
}

/**
 * The library takes `echo "a <<b"` for a here-document and the rest of the file for its content. So
 * this hides each `<<` that no line ends behind a zero byte, which text does not contain.
 */
function mask(text: string): string {
  const lines = text.split(/\r\n?|\n/);
  const ends = new Set(lines.map((line) => line.trim()));
  return lines
    .join('\n')
    .replaceAll(/<<(?=-?["']?([\w.-]*))/g, (all, name: string) =>
      name && ends.has(name) ? all : '\0',
    );
}

function unmask(text: string): string {
  return text.replaceAll('\0', '<<');
}

function instructionOf(parsed: Parsed): Instruction {
  const keyword = parsed.getKeyword();
  const flags = 'getFlags' in parsed ? (parsed as ModifiableInstruction).getFlags() : [];
  const properties = keyword === 'ARG' ? (parsed as Arg).getProperties() : [];
  return {
    keyword,
    line: parsed.getRange().start.line + 1,
    source: unmask(parsed.getTextContent()),
    title: [keyword, ...flags, unmask(parsed.getArgumentsContent() ?? '')].join(' ').trim(),
    flags: flags.map((flag) => flag.toString()),
    words: parsed.getArguments().map((word) => word.getValue()),
    declared: properties.map((each) => [each.getName(), each.getValue() ?? undefined]),
  };
}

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
  // Loaded with the first build, to save memory on nodes that never build.
  const { DockerfileParser, Keyword } = await import('dockerfile-ast');
  const parsed = DockerfileParser.parse(mask(text));
  const globals: Instruction[] = [];
  const stages: Stage[] = [];
  for (const instruction of parsed.getInstructions().map(instructionOf)) {
    const { keyword, title } = instruction;
    if (!Object.hasOwn(Keyword, keyword)) {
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
  return { escape: parsed.getEscapeCharacter(), globals, stages };
}

export function hasHereDocument({ keyword, words, source }: Instruction): boolean {
  const lastLine = source.trimEnd().split('\n').at(-1)?.trim();
  const delimiters = words.map((word) => /^\d*<<-?["']?([\w.-]+)/.exec(word)?.[1]);
  return ['RUN', 'COPY', 'ADD'].includes(keyword) && delimiters.includes(lastLine);
}
