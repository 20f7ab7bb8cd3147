/** A table that draws its first rows only, and becomes a list of cards on a phone. */
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { numberText } from '../../model/text.ts';

const pageRows = 100;

interface TableProps<T> {
  readonly rows: readonly T[];
  /** By heading. */
  readonly columns: Readonly<Record<string, (row: T) => ComponentChildren>>;
  readonly empty: VNode;
}

export function Table<T extends { readonly ID: string }>({
  rows,
  columns,
  empty,
}: TableProps<T>): VNode {
  const [limit, setLimit] = useState(pageRows);
  if (rows.length === 0) return empty;
  const cells = Object.entries(columns);
  return (
    <div class="card table">
      <table>
        <thead>
          <tr>
            {cells.map(([name]) => (
              <th key={name}>{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, limit).map((row) => (
            <tr key={row.ID}>
              {cells.map(([name, cell]) => (
                <td key={name} data-label={name}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length > limit && (
        <footer class="row spread">
          <span class="muted">
            {numberText(limit)} of {numberText(rows.length)}
          </span>
          <button type="button" onClick={() => setLimit(limit + pageRows)}>
            Show more
          </button>
        </footer>
      )}
    </div>
  );
}
