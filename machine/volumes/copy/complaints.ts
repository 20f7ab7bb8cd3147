/** Judges what the programs of a pass have written to their standard error. */
import { ShoalError } from '#lib/errors';
import { brokenLink } from '#model/volumes/transfer';
import type { Pass } from './types.ts';

/** The first lines tell the reason; a broken disk causes one for each file. */
const linesMax = 3;
/** Longer lines lose their middle: the reason stands after the path. */
const lineLengthMax = 300;
/** rsync's exit codes for a run that left out files, because of errors or because they vanished. */
const partialCodes: readonly number[] = [23, 24];
/** Its codes for errors of the socket and of the stream, and for a timeout. */
const lostPeerCodes: readonly number[] = [10, 12, 30];

/** When names of a hard link vanish, rsync may ask for the next one after it has copied all else. */
const lateRequest = /^Invalid packet at end of run /;
const fullDisk = /: (No space left on device|Disk quota exceeded)( \(\d+\))?$/;
/** Summaries, and what rsync says when its peer has gone. */
const consequence =
  /^(rsync (error|warning): |cat: |\[\w+\] io timeout|rsync: connection unexpectedly closed)|: (Broken pipe|Connection reset by peer) \(\d+\)$/;
/**
 * Files that change during a pass cause errors of many kinds, which the last pass repairs. These
 * errors would remain, so they end the copy before any task is stopped for it.
 */
const lasting =
  /: (Input\/output error|Read-only file system|File too large|File name too long|Structure needs cleaning)|(set_acl|xal_set): .*: Operation not supported|overflows max-path/;

export class Complaints {
  readonly #pass: Pass;
  readonly #lines: string[] = [];
  readonly #lasting: string[] = [];
  #rest = '';
  #isDiskFull = false;
  #hasAskedLate = false;

  constructor(pass: Pass) {
    this.#pass = pass;
  }

  add(text: string): void {
    const lines = (this.#rest + text).split('\n');
    this.#rest = shorten(lines.pop() ?? '');
    for (const line of lines) this.#addLine(line);
  }

  /**
   * Throws unless the program has done its job. A program with a peer that fails without a reason of
   * its own has lost that peer.
   */
  check(code: number, hasPeer: boolean): void {
    this.add('\n');
    const { name, isLast } = this.#pass;
    const isPartial = partialCodes.includes(code) || this.#hasAskedLate;
    const isTolerated = !isLast && isPartial && this.#lasting.length === 0;
    if (code === 0 || (isTolerated && !this.#isDiskFull)) return;
    if (this.#isDiskFull) {
      const message = `the disk has no room for the copy of volume ${name}: free some space`;
      throw new ShoalError('resource_exhausted', message);
    }
    const exit = `the copy of volume ${name} ended with exit code ${code}`;
    // Before the last pass, a lost peer is a likelier cause than the files that have changed.
    const passing = hasPeer && !isLast && lostPeerCodes.includes(code) ? [] : this.#lines;
    const reasons = (this.#lasting.length > 0 ? this.#lasting : passing).join('; ');
    if (reasons === '') throw hasPeer ? brokenLink(exit) : new ShoalError('unavailable', exit);
    throw new ShoalError('unavailable', `volume ${name} cannot be copied: ${reasons}`);
  }

  #addLine(line: string): void {
    if (line.trim() === '' || consequence.test(line)) return;
    this.#hasAskedLate ||= lateRequest.test(line);
    this.#isDiskFull ||= fullDisk.test(line);
    const lines = lasting.test(line) ? this.#lasting : this.#lines;
    if (lines.length === linesMax) return;
    const plain = line.replace(/^rsync: (\[\w+\] )?/, '').replaceAll(/"\/(from|to)\//g, '"');
    lines.push(shorten(plain));
  }
}

function shorten(line: string): string {
  const half = lineLengthMax / 2;
  return line.length <= lineLengthMax ? line : `${line.slice(0, half)}…${line.slice(-half)}`;
}
