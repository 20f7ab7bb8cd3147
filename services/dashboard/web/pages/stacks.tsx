/** Stacks: the objects that share a stack label. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { Cluster } from '../../model/cluster.ts';
import { stackHealth } from '../../model/health.ts';
import { compareNames, counted, matches } from '../../model/text.ts';
import type { Rows } from '../../overview.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { Empty, Filter, NotFound, PageHead } from '../parts/layout.tsx';
import { ProblemCards } from '../parts/problem-list.tsx';
import { Badge } from '../parts/status.tsx';
import { Table } from '../parts/table.tsx';
import { DataTable } from './data.tsx';
import { NetworkTable } from './networks.tsx';
import { ServiceLinks, ServiceTable } from './services.tsx';

export function stackNames(cluster: Cluster): string[] {
  const names = new Set(cluster.list('service').map(({ Stack }) => Stack));
  names.delete('');
  return [...names].sort(compareNames);
}

function membersOf<K extends 'service' | 'network' | 'secret' | 'config'>(
  cluster: Cluster,
  kind: K,
  name: string,
): Rows[K][] {
  return cluster.list(kind).filter(({ Stack }) => Stack === name);
}

export function StacksPage(): VNode {
  const { cluster } = useLive();
  const [query, setQuery] = useState('');
  const names = stackNames(cluster);
  return (
    <>
      <PageHead title="Stacks" note={counted(names.length, 'stack')}>
        <Filter label="Filter stacks" value={query} onChange={setQuery} />
      </PageHead>
      <Table
        rows={names.filter((name) => matches(query, name)).map((ID) => ({ ID }))}
        empty={<Empty command="shoal stack deploy -c compose.yaml NAME">No stacks to show.</Empty>}
        columns={{
          Stack: ({ ID }) => (
            <a class="name" href={href('stacks', ID)}>
              {ID}
            </a>
          ),
          State: ({ ID }) => <Badge {...stackHealth(cluster, ID)} />,
          Services: ({ ID }) => <ServiceLinks services={membersOf(cluster, 'service', ID)} />,
        }}
      />
    </>
  );
}

export function StackPage({ name }: { readonly name: string }): VNode {
  const { cluster } = useLive();
  const services = membersOf(cluster, 'service', name);
  if (services.length === 0) return <NotFound what={`stack "${name}"`} />;
  const networks = membersOf(cluster, 'network', name);
  return (
    <>
      <PageHead
        title={name}
        badge={<Badge {...stackHealth(cluster, name)} />}
        note={`Stack of ${counted(services.length, 'service')}`}
      />
      <ProblemCards problems={cluster.problems.ofStack(name)} />
      <ServiceTable services={services} />
      {networks.length > 0 && <NetworkTable networks={networks} />}
      {(['secret', 'config'] as const).map((kind) => {
        const rows = membersOf(cluster, kind, name);
        return rows.length > 0 && <DataTable key={kind} kind={kind} rows={rows} />;
      })}
    </>
  );
}
