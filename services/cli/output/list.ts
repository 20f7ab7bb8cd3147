/**
 * Renders a list as a table, as ids, as JSON lines or with a template for each row. With `table` in
 * front, a template prints column heads, too.
 */

import { TemplateError } from '#lib/template/error';
import { formatFunctions, headFunctions } from '#lib/template/functions';
import { parseTemplate } from '#lib/template/parse';
import { renderTemplate } from '#lib/template/template';
import type { Output, Table } from '../terminal/streams.ts';
import { renderTable } from '../terminal/table.ts';

/** One column: its head, its name in templates, and the value for an item. */
export interface Column<T> {
  /** By default the name in capitals: `LAST BACKUP` for `LastBackup`. */
  readonly head?: string;
  readonly name: string;
  readonly cell: (item: T) => string | boolean;
  /** The text in tables, if it differs from the value. */
  readonly shown?: (item: T) => string;
  /** The text in a table that fits a terminal, if it differs from that in other tables. */
  readonly fitted?: (item: T) => string;
  /** The column in a terminal that is too narrow. `false` leaves it out. */
  readonly brief?: false | { readonly head: string; readonly cell: (item: T) => string };
  /** Only for templates and JSON. */
  readonly hidden?: boolean;
}

export interface ListOptions {
  readonly quiet?: boolean | undefined;
  readonly format?: string | undefined;
  readonly trunc?: boolean | undefined;
}

export interface FilterFlags extends ListOptions {
  readonly filter: readonly string[];
}

export function headOf<T>({ head, name }: Column<T>): string {
  return head ?? name.replace(/(?<=[a-z])(?=[A-Z])/g, ' ').toUpperCase();
}

function fieldsOf<T>(columns: readonly Column<T>[], item: T): Record<string, string | boolean> {
  const sorted = [...columns].sort((a, b) => (a.name < b.name ? -1 : 1));
  return Object.fromEntries(sorted.map(({ name, cell }) => [name, cell(item)]));
}

/** Whether the output has column heads; only then rows are marked, for example with `\_`. */
export function isTable({ format = 'table' }: ListOptions): boolean {
  return format === 'table' || /^table\s/.test(format);
}

export function renderList<T>(
  items: readonly T[],
  columns: readonly Column<T>[],
  idOf: (item: T) => string,
  { quiet, format = 'table' }: ListOptions,
): string {
  if (quiet === true && format === 'table') return items.map((item) => `${idOf(item)}\n`).join('');
  if (format === 'json') {
    return items.map((item) => `${JSON.stringify(fieldsOf(columns, item))}\n`).join('');
  }
  if (format === 'table') {
    const seen = columns.filter(({ hidden }) => hidden !== true);
    const rows = items.map((item) => seen.map(({ cell, shown }) => String((shown ?? cell)(item))));
    return renderTable(seen.map(headOf), rows);
  }
  return renderRows(items, columns, format.replaceAll('\\t', '\t').replaceAll('\\n', '\n'));
}

function fittedTable<T>(items: readonly T[], columns: readonly Column<T>[]): Table {
  const seen = columns
    .filter(({ hidden }) => hidden !== true)
    .map((column) => ({ ...column, cell: column.fitted ?? column.shown ?? column.cell }));
  const tableOf = (chosen: readonly Column<T>[]): Table => ({
    heads: chosen.map(headOf),
    rows: items.map((item) => chosen.map(({ cell }) => String(cell(item)))),
  });
  const brief = seen.flatMap((one) => (one.brief === false ? [] : { ...one, ...one.brief }));
  return { ...tableOf(seen), brief: tableOf(brief) };
}

/** On a terminal, the default table fits the width and has colours. */
export function printList<T>(
  output: Output,
  items: readonly T[],
  columns: readonly Column<T>[],
  idOf: (item: T) => string,
  options: ListOptions,
): void {
  const { quiet = false, format = 'table', trunc = true } = options;
  if (output.printFitted === undefined || quiet || format !== 'table' || !trunc) {
    output.print(renderList(items, columns, idOf, options));
  } else output.printFitted(fittedTable(items, columns));
}

function refuseUnknown(known: readonly string[]) {
  return ([first = '']: readonly string[], isRoot: boolean): undefined => {
    if (!isRoot || known.includes(first)) return undefined;
    throw new TemplateError(`there is no field ${first}, only ${[...known].sort().join(', ')}`);
  };
}

function renderRows<T>(items: readonly T[], columns: readonly Column<T>[], format: string): string {
  const tabular = /^table\s+/.exec(format);
  const text = tabular === null ? format : format.slice(tabular[0].length);
  const template = parseTemplate(text, formatFunctions);
  const missingField = refuseUnknown(columns.map(({ name }) => name));
  const lines = items.map((item) =>
    renderTemplate(template, fieldsOf(columns, item), { missingField }),
  );
  if (tabular === null) return lines.map((line) => `${line}\n`).join('');
  const heads = Object.fromEntries(columns.map((column) => [column.name, headOf(column)]));
  const head = renderTemplate(template, heads, { missingField, functions: headFunctions });
  const split = (line: string): string[] => line.split('\t');
  return renderTable(split(head), lines.map(split));
}
