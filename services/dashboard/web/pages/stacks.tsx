/** Stacks: the objects that share a stack label. */

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { Cluster } from '../../model/cluster.ts';
import { stackHealth } from '../../model/health.ts';
import { compareNames, counted, matches } from '../../model/text.ts';
import type { Rows } from '../../overview.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { CopyOf, useCopies } from '../parts/copies.tsx';
import { Empty, Filter, PageHead } from '../parts/layout.tsx';
import { Badge } from '../parts/status.tsx';
import { Table } from '../parts/table.tsx';
import { useFollowed } from '../stack/data.ts';
import { LastCommit } from '../stack/repository.tsx';
import { ServiceLinks } from './services.tsx';

/** A stack that follows a repository may have no service yet. */
export function stackNames(cluster: Cluster, followed: Iterable<string> = []): string[] {
  const names = new Set([...followed, ...cluster.list('service').map(({ Stack }) => Stack)]);
  names.delete('');
  return [...names].sort(compareNames);
}

export function membersOf<K extends 'service' | 'network' | 'secret' | 'config'>(
  cluster: Cluster,
  kind: K,
  name: string,
): Rows[K][] {
  return cluster.list(kind).filter(({ Stack }) => Stack === name);
}

export function StacksPage(): VNode {
  const { cluster } = useLive();
  const [query, setQuery] = useState('');
  const { value: repositories } = useFollowed();
  const names = stackNames(cluster, repositories?.keys());
  const copies = useCopies();
  const sourceOf = ({ ID }: { readonly ID: string }): VNode | undefined => {
    const copy = copies.get(ID);
    return copy && <CopyOf copy={copy} />;
  };
  const commitOf = ({ ID }: { readonly ID: string }): VNode | undefined => {
    const followed = repositories?.get(ID);
    return followed && <LastCommit followed={followed} />;
  };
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
          ...(repositories?.size ? { Follows: commitOf } : {}),
          ...(copies.size > 0 ? { 'Copy of': sourceOf } : {}),
          Services: ({ ID }) => <ServiceLinks services={membersOf(cluster, 'service', ID)} />,
        }}
      />
    </>
  );
}
