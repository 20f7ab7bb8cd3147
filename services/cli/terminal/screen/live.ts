/**
 * Keeps lines of progress at the bottom of a terminal, and redraws them while other output scrolls
 * above. It never hides the cursor or changes a mode, so a killed command leaves nothing to restore.
 */
import { createLogUpdate } from 'log-update';
import type { Clock, Timer } from '#lib/clock';
import { visible, visibleLines } from '#lib/text/visible';
import type { LiveLine } from '#services/workflows/deploy/context';
import { frameMs, lastFrame, liveFrame, type TimedLine } from './frame.ts';
import { type Paint, paragraph, widthOf } from './text.ts';

/** A standard stream. Only a terminal has a size. */
export interface Stream {
  readonly isTTY?: boolean;
  readonly rows: number;
  readonly columns: number;
  write(text: string | Uint8Array): unknown;
}

export class Live {
  readonly #stream: Stream;
  readonly #clock: Clock;
  readonly #paint: Paint;
  readonly #update: ReturnType<typeof createLogUpdate>;
  readonly #times = new Map<string, { readonly sinceMs: number; endMs: number | undefined }>();
  #lines: readonly LiveLine[] = [];
  /** The rows on the screen, and the width for which they were drawn. */
  #drawn: { readonly rows: readonly string[]; readonly columns: number } | undefined;
  #timer: Timer | undefined;

  constructor(stream: Stream, clock: Clock, paint: Paint) {
    this.#stream = stream;
    this.#clock = clock;
    this.#paint = paint;
    this.#update = createLogUpdate(stream as NodeJS.WriteStream, { showCursor: true });
  }

  /** Replaces the lines, from the next frame on. `keep` or `clear` must follow in the end. */
  show(lines: readonly LiveLine[]): void {
    const nowMs = this.#clock.monotonic();
    for (const { key, state } of lines) {
      const time = this.#times.get(key) ?? { sinceMs: nowMs, endMs: undefined };
      time.endMs = state === 'done' || state === 'failed' ? (time.endMs ?? nowMs) : undefined;
      this.#times.set(key, time);
    }
    this.#lines = lines;
    this.#timer ??= this.#clock.schedule(frameMs, () => this.#tick());
  }

  /** Removes the lines. Their times go on if they are shown again. */
  clear(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#lines = [];
    this.erase();
  }

  /** Prints the lines for the last time. Later output follows below them. */
  keep(): void {
    const rows = lastFrame(this.#timed(), this.#stream.columns, this.#paint);
    this.clear();
    this.#times.clear();
    this.#stream.write(rows.map((row) => `${row}\n`).join(''));
  }

  /** Prints a message with a red head. */
  alert(head: string, text: string): void {
    const line = `${this.#paint('bad', visible(head))} ${visible(text)}`;
    this.writeAbove(this.#stream, `${paragraph(line, this.#stream.columns)}\n`);
  }

  /** Prints a line of a program's output, and does not break it. */
  quote(head: string, line: string): void {
    this.writeAbove(
      this.#stream,
      `${this.#paint('accent', visible(head))} ${visibleLines(line)}\n`,
    );
  }

  /**
   * Writes to either standard stream. After a write to a pipe, the lines stay away until the next
   * frame, because its reader may print to this terminal, as `tee` does.
   */
  writeAbove(stream: Stream, text: string | Uint8Array): void {
    const wasDrawn = this.#drawn !== undefined;
    this.erase();
    stream.write(text);
    if (this.#timer === undefined) return;
    if (stream.isTTY !== true) {
      this.#timer.cancel();
      this.#timer = this.#clock.schedule(frameMs, () => this.#tick());
    } else if (wasDrawn) this.#draw();
  }

  #tick(): void {
    this.#draw();
    this.#timer = this.#clock.schedule(frameMs, () => this.#tick());
  }

  #timed(): TimedLine[] {
    const nowMs = this.#clock.monotonic();
    return this.#lines.map((line) => {
      const { sinceMs = nowMs, endMs = nowMs } = this.#times.get(line.key) ?? {};
      return { ...line, tookMs: endMs - sinceMs };
    });
  }

  #draw(): void {
    const { columns } = this.#stream;
    const rows = liveFrame(this.#timed(), this.#stream, this.#clock.monotonic(), this.#paint);
    // log-update replaces single rows correctly only while their number stays the same.
    if (columns !== this.#drawn?.columns || rows.length !== this.#drawn.rows.length) this.erase();
    if (rows.length === 0) return;
    this.#update(rows.join('\n'));
    this.#drawn = { rows, columns };
  }

  /** Takes the lines off the screen until the next frame. */
  erase(): void {
    if (this.#drawn === undefined) return;
    // A terminal that has become narrower has wrapped the rows, which log-update does not know.
    const added = this.#drawn.rows
      .map((row) => Math.ceil(widthOf(row) / this.#stream.columns) - 1)
      .reduce((sum, count) => sum + count);
    this.#update.clear();
    if (added > 0) this.#stream.write(`\u001b[${added}A\u001b[J`);
    this.#drawn = undefined;
  }
}
