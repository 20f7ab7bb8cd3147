/** What the loss of a node would cost, as `shoal status --without` says it. */
import type { VNode } from 'preact';
import type { ForecastJson } from '#services/shared/api-types/status';
import { usePolled } from '../data/live.ts';
import { Empty } from './layout.tsx';
import { Badge } from './status.tsx';
import { Table } from './table.tsx';

/** Each forecast makes the leader read all tasks. */
const reloadMs = 30_000;
const tones = { continues: 'good', pauses: 'warn', stops: 'bad' } as const;

export function Forecast({ nodeId }: { readonly nodeId: string }): VNode {
  const { value, error } = usePolled<ForecastJson>(`/shoal/v1/status/without/${nodeId}`, reloadMs);
  const effects = value?.Nodes[0]?.Effects ?? [];
  return (
    <>
      <h2>Without this node</h2>
      <Table
        rows={effects.map((effect) => ({ ...effect, ID: effect.ServiceID ?? effect.Object.Type }))}
        columns={{
          Name: (effect) => effect.Object.Name,
          Outcome: ({ Outcome, Unknown }) => (
            <Badge label={Unknown ? 'unknown' : Outcome} tone={tones[Outcome]} />
          ),
          Detail: ({ Detail }) => Detail,
        }}
        empty={<Empty>{value ? 'Nothing would change.' : (error ?? 'Loading…')}</Empty>}
      />
      <p class="muted">
        This knows neither real memory use, nor DNS, nor what a service needs from others beyond
        depends_on.
      </p>
    </>
  );
}
