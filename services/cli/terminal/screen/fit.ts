/**
 * Fits a table to the width of a terminal. Pure. It takes only as many of these steps as it needs:
 *
 * 1. Narrow the gaps, and leave out empty columns.
 * 2. Wrap notes, in the last column if that has room and otherwise below their rows.
 * 3. Use the brief form of the table.
 * 4. Shorten references, and move other columns below their rows, from the right.
 */
import { visible } from '#lib/text/visible';
import type { Table } from '../streams.ts';
import { dockerWidth } from '../table.ts';
import { briefOf, type Role, roleOf, toneOf } from './columns.ts';
import { type Paint, padded, shortened, widest, widthOf, wrapped } from './text.ts';

const gap = 2;
const indent = '    ';
/** A narrower column of wrapped text is harder to read than a line below the row. */
const noteWidthMin = 40;
/** Leaves room for the start of a name, and for a tag or the start of a digest. */
const referenceWidthMin = 16;

interface Column {
  readonly head: string;
  readonly role: Role;
  readonly cells: readonly string[];
  /** Without the gap. */
  readonly width: number;
}

interface Layout {
  readonly inRow: readonly Column[];
  readonly below: readonly Column[];
}

function columnsOf(
  { heads, rows }: Table,
  change = (_head: string, text: string) => text,
): Column[] {
  return heads.map(visible).map((head, index) => {
    const cells = rows.map((row) => change(head, visible(row[index] ?? '')));
    return { head, role: roleOf(head), cells, width: widest([head, ...cells]) };
  });
}

function widthOfRow(columns: readonly Column[]): number {
  return columns.reduce((sum, { width }) => sum + width + gap, -gap);
}

function withoutEmpty(columns: readonly Column[]): Column[] {
  return columns.filter(({ cells }) => cells.length === 0 || cells.some((cell) => cell !== ''));
}

/** Steps 1 and 2. The result may still be too wide. */
function withWrappedNotes(all: readonly Column[], width: number): Layout {
  const columns = withoutEmpty(all);
  const excess = widthOfRow(columns) - width;
  if (excess <= 0) return { inRow: columns, below: [] };
  const last = columns.at(-1);
  if (last?.role === 'note' && last.width - excess >= noteWidthMin) {
    return { inRow: [...columns.slice(0, -1), { ...last, width: last.width - excess }], below: [] };
  }
  const below = columns.filter(({ role }) => role === 'note');
  return { inRow: columns.filter((column) => !below.includes(column)), below };
}

function withShortReferences(columns: readonly Column[], width: number): Column[] {
  const excess = Math.max(0, widthOfRow(columns) - width);
  return columns.map((column) => {
    if (column.role !== 'reference' || column.width <= referenceWidthMin) return column;
    return { ...column, width: Math.max(referenceWidthMin, column.width - excess) };
  });
}

/** Step 4. In a very narrow terminal states move, too, and then all names but the first. */
function squeezed({ inRow, below }: Layout, width: number): Layout {
  const short = withShortReferences(inRow, width);
  if (widthOfRow(short) <= width) return { inRow: short, below };
  if (inRow.length === 1) return { inRow: inRow.map((column) => ({ ...column, width })), below };
  const last = (...roles: Role[]): Column | undefined =>
    inRow.slice(1).findLast(({ role }) => roles.includes(role));
  const moved =
    last('other', 'reference') ??
    inRow.find(({ role }) => role === 'other') ??
    last('state') ??
    last('name');
  const stay = inRow.filter((column) => column !== moved);
  return squeezed({ inRow: stay, below: moved ? [moved, ...below] : below }, width);
}

function layoutOf(table: Table, width: number): Layout {
  const columns = columnsOf(table);
  const spacious = columns.map((column, index) =>
    index === columns.length - 1 ? column : { ...column, width: dockerWidth(column.width) - gap },
  );
  if (widthOfRow(spacious) <= width) return { inRow: spacious, below: [] };
  const full = withWrappedNotes(columns, width);
  if (widthOfRow(full.inRow) <= width) return full;
  return squeezed(withWrappedNotes(columnsOf(table.brief ?? table, briefOf), width), width);
}

/** Joins the lines of each column's cell. */
function joined(columns: readonly Column[], cells: readonly (readonly string[])[]): string[] {
  const height = Math.max(0, ...cells.map(({ length }) => length));
  return Array.from({ length: height }, (_, line) =>
    columns
      .map(({ width }, index) => padded(cells[index]?.[line] ?? '', width + gap))
      .join('')
      .trimEnd(),
  );
}

function linesInRow(columns: readonly Column[], row: number, paint: Paint): string[] {
  const cells = columns.map(({ head, role, cells: { [row]: text = '' }, width }) => {
    const lines = role === 'reference' ? [shortened(text, width)] : wrapped(text, width);
    return lines.map((line) => paint(toneOf(head, text), line));
  });
  return joined(columns, cells);
}

/** Values have their head in front, and share a line if they fit. A note has its own lines. */
function linesBelow(columns: readonly Column[], row: number, room: number, paint: Paint): string[] {
  const lines: string[] = [];
  for (const { head, role, cells } of columns) {
    const text = cells[row] ?? '';
    if (text === '') continue;
    const label = role === 'note' ? '' : `${paint('faint', `${head}:`)} `;
    const value = label + paint(toneOf(head, text), text);
    const shared = `${lines.at(-1)}   ${value}`;
    if (label !== '' && lines.length > 0 && widthOf(shared) <= room) lines.splice(-1, 1, shared);
    else lines.push(...wrapped(value, room));
  }
  return lines;
}

export function fitTable(table: Table, width: number, paint: Paint): string {
  const { inRow, below } = layoutOf(table, width);
  const heads = inRow.map((column) => wrapped(column.head, column.width));
  const rows = table.rows.flatMap((_, row) => {
    const own = linesInRow(inRow, row, paint).filter((line) => line !== '');
    // A row without cells of its own continues the note of the row before it.
    const first = own.length === 0 ? indent : paint('faint', '  └ ');
    const more = linesBelow(below, row, width - indent.length, paint);
    return [...own, ...more.map((line, index) => (index === 0 ? first : indent) + line)];
  });
  return [...joined(inRow, heads).map((line) => paint('strong', line)), ...rows]
    .map((line) => `${line}\n`)
    .join('');
}
