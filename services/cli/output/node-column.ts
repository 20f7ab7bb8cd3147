/** The node of a volume or a backup, in a list. */
import type { Column } from './list.ts';

export const nodeColumn: Column<Record<'Hostname' | 'NodeState', string>> = {
  name: 'Node',
  cell: ({ Hostname }) => Hostname,
  shown: ({ Hostname, NodeState }) =>
    NodeState === 'ready' ? Hostname : `${Hostname} (${NodeState})`,
};
