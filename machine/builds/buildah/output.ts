/** Translates what `buildah build` prints into the steps and errors of the user's Dockerfile. */
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { stepError } from '../dockerfile/errors.ts';
import type { OutputReader } from '../dockerfile/host.ts';
import type { CopyLine } from '../dockerfile/literal.ts';
import type { PlannedStep } from '../dockerfile/plan.ts';
import type { Progress } from '../dockerfile/progress.ts';
import type { BuildEvent } from '../types.ts';

/** A line of the file that buildah gets. */
export interface Line {
  readonly text: string;
  /** The instruction that it stands for. */
  readonly step: PlannedStep;
  /** Whether it only prepares its step, which is announced with a later line. */
  readonly isHidden?: boolean;
  /** What a RUN executes. */
  readonly args?: readonly string[];
  /** Why a RUN cannot start. It is not an error if the step is in the cache. */
  readonly problem?: string;
  /** Says in an error what the line was for. */
  readonly purpose?: string;
  /** The user's name for what a COPY reads. */
  readonly origin?: string;
  /** What a COPY of the user does, if its result must be reviewed. */
  readonly copy?: CopyLine & { readonly mayBeFile: boolean };
}

/** A longer line is passed on in parts. */
const lineLengthMax = 256 * 1024;
export const shortIdLength = 12;

/** These follow the output of a command, which may lack its last line feed. */
const stepStart = /(\[\d+\/\d+\] )?STEP \d+(\/\d+)?: $/;
const stepStartLengthMax = 40;
const commitLine = /(\[\d+\/\d+\] )?COMMIT\n$/;
const resultLine = /--> (Using cache )?([0-9a-f]{11,64})\n$/;
const stepFailure = /Error: (building at STEP ".*?"|parsing main Dockerfile: \S+): /s;
const startFailure = /^(error running container: |.*level=error msg="runc create failed)/;
/** What buildah says about its own storage, processes and arguments. */
const noise =
  /^(Getting image source signatures|Copying (blob|config) |Writing manifest to image|Storing signatures|\[Warning\] one or more build args were not consumed|time="[^"]+" level=\w+ msg="(did not get container|missing \\"\w+\\" build argument|adding seccomp))/;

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

/** Drops what buildah and runc say about their own functions and directories. */
function reasonOf(message: string, { origin }: Line): string {
  const missing = /^checking on sources under "[^"]*": copier: stat: (".*"): no such file/.exec(
    message,
  );
  if (missing !== null) return `${missing[1]}: not found${origin ? ` in ${origin}` : ''}`;
  const [, kind, name] = /error looking up (user|group) (".*")$/.exec(message) ?? [];
  if (name !== undefined) return `the image has no ${kind} ${name}`;
  return message
    .replace(/^Error: /, '')
    .replace(/^.*unable to start container process: (error during container init: )?/, '')
    .replaceAll(/\$\{_[0-9a-f]+\}|copier: (\w+: )?/g, '');
}

export class BuildOutput implements OutputReader {
  /** The beginning of the id of each finished line's result. */
  readonly results = new Map<Line, string>();
  readonly #lines: readonly Line[];
  readonly #progress: Pick<Progress, 'upTo'>;
  #started = 0;
  /** The beginning of the id of the current line's result; empty while the line runs. */
  #result = '';
  #imageId = '';
  #failure = '';
  /** What runc has said about a command that did not start. */
  #startFailure = '';
  #lastError = '';

  constructor(lines: readonly Line[], progress: Pick<Progress, 'upTo'>) {
    this.#lines = lines;
    this.#progress = progress;
  }

  /** The line that buildah has started last. */
  get current(): Line {
    return must(this.#lines[Math.max(0, this.#started - 1)], 'buildah gets at least one line');
  }

  stdout(lines: readonly string[]): readonly BuildEvent[] {
    const events: BuildEvent[] = [];
    let text = '';
    const flush = (): void => {
      if (text !== '') events.push({ kind: 'stdout', text });
      text = '';
    };
    for (const line of lines) {
      const [printed, meant] = this.#translate(line);
      text += printed;
      if (meant.length > 0) flush();
      events.push(...meant);
    }
    flush();
    return events;
  }

  stderr(lines: readonly string[]): readonly BuildEvent[] {
    let text = '';
    for (const line of lines.filter((each) => !noise.test(each))) {
      const failure = stepFailure.exec(line);
      if (failure !== null) {
        this.#failure = line.slice(failure.index + failure[0].length).trim();
        text += line.slice(0, failure.index);
      } else if (startFailure.test(line)) {
        const message = /msg="(.*)"/.exec(line)?.[1]?.replaceAll('\\"', '"');
        this.#startFailure ||= message ?? line.trim();
      } else if (this.#startFailure === '' || !line.startsWith(': exit status')) {
        this.#lastError = line.trim() || this.#lastError;
        text += line;
      }
    }
    return text === '' ? [] : [{ kind: 'stderr', text }];
  }

  cached(id: string): readonly BuildEvent[] {
    const result: BuildEvent = { kind: 'result', id, isCached: true };
    const shown = this.#lines.filter(({ isHidden }) => !isHidden);
    return shown.flatMap(({ step }) => [...this.#progress.upTo(step), result]);
  }

  /** Errors: failed_precondition, with the `line` and the `exitCode` of a command. */
  finish(code: number): string {
    if (code === 0 && this.#imageId !== '') return this.#imageId;
    const message = this.#startFailure || this.#failure || this.#lastError;
    const { current } = this;
    const { step, args, problem, purpose } = current;
    if (problem !== undefined) throw stepError(step, problem);
    const exitCode = /^while running runtime: exit status (\d+)$/.exec(message)?.[1];
    if (exitCode !== undefined && args !== undefined) {
      const command = printable(args.join(' ').trim().replace(/\n.*/s, ' …'));
      const text = `The command '${command}' returned a non-zero code: ${exitCode}`;
      const details = { exitCode, line: String(step.line) };
      throw new ShoalError('failed_precondition', text, { details });
    }
    const reason = reasonOf(message || `buildah exited with ${code}`, current);
    throw stepError(
      step,
      purpose === undefined ? reason : `${purpose}: ${reason.split(': ').at(-1)}`,
    );
  }

  /** Returns the part of the line that a command has printed, and the events of the rest. */
  #translate(line: string): readonly [string, readonly BuildEvent[]] {
    const next = this.#lines[this.#started];
    if (next !== undefined && line.endsWith(`: ${next.text}\n`)) {
      const before = line.slice(0, -next.text.length - 1);
      const start = stepStart.exec(before.slice(-stepStartLengthMax))?.[0];
      if (start !== undefined) {
        this.#started++;
        this.#result = '';
        return [
          before.slice(0, -start.length),
          next.isHidden ? [] : this.#progress.upTo(next.step),
        ];
      }
    }
    const isId = this.#result !== '' && line.startsWith(this.#result) && /^\w{64}\n$/.test(line);
    if (isId) this.#imageId = line.trim();
    if (isId || line.startsWith('[Warning] one or more build args were not')) return ['', []];
    const result = resultLine.exec(line);
    if (result !== null) {
      const [, cached, id = ''] = result;
      this.#result = id;
      this.results.set(this.current, id);
      const isHidden = this.#lines[this.#started - 1]?.isHidden;
      const event: BuildEvent = { kind: 'result', id, isCached: cached !== undefined };
      return [line.slice(0, result.index), isHidden ? [] : [event]];
    }
    return [line.slice(0, next === undefined ? commitLine.exec(line)?.index : undefined), []];
  }
}
