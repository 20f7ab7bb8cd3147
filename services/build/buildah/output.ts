/** Translates what `buildah build` prints into the output of Docker's classic builder. */
import { ShoalError } from '#lib/errors';
import type { ShownStep } from '../dockerfile/render.ts';
import type { BuildEvent } from '../types.ts';

/** A longer line is passed on in parts. */
const lineLengthMax = 256 * 1024;
export const shortIdLength = 12;

const stepLine = /^(\[\d+\/\d+\] )?STEP \d+(\/\d+)?: /;
/** These follow the output of a command, which may lack its last line feed. */
const commitLine = /(\[\d+\/\d+\] )?COMMIT\n$/;
const resultLine = /--> (Using cache )?([0-9a-f]{11,64})\n$/;
const stepFailure = /Error: (building at STEP ".*?"|parsing main Dockerfile: \S+): /s;
const unusedLine = /^\[Warning\] one or more build args were not consumed: \[(.*)\]/;
/** What buildah says about its own storage and processes. */
const noise =
  /^(Getting image source signatures|Copying (blob|config) |Writing manifest to image|Storing signatures|time="[^"]+" level=\w+ msg="(did not get container|missing \\"\w+\\" build argument))/;

/** Yields the lines of each chunk, with their line feeds. A carriage return ends a line, too. */
export async function* linesOf(chunks: AsyncIterable<string>): AsyncGenerator<readonly string[]> {
  let rest = '';
  for await (const chunk of chunks) {
    const lines = (rest + chunk).split(/(?<=[\r\n])/);
    const last = lines.at(-1) ?? '';
    rest = /[\r\n]$/.test(last) || last.length > lineLengthMax ? '' : (lines.pop() ?? '');
    yield lines;
  }
  if (rest !== '') yield [rest];
}

function commandOf(title: string): string {
  const command = title.replace(/^(ONBUILD )?RUN\s+(--\S+\s+)*/i, '');
  return /^\[\s*"/.test(command) ? command : `/bin/sh -c ${command}`;
}

function unusedWarning(names: readonly string[]): readonly string[] {
  // buildah also names the arguments that it adds for --platform.
  const given = names.filter((name) => !/^TARGET(ARCH|OS|PLATFORM|VARIANT)$/.test(name)).join(' ');
  return given === '' ? [] : [`[Warning] One or more build-args [${given}] were not consumed\n`];
}

export class BuildOutput {
  readonly #steps: readonly ShownStep[];
  readonly #shownCount: number;
  #started = 0;
  #shown = 0;
  /** The beginning of the id of the current step's result; empty while the step runs. */
  #result = '';
  #imageId = '';
  #failure = '';
  #lastError = '';

  constructor(steps: readonly ShownStep[]) {
    this.#steps = steps;
    this.#shownCount = steps.filter(({ copiedSource }) => copiedSource === undefined).length;
  }

  /** Messages of the builder are events of their own, because clients search them. */
  stdout(lines: readonly string[]): readonly BuildEvent[] {
    const texts: string[] = [];
    let plain = '';
    for (const line of lines) {
      const translated = this.#translate(line);
      if (translated === undefined) {
        plain += line;
      } else {
        texts.push(plain, ...translated);
        plain = '';
      }
    }
    return [...texts, plain].flatMap((text) => (text === '' ? [] : { kind: 'stdout', text }));
  }

  stderr(lines: readonly string[]): readonly BuildEvent[] {
    let text = '';
    for (const line of lines.filter((each) => !noise.test(each))) {
      const failure = stepFailure.exec(line);
      if (failure === null) this.#lastError = line.trim() || this.#lastError;
      else this.#failure = line.slice(failure.index + failure[0].length).trim();
      text += line.slice(0, failure?.index);
    }
    return text === '' ? [] : [{ kind: 'stderr', text }];
  }

  /** Returns the id of the image. Errors: failed_precondition, with the `exitCode` of a command. */
  finish(code: number): string {
    if (code === 0 && this.#imageId !== '') return this.#imageId;
    const { title = 'build', copiedSource } = this.#steps[this.#started - 1] ?? {};
    if (copiedSource !== undefined) {
      // The rest of buildah's message is about its own processes.
      const reason = (this.#failure || this.#lastError).split(': ').at(-1);
      const message = `RUN failed: cannot mount ${copiedSource}: ${reason}`;
      throw new ShoalError('failed_precondition', message);
    }
    const exitCode = /^while running runtime: exit status (\d+)$/.exec(this.#failure)?.[1];
    if (exitCode !== undefined) {
      const message = `The command '${commandOf(title)}' returned a non-zero code: ${exitCode}`;
      throw new ShoalError('failed_precondition', message, { details: { exitCode } });
    }
    const reason = (this.#failure || this.#lastError || `buildah exited with ${code}`)
      .replace(/^Error: /, '')
      .replace(
        /^checking on sources under "[^"]*\/context": copier: stat: /,
        'file not found in build context or excluded by .dockerignore: ',
      );
    throw new ShoalError('failed_precondition', `${title.split(' ')[0]} failed: ${reason}`);
  }

  /** Undefined for the output of a command. */
  #translate(line: string): readonly string[] | undefined {
    const step = this.#steps[this.#started];
    if (step !== undefined && stepLine.test(line)) {
      this.#started++;
      this.#result = '';
      if (step.copiedSource !== undefined) return [];
      const base = step.imageId ? ` ---> ${step.imageId.slice(0, shortIdLength)}\n` : '';
      return [`Step ${++this.#shown}/${this.#shownCount} : ${step.title}`, '\n', base];
    }
    if (this.#result !== '' && line.startsWith(this.#result) && /^\w{64}\n$/.test(line)) {
      this.#imageId = line.trim();
      return [];
    }
    const unused = unusedLine.exec(line)?.[1];
    if (unused !== undefined) return unusedWarning(unused.split(' '));
    const result = resultLine.exec(line);
    if (result !== null) {
      const [, cached, id = ''] = result;
      this.#result = id;
      const { imageId, copiedSource } = this.#steps[this.#started - 1] ?? {};
      // The image of a stage without steps has been shown.
      if (imageId !== undefined || copiedSource !== undefined) return [];
      return [line.slice(0, result.index), ` ---> ${cached?.trim() ?? id}\n`];
    }
    const commit = step === undefined ? commitLine.exec(line) : null;
    return commit === null ? undefined : [line.slice(0, commit.index)];
  }
}
