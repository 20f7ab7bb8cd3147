/**
 * Counts the finished files of a run of unit tests. node:test sees a bundle as one file, so the
 * bundle has a marker test after the tests of each file, which writes a byte to the runner.
 */

/** The name of the marker tests, which the reporter does not count. */
export const markerName = 'end of a test file';
/** The pipe from a test process to the runner. */
export const progressDescriptor = 3;
/** Often enough to show that the run is alive, and seldom enough for a log. */
const lineIntervalMs = 5_000;

/**
 * The URL of a module that declares the marker. It contains the file's name, because a bundle has
 * each module only once. The write is asynchronous, which lets the reporter print the failures so
 * far: tests that only await promises never give it a turn.
 */
export function markerModule(file: string): string {
  const source = `// ${file}
    import { write } from 'node:fs';
    import { test } from 'node:test';
    test('${markerName}', (_, done) => write(${progressDescriptor}, '.', done));`;
  return `data:text/javascript,${encodeURIComponent(source)}`;
}

interface Deps {
  now(): number;
  print(line: string): void;
}

export class Progress {
  readonly #total: number;
  readonly #deps: Deps;
  readonly #beganMs: number;
  #printedMs: number;
  #done = 0;

  constructor(total: number, deps: Deps) {
    this.#total = total;
    this.#deps = deps;
    this.#beganMs = deps.now();
    this.#printedMs = this.#beganMs;
    deps.print(`running ${total} test ${total === 1 ? 'file' : 'files'}`);
  }

  add(files: number): void {
    this.#done += files;
    const nowMs = this.#deps.now();
    if (this.#done < this.#total && nowMs - this.#printedMs < lineIntervalMs) return;
    this.#printedMs = nowMs;
    const seconds = Math.round((nowMs - this.#beganMs) / 1000);
    this.#deps.print(`${this.#done} of ${this.#total} files done after ${seconds} s`);
  }
}
