/** Applies a message of the leader's stream to the network tables of a node. Pure. */
import { ShoalError } from '#lib/errors';
import { deepEqual } from '#model/base/equal';
import { changeOfPatch } from '#model/network/table-digests';
import { changeTable, findEndpoint, findNode, headOfTable } from '#model/network/table-rows';
import type {
  NetworkTable,
  TableChange,
  TableEndpoint,
  TableNode,
  TablesMessage,
} from '#proto/gen/shoal';

export type Tables = ReadonlyMap<string, NetworkTable>;

export type Applied =
  | { readonly kind: 'applied'; readonly tables: Tables; readonly changed: readonly string[] }
  /** The change is based on a version that the node does not have, so it needs the whole table. */
  | { readonly kind: 'gap'; readonly reason: string };

/**
 * Turns patches into changes, or into whole tables if the head differs. A patch does not name the
 * version that it applies to, so the journal could not replay it.
 */
export function withoutPatches(known: Tables, message: TablesMessage): TablesMessage {
  if (message.patches.length === 0) return message;
  const tables: NetworkTable[] = [];
  const changes: TableChange[] = [];
  for (const { table, ...patch } of message.patches) {
    const before = table && known.get(table.networkId);
    if (table === undefined || before === undefined) {
      throw new ShoalError('data_loss', 'the manager sent a patch for an unknown network table');
    }
    const change = changeOfPatch(before, table, patch);
    if (deepEqual(headOfTable(before), headOfTable(table))) {
      changes.push(change);
    } else {
      const { nodes, endpoints, services } = changeTable(before, change);
      tables.push({ ...table, nodes, endpoints, services });
    }
  }
  return {
    ...message,
    tables: [...tables, ...message.tables],
    changes: [...changes, ...message.changes],
    patches: [],
  };
}

export function applyMessage(before: Tables, message: TablesMessage): Applied {
  const tables = new Map(before);
  const changed = new Set<string>();
  for (const table of message.tables) {
    const endpoints = withKnownAddresses(table.endpoints, before.get(table.networkId));
    const nodes = withKnownKeys(table.nodes, before.get(table.networkId));
    tables.set(table.networkId, { ...table, nodes, endpoints });
    changed.add(table.networkId);
  }
  for (const change of message.changes) {
    const known = tables.get(change.networkId);
    if (known === undefined || known.version !== change.fromVersion) {
      const has = known === undefined ? 'no table' : `version ${known.version}`;
      const reason = `network ${change.networkId}: a change of version ${change.fromVersion}`;
      return { kind: 'gap', reason: `${reason} cannot be applied to ${has}` };
    }
    tables.set(change.networkId, applyChange(known, change));
    changed.add(change.networkId);
  }
  for (const networkId of message.gone) {
    if (tables.delete(networkId)) changed.add(networkId);
  }
  return { kind: 'applied', tables, changed: [...changed] };
}

/**
 * Applies messages to saved tables that may include the first of them already. Skips each table
 * that is not newer than the saved one, and each change that does not fit: it was applied before,
 * or the managers will send the table again.
 */
export function replay(saved: Tables, messages: readonly TablesMessage[]): Tables {
  let tables = saved;
  for (const message of messages) {
    const isNew = ({ networkId, version }: NetworkTable): boolean =>
      version > (tables.get(networkId)?.version ?? -1);
    const parts = [
      { ...message, tables: message.tables.filter(isNew), changes: [], gone: [] },
      ...message.changes.map((change) => ({ ...message, tables: [], changes: [change], gone: [] })),
      { ...message, tables: [], changes: [] },
    ];
    for (const part of parts) {
      const result = applyMessage(tables, part);
      if (result.kind === 'applied') tables = result.tables;
    }
  }
  return tables;
}

function applyChange(table: NetworkTable, change: TableChange): NetworkTable {
  const setNodes = withKnownKeys(change.setNodes, table);
  const setEndpoints = withKnownAddresses(change.setEndpoints, table);
  return changeTable(table, { ...change, setNodes, setEndpoints });
}

/**
 * A new leader does not know the containers' addresses on the gateway network until the nodes
 * report them. A container keeps its address for life, so the known one is still right. Without it,
 * every published port would refuse connections in the meantime.
 */
function withKnownAddresses(
  endpoints: readonly TableEndpoint[],
  before: NetworkTable | undefined,
): readonly TableEndpoint[] {
  if (before === undefined || endpoints.every(({ addresses }) => addresses.length > 0)) {
    return endpoints;
  }
  return endpoints.map((endpoint) => {
    if (endpoint.addresses.length > 0) return endpoint;
    const known = findEndpoint(before, endpoint.taskId);
    return known === undefined ? endpoint : { ...endpoint, addresses: known.addresses };
  });
}

/**
 * Keeps known keys in the same way, because nodes report theirs only once they find the new leader.
 * A node that can no longer encrypt does not answer, even if its key is kept here.
 */
function withKnownKeys(
  nodes: readonly TableNode[],
  before: NetworkTable | undefined,
): readonly TableNode[] {
  // The edge takes its peers from the gateway network.
  const usesKeys = before !== undefined && (before.encrypted || before.gateway);
  if (!usesKeys || nodes.every(({ wireguardKey }) => wireguardKey !== '')) {
    return nodes;
  }
  return nodes.map((node) => {
    if (node.wireguardKey !== '') return node;
    const known = findNode(before, node.nodeId);
    return known === undefined ? node : { ...node, wireguardKey: known.wireguardKey };
  });
}
