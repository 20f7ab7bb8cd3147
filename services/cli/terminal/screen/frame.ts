/** Draws the lines of progress: a mark, a name, a text and the time taken. Pure. */

import { visible } from '#lib/text/visible';
import type { LiveLine } from '#services/workflows/deploy/context';
import { type Paint, padded, shortened, type Tone, widest, widthOf, wrapped } from './text.ts';

export interface TimedLine extends LiveLine {
  readonly tookMs: number;
}

export const frameMs = 100;
const spinner = '⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏';
const tones: Readonly<Record<LiveLine['state'], Tone | undefined>> = {
  working: undefined,
  troubled: 'doubtful',
  done: 'good',
  failed: 'bad',
};
/** With less room, the time is left out, and the names are not aligned. */
const textWidthMin = 24;
/** The time stays near the text in a wide terminal, unless the text needs the room. */
const timeColumnMin = 72;

function timeText(ms: number): string {
  if (ms < 60_000) return `${(Math.floor(ms / 100) / 10).toFixed(1)}s`;
  return `${Math.floor(ms / 60_000)}m${String(Math.floor(ms / 1000) % 60).padStart(2, '0')}s`;
}

function draw(
  lines: readonly TimedLine[],
  columns: number,
  paint: Paint,
  fit: (text: string, width: number) => string[],
  busyMark: string,
): string[] {
  // Some terminals wrap as soon as the last column is written.
  const width = columns - 1;
  const nameOf = ({ name }: LiveLine): string => (name === undefined ? '' : `${visible(name)}  `);
  const nameWidth = widest(lines.map(nameOf));
  const timeWidth = 2 + widest(lines.map(({ tookMs }) => timeText(tookMs)));
  const headWidth = 3 + nameWidth;
  const room = width - headWidth - timeWidth;
  const texts = lines.map(({ text }) => visible(text));
  const textWidth = Math.min(room, Math.max(timeColumnMin - headWidth, widest(texts)));
  return lines.flatMap((line, index) => {
    const tone = tones[line.state];
    const sign = { done: '✔', failed: '✘', working: busyMark, troubled: busyMark }[line.state];
    const mark = ` ${paint(tone ?? 'accent', sign)} `;
    const text = texts[index] ?? '';
    if (room < textWidthMin) return fit(nameOf(line) + text, width - 3).map((part) => mark + part);
    const [first = '', ...rest] = fit(text, textWidth).map((part) => paint(tone, part));
    const time = timeText(line.tookMs);
    const head = mark + padded(nameOf(line), nameWidth);
    return [
      head + padded(first, textWidth + timeWidth - widthOf(time)) + paint('faint', time),
      ...rest.map((part) => ' '.repeat(headWidth) + part),
    ];
  });
}

/** Has one row for each line. If the terminal is too short, lines that need a look come first. */
export function liveFrame(
  lines: readonly TimedLine[],
  { rows, columns }: { readonly rows: number; readonly columns: number },
  nowMs: number,
  paint: Paint,
): string[] {
  const mark = spinner.charAt(Math.floor(nowMs / frameMs) % spinner.length);
  const fit = (text: string, width: number): string[] => [shortened(text, width)];
  // The cursor takes a row, and a third of the terminal stays free for what scrolls above.
  const rowsMax = Math.max(1, Math.floor(((rows - 1) * 2) / 3));
  if (lines.length <= rowsMax) return draw(lines, columns, paint, fit, mark);
  const order = ['failed', 'troubled', 'working', 'done'];
  const ranked = lines.toSorted((a, b) => order.indexOf(a.state) - order.indexOf(b.state));
  const hidden = new Set(ranked.slice(rowsMax - 1));
  const done = [...hidden].filter(({ state }) => state === 'done').length;
  const more = shortened(`   and ${hidden.size} more, ${done} of them done`, columns - 1);
  const shown = lines.filter((line) => !hidden.has(line));
  return [...draw(shown, columns, paint, fit, mark), paint('faint', more)];
}

/** Has all lines with their whole text. It is printed once, so it may scroll. */
export function lastFrame(lines: readonly TimedLine[], columns: number, paint: Paint): string[] {
  return draw(lines, columns, paint, wrapped, '-');
}
