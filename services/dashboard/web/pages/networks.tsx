/** The networks of the cluster. Verification makes every node work, so it runs only on request. */

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { NodeReportJson, VerifyJson } from '#services/shared/api-types/cluster';
import { counted, matches } from '../../model/text.ts';
import type { NetworkRow } from '../../overview.ts';
import { get } from '../data/api.ts';
import { useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { Action, type Closable, CloseFooter, Dialog } from '../parts/dialog.tsx';
import { Empty, Filter, PageHead, Pending } from '../parts/layout.tsx';
import { Badge, State } from '../parts/status.tsx';
import { Table } from '../parts/table.tsx';
import { UsedBy } from './services.tsx';

function findingOf(node: NodeReportJson): string {
  if (!node.Current) return node.Error ?? 'The node does not answer.';
  if (node.Differences !== '') return node.Differences;
  if (node.SilentNodes.length > 0)
    return `No packets arrive from ${(node.SilentHostnames ?? node.SilentNodes).join(', ')}.`;
  return `Has version ${node.AppliedVersion} of ${node.TableVersion} of the table.`;
}

function VerifyDialog({ network, onClose }: Closable & { readonly network: NetworkRow }): VNode {
  const { value, error } = useLoad(
    get<VerifyJson>,
    `/shoal/v1/networks/verify?network=${network.ID}`,
  );
  const nodes = value?.Networks.flatMap(({ Nodes }) => Nodes);
  return (
    <Dialog title={`Verification of ${network.Name}`} onClose={onClose}>
      <p>Each node compares its kernel with the managers' table.</p>
      {nodes?.[0] && (
        <b>
          {nodes.filter(({ Healthy }) => Healthy).length} of {counted(nodes.length, 'node')} passed.
        </b>
      )}
      {nodes === undefined ? (
        <Pending error={error} />
      ) : (
        <Table
          rows={nodes
            .map((node) => ({ ...node, ID: node.NodeID }))
            .sort((a, b) => Number(a.Healthy) - Number(b.Healthy))}
          empty={<Empty>No node has a task on this network.</Empty>}
          columns={{
            Node: ({ Hostname }) => <b>{Hostname}</b>,
            Result: (node) =>
              node.Healthy ? (
                <Badge label="Passed" tone="good" />
              ) : (
                <State health={{ label: 'Failed', tone: 'bad' }} text={findingOf(node)} />
              ),
          }}
        />
      )}
      <CloseFooter onClose={onClose} />
    </Dialog>
  );
}

export function NetworkTable({ networks }: { readonly networks: readonly NetworkRow[] }): VNode {
  return (
    <Table
      rows={networks}
      empty={<Empty command="shoal network create -d overlay NAME">No networks to show.</Empty>}
      columns={{
        Network: ({ Name }) => <b>{Name}</b>,
        'Used by': ({ ID }) => <UsedBy id={ID} />,
        Kind: ({ Driver, Traits }) => [Driver, ...Traits].join(', '),
        Subnets: ({ Subnets }) => <code>{Subnets.join(', ')}</code>,
        Check: (network) => (
          <Action
            label="Verify"
            dialog={(close) => <VerifyDialog network={network} onClose={close} />}
          />
        ),
      }}
    />
  );
}

export function NetworksPage(): VNode {
  const [query, setQuery] = useState('');
  const all = useLive().cluster.list('network');
  return (
    <>
      <PageHead title="Networks" note={counted(all.length, 'network')}>
        <Filter label="Filter networks" value={query} onChange={setQuery} />
      </PageHead>
      <NetworkTable
        networks={all.filter(({ Name, Subnets }) => matches(query, Name, ...Subnets))}
      />
    </>
  );
}
