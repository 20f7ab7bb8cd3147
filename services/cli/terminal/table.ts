/** Tables as docker prints them: padded columns, upper-case heads, no borders. */
import { visible } from '#lib/text/visible';
import type { Output, Table } from './streams.ts';

const gap = 3;
/** Docker's minimum column width, including the gap. */
const columnWidthMin = 10;

type Rows = Table['rows'];

/** The width of a column and its gap, given the width of its widest cell. */
export function dockerWidth(widest: number): number {
  return Math.max(columnWidthMin, widest + gap);
}

/** Aligns the columns; lines have no trailing spaces. */
export function renderTable(heads: readonly string[], rows: Rows): string {
  const lines = [heads, ...rows].map((line) => line.map(visible));
  const widths = heads.map((_, column) => {
    const longest = Math.max(...lines.map((line) => (line[column] ?? '').length));
    return dockerWidth(longest);
  });
  return lines
    .map((line) => {
      const text = line.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('');
      return `${text.trimEnd()}\n`;
    })
    .join('');
}

/** On a terminal the table fits the width and has colours, unless `trunc` is false. */
export function printTable(
  output: Output,
  heads: readonly string[],
  rows: Rows,
  { trunc }: { readonly trunc?: boolean | undefined } = {},
): void {
  if (output.printFitted === undefined || trunc === false) output.print(renderTable(heads, rows));
  else output.printFitted({ heads, rows });
}
