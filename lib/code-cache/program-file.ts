/**
 * The file of a bundled program: an index in the first line, then chunks of code. A run reads only
 * the chunks that it needs. It keeps the file open, so an upgrade cannot mix two versions.
 */
import { fstatSync, openSync, readSync } from 'node:fs';
import { type Source, stampOf } from './cached-script.ts';

/** The chunk that a program starts with. */
export const mainChunk = './main.js';

export interface Chunk {
  readonly name: string;
  /** The body of a function of `require`, `module` and `shoalMeta`, in ASCII. */
  readonly code: string;
  /** The chunks that it requires when it starts. */
  readonly imports: readonly string[];
}

/** `offset` counts from the end of the index. `line` is the chunk's first line in the file. */
type Entry = readonly [offset: number, length: number, line: number, lines: number, ...string[]];

/** The first line starts with `//` and its own length in this many digits. */
const digits = 8;
const prefixBytes = 2 + digits;

export function formatProgram(chunks: readonly Chunk[]): string {
  const index: Record<string, Entry> = {};
  let [body, line] = ['', 2];
  for (const { name, code, imports } of chunks) {
    const text = `${JSON.stringify(name)}: (function (require, module, shoalMeta) {"use strict";${code}\n}),\n`;
    const lines = text.split('\n').length - 1;
    index[name] = [body.length, text.length, line, lines, ...imports];
    body += text;
    line += lines;
  }
  const rest = `${JSON.stringify(index)}\n`;
  return `//${String(prefixBytes + rest.length).padStart(digits, '0')}${rest}${body}`;
}

export class ProgramFile {
  readonly #path: string;
  readonly #fd: number;
  readonly #stamp: string;
  readonly #indexBytes: number;
  /** The chunks that `take` has not returned yet. */
  readonly #left: Map<string, Entry>;

  constructor(path: string) {
    this.#path = path;
    this.#fd = openSync(path, 'r');
    this.#stamp = stampOf(fstatSync(this.#fd, { bigint: true }));
    this.#indexBytes = Number(this.#read(2, digits));
    const index = JSON.parse(this.#read(prefixBytes, this.#indexBytes - prefixBytes));
    this.#left = new Map(Object.entries(index));
  }

  /**
   * Returns a script with the chunk `name` and all that it imports, except those taken before. The
   * script's value has their functions by name. Each line has the number that it has in the file.
   */
  take(name: string): Source {
    const taken: Entry[] = [];
    const names = [name];
    for (const each of names) {
      const entry = this.#left.get(each);
      if (entry === undefined) continue;
      const [, , , , ...imports] = entry;
      this.#left.delete(each);
      taken.push(entry);
      names.push(...imports);
    }
    if (taken.length === 0) throw new Error(`${this.#path} has no chunk ${name}: install again`);
    taken.sort(([one], [other]) => one - other);
    let [text, next] = ['({', 1];
    for (const [offset, length, line, lines] of taken) {
      text += '\n'.repeat(line - next) + this.#read(this.#indexBytes + offset, length);
      next = line + lines;
    }
    const part = taken.map(([offset]) => offset).join();
    return { path: this.#path, part, text: `${text}})`, stamp: this.#stamp };
  }

  #read(position: number, length: number): string {
    const bytes = Buffer.allocUnsafe(length);
    if (readSync(this.#fd, bytes, 0, length, position) < length) {
      throw new Error(`${this.#path} is cut short: install again`);
    }
    return bytes.toString('latin1');
  }
}
