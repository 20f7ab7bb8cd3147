/**
 * Runs batches of `ip` and `nft`. In a burst of batches for one namespace, the program is kept for
 * the next ones, because its start takes more time than the batch.
 */
import { stat } from 'node:fs/promises';
import type { Clock, Timer } from '#lib/clock';
import { KeyedMutex } from '#lib/keyed-mutex';
import { deferred } from '#lib/signal';
import type { CommandResult, RunCommand } from '../command-shell.ts';
import { type Dialect, dialectOf, linesToRepeat, requestText, resultOf } from './dialect.ts';
import type { LineProgram, StartLineProgram } from './line-program.ts';

/** A program is kept from the third batch on; a container's namespace gets two. */
const batchesBeforeKept = 2;
/** Batches with longer gaps are not a burst. On a busy machine, a container takes seconds to start. */
const gapMsMax = 5_000;
/** `nft -i` reads 200 characters per millisecond: larger batches are faster with a new program. */
const inputLengthMax = 4_096;
/** `ip` remembers all links that it has seen, so it is started again from time to time. */
const linesMax = 10_000;
const answerDeadlineMs = 20_000;
/** Some builds of `nft` take no commands from their input. */
const unusableMs = 600_000;

export interface KeptProgramsDeps {
  /** Runs a program for one call. */
  readonly run: RunCommand;
  readonly start: StartLineProgram;
  readonly clock: Clock;
}

interface Usage {
  readonly atMs: number;
  readonly batches: number;
}

interface Kept {
  readonly program: LineProgram;
  /** Identifies the namespace, whose name may since refer to another one. */
  readonly inode: number | undefined;
  readonly words: Set<string>;
  lines: number;
  text: string;
  isEnded: boolean;
  onChange: () => void;
  idle: Timer | undefined;
}

export class KeptPrograms {
  readonly #deps: KeptProgramsDeps;
  readonly #usage = new Map<string, Usage>();
  readonly #kept = new Map<string, Kept>();
  readonly #mutex = new KeyedMutex();
  /** By kind: until when such programs are not kept, because one did not answer. */
  readonly #unusableUntilMs = new Map<Dialect['kind'], number>();
  #marks = 0;

  constructor(deps: KeptProgramsDeps) {
    this.#deps = deps;
  }

  readonly run: RunCommand = (program, args, input) => {
    const dialect = input.length > inputLengthMax ? undefined : dialectOf(program, args);
    this.#leaveNamespaces(`${args.join(' ')}\n${input}`);
    if (dialect === undefined) return this.#deps.run(program, args, input);
    return this.#mutex.run(dialect.key, async () => {
      const kept = await this.#programFor(dialect, input);
      if (kept === undefined) return this.#deps.run(program, args, input);
      const result = await this.#ask(dialect, kept, input);
      const again = linesToRepeat(input, result);
      return again === undefined ? result : this.#deps.run(program, args, again);
    });
  };

  /** A program in a namespace would keep it alive after its removal. */
  #leaveNamespaces(text: string): void {
    for (const [, name] of text.matchAll(/\bnetns (?:add|attach|delete) (\S+)/g)) {
      for (const key of this.#kept.keys()) {
        if (key.includes(` ${name} `) || key.includes(`/${name} `)) this.#end(key);
      }
    }
  }

  async #programFor(dialect: Dialect, input: string): Promise<Kept | undefined> {
    const { key, namespace, command } = dialect;
    const isBurst = this.#countBatch(key);
    const inode = namespace === undefined ? undefined : await inodeOf(namespace);
    const kept = this.#kept.get(key);
    if (kept !== undefined && kept.inode === inode && isUsable(kept, input)) return kept;
    this.#end(key);
    // Without its namespace, the program's own error says what is wrong.
    if (!isBurst || (namespace !== undefined && inode === undefined)) return undefined;
    if (this.#deps.clock.monotonic() < (this.#unusableUntilMs.get(dialect.kind) ?? 0))
      return undefined;
    const program = this.#deps.start(command);
    return program === undefined
      ? undefined
      : this.#greet(dialect, this.#keep(key, program, inode));
  }

  /** Makes sure that the program answers, before it changes anything. */
  async #greet(dialect: Dialect, kept: Kept): Promise<Kept | undefined> {
    const { code } = await this.#ask(dialect, kept, '');
    if (code === 0) return kept;
    this.#unusableUntilMs.set(dialect.kind, this.#deps.clock.monotonic() + unusableMs);
    return undefined;
  }

  /** Returns whether the batch belongs to a burst. */
  #countBatch(key: string): boolean {
    const nowMs = this.#deps.clock.monotonic();
    for (const [other, { atMs }] of this.#usage) {
      if (nowMs - atMs > gapMsMax) this.#usage.delete(other);
    }
    const batches = (this.#usage.get(key)?.batches ?? 0) + 1;
    this.#usage.set(key, { atMs: nowMs, batches });
    return batches > batchesBeforeKept;
  }

  #keep(key: string, program: LineProgram, inode: number | undefined): Kept {
    const kept: Kept = {
      program,
      inode,
      words: new Set(),
      lines: 0,
      text: '',
      isEnded: false,
      onChange: () => undefined,
      idle: undefined,
    };
    program.onText((text) => {
      kept.text += text;
      kept.onChange();
    });
    program.onEnd(() => {
      kept.isEnded = true;
      kept.onChange();
    });
    this.#kept.set(key, kept);
    return kept;
  }

  async #ask(dialect: Dialect, kept: Kept, input: string): Promise<CommandResult> {
    const { clock } = this.#deps;
    const mark = `end-of-batch-${++this.#marks}`;
    const request = requestText(dialect, input, mark);
    const linesBefore = kept.lines;
    const answer = deferred<CommandResult>();
    const giveUp = (reason: string): void => {
      const stderr = `${kept.text}${dialect.kind} ${reason}\n`;
      answer.resolve({ code: 1, stdout: '', stderr });
    };
    kept.idle?.cancel();
    kept.text = '';
    kept.onChange = () => {
      const result = resultOf(dialect, kept.text, mark, linesBefore);
      if (result !== undefined) answer.resolve(result);
      else if (kept.isEnded) giveUp('has ended before it had read all commands');
    };
    const deadline = clock.schedule(answerDeadlineMs, () => giveUp('does not answer'));
    kept.program.write(request);
    noteLines(kept, request);
    const result = await answer.promise;
    deadline.cancel();
    // It may remember the wrong device for a name: the next batch gets a new program.
    if (result.code !== 0 || /^link delete /m.test(input)) this.#end(dialect.key);
    else kept.idle = clock.schedule(gapMsMax, () => this.#end(dialect.key));
    return result;
  }

  #end(key: string): void {
    const kept = this.#kept.get(key);
    this.#kept.delete(key);
    kept?.idle?.cancel();
    kept?.program.end();
  }
}

/** A name that the program has seen may belong to another device once a link is added. */
function isUsable({ isEnded, lines, words }: Kept, input: string): boolean {
  const added = [...input.matchAll(/^link add (\S+)/gm)].map(([, name = '']) => name);
  return !isEnded && lines < linesMax && !added.some((name) => words.has(name));
}

function noteLines(kept: Kept, request: string): void {
  kept.lines += request.split('\n').length - 1;
  for (const [, name = ''] of request.matchAll(/(?:dev|link add|link set) (\S+)/g)) {
    kept.words.add(name);
  }
}

async function inodeOf(path: string): Promise<number | undefined> {
  try {
    return (await stat(path)).ino;
  } catch {
    return undefined;
  }
}
