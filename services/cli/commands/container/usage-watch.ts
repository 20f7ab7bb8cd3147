/** Prints the reports that a manager streams for `service stats` and `stack stats`. */
import { type CallOptions, linesOf } from '#services/shared/client/api';
import type { Context } from '../../context.ts';
import type { FormatFlags } from '../../output/format-option.ts';
import { printTable } from '../../terminal/table.ts';
import { clearScreen } from './usage-table.ts';

export interface WatchFlags extends FormatFlags {
  readonly stream: boolean;
}

interface UsageView<Report, Item> {
  readonly heads: readonly string[];
  /** Each item is a row of the table, or a line of JSON. */
  itemsOf(report: Report): readonly Item[];
  rowOf(item: Item): readonly string[];
}

/** The heads, the note on further rows, and the cursor. */
const frameLines = 3;

export async function watchUsage<Report extends { readonly Problems: readonly string[] }, Item>(
  context: Context,
  url: string,
  query: CallOptions['query'],
  { stream, format }: WatchFlags,
  { heads, itemsOf, rowOf }: UsageView<Report, Item>,
): Promise<void> {
  const options = { query: { ...query, stream: String(stream) } };
  for await (const line of linesOf(await context.client().open('GET', url, options))) {
    const report: Report = JSON.parse(line);
    const items = itemsOf(report);
    if (format === 'json') context.print(items.map((item) => `${JSON.stringify(item)}\n`).join(''));
    else {
      const screen = stream ? context.console().size() : undefined;
      // A longer table would scroll its first rows away. A terminal without a size reports 0.
      const room = screen?.rows ? screen.rows - frameLines - report.Problems.length : items.length;
      const shown = items.slice(0, Math.max(1, room));
      if (screen !== undefined) context.print(clearScreen);
      printTable(context, heads, shown.map(rowOf));
      const more = items.length - shown.length;
      if (more > 0) context.print(`and ${more} more: --no-stream shows all\n`);
    }
    for (const problem of report.Problems) context.note(`${problem}\n`);
  }
}
