/** Secrets and configs. The page never requests their data. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { matches } from '../../model/text.ts';
import type { StackedRow } from '../../overview.ts';
import { useLive } from '../data/live.ts';
import { Empty, Filter, PageHead } from '../parts/layout.tsx';
import { Age } from '../parts/status.tsx';
import { Table } from '../parts/table.tsx';
import { UsedBy } from './services.tsx';

const titles = { secret: 'Secret', config: 'Config' };

interface OfKind {
  readonly kind: keyof typeof titles;
}

export function DataTable({
  kind,
  rows,
}: OfKind & { readonly rows: readonly StackedRow[] }): VNode {
  return (
    <Table
      rows={rows}
      empty={<Empty command={`shoal ${kind} create NAME FILE`}>No {kind}s to show.</Empty>}
      columns={{
        [titles[kind]]: ({ Name }) => <b>{Name}</b>,
        'Used by': ({ ID }) => <UsedBy id={ID} />,
        Created: ({ CreatedAt }) => <Age ms={CreatedAt} />,
        ID: ({ ID }) => <code>{ID}</code>,
      }}
    />
  );
}

export function DataPage({ kind }: OfKind): VNode {
  const [query, setQuery] = useState('');
  const rows = useLive()
    .cluster.list(kind)
    .filter(({ Name }) => matches(query, Name));
  return (
    <>
      <PageHead title={`${titles[kind]}s`} note="Their data is never sent to this page.">
        <Filter label={`Filter ${kind}s`} value={query} onChange={setQuery} />
      </PageHead>
      <DataTable kind={kind} rows={rows} />
    </>
  );
}
