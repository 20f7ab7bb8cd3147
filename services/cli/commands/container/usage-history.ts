/** `shoal service stats --since`: past samples of tasks, from the archive in NATS. */
import type { SampleJson } from '#services/shared/api-types/node';
import { linesOf, path } from '#services/shared/client/api';
import { parseTimeFlag } from '#services/shared/parse/timestamp';
import type { Context } from '../../context.ts';
import type { FormatFlags } from '../../output/format-option.ts';
import { printTable } from '../../terminal/table.ts';
import { usageHeads, usageRow } from './usage-table.ts';

export interface HistoryFlags extends FormatFlags {
  readonly since?: string;
  readonly until?: string;
}

const heads = ['TIME', 'NAME', 'NODE', ...usageHeads];
/** A week of samples is printed as it comes, in tables of this length. */
const tableRowsMax = 1_000;

export async function printUsageHistory(
  context: Context,
  service: string,
  { since, until, format }: HistoryFlags,
): Promise<void> {
  const nowMs = context.nowMs();
  const query = {
    since: since && parseTimeFlag(since, nowMs),
    until: until && parseTimeFlag(until, nowMs),
  };
  const url = path`/shoal/v1/services/${service}/stats/history`;
  const lines = linesOf(await context.client().open('GET', url, { query }));
  if (format === 'json') {
    for await (const line of lines) context.print(`${line}\n`);
    return;
  }
  const rows: string[][] = [];
  for await (const line of lines) {
    if (rows.length === tableRowsMax) printTable(context, heads, rows.splice(0));
    const { Time, Task, Usage }: SampleJson = JSON.parse(line);
    const name = Task.Slot === 0 ? Task.Service : `${Task.Service}.${Task.Slot}`;
    rows.push([Time.replace(/\.\d+/, ''), name, Task.Node, ...usageRow(Usage)]);
  }
  printTable(context, heads, rows);
}
