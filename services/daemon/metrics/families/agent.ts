/** Metrics of every member of a swarm: its session, certificate, tasks and networks. */

import type { AssignedTask } from '#agent/worker/worker';
import { msPerSecond } from '#lib/time-units';
import type { ResolverCounters } from '#machine/network/resolver/types';
import type { NetworkReport } from '#machine/network/table-source';
import { taskStates, taskStateText } from '#model/base/task-state';
import type { NetworkTable } from '#proto/gen/shoal';
import { type Family, family, type Value } from '../family.ts';

export interface AgentState {
  readonly nodeId: string;
  readonly clusterId: string;
  readonly hostname: string;
  readonly isManager: boolean;
  readonly hasSession: boolean;
  readonly certificateEndMs: number;
  readonly warnings: readonly string[];
  readonly tasks: readonly AssignedTask[];
  readonly tables: readonly NetworkTable[];
  /** These two are undefined until the agent has started. */
  readonly networks: NetworkReport | undefined;
  readonly dns: Readonly<ResolverCounters> | undefined;
}

const dnsResults: Readonly<Record<keyof ResolverCounters, string>> = {
  answered: 'answered',
  forwarded: 'forwarded',
  malformed: 'malformed',
  strangers: 'unknown_client',
  overloaded: 'overloaded',
  failed: 'failed',
};

function perNetwork(
  name: string,
  help: string,
  read: (table: NetworkTable, report: NetworkReport) => Value,
): Family<AgentState> {
  return family(
    name,
    help,
    ({ tables, networks }) =>
      networks && tables.map((table) => [{ network: table.name }, read(table, networks)]),
  );
}

export const agentFamilies: readonly Family<AgentState>[] = [
  family(
    'shoal_node_info',
    'The identity of this node.',
    ({ nodeId, clusterId, hostname, isManager }) => [
      [
        {
          node_id: nodeId,
          cluster_id: clusterId,
          hostname,
          role: isManager ? 'manager' : 'worker',
        },
        1,
      ],
    ],
  ),
  family(
    'shoal_node_warnings',
    'Warnings about kernel, networks and certificate.',
    ({ warnings }) => warnings.length,
  ),
  family(
    'shoal_node_certificate_expiry_timestamp_seconds',
    'When the certificate of this node expires.',
    ({ certificateEndMs }) => certificateEndMs / msPerSecond,
  ),
  family(
    'shoal_agent_connected',
    'Whether this node has a session with the leader.',
    ({ hasSession }) => hasSession,
  ),
  family('shoal_agent_tasks', 'Tasks of this node.', ({ tasks }) =>
    taskStates.map((state) => [
      { state: taskStateText(state) },
      tasks.filter(({ status }) => status.state === state).length,
    ]),
  ),
  perNetwork(
    'shoal_network_endpoints',
    'Containers of all nodes on a network that this node has.',
    ({ endpoints }) => endpoints.length,
  ),
  perNetwork(
    'shoal_network_in_sync',
    'Whether the kernel has the newest table, and the last check found no difference.',
    ({ networkId, version }, { applied, verifications }) =>
      applied.has(networkId)
        ? applied.get(networkId) === version && !verifications.get(networkId)
        : undefined,
  ),
  family(
    'shoal_network_unreachable_nodes',
    'Nodes that do not answer through the tunnel.',
    ({ networks }) => networks?.silentNodes.length,
  ),
  family('shoal_dns_queries_total', 'DNS queries of containers.', ({ dns }) =>
    Object.entries(dnsResults).map(([key, result]) => [
      { result },
      dns?.[key as keyof ResolverCounters],
    ]),
  ),
];
