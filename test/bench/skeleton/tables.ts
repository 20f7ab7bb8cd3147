/** The tables of a suite that measures whole clusters: one for each peer, and one for `--against`. */
import { renderComparison } from '../../measure/comparison.ts';
import type { Goal } from '../../measure/goal.ts';
import { type Column, type Metric, renderReport } from '../../measure/report.ts';
import type { Role, System } from './systems.ts';

export interface Rows {
  /** Their goals and quoted values refer to Docker Swarm. */
  readonly metrics: readonly Metric[];
  /** By metric id. */
  readonly nomadGoals?: Readonly<Record<string, Goal>>;
}

function nomadTable({ metrics, nomadGoals = {} }: Rows, own: Column, peer: Column): string {
  const rows = metrics
    .filter(({ id }) => peer.samples.has(id))
    .map(({ id, what, unit }) => {
      const goal = nomadGoals[id];
      return { id, what, unit, ...(goal === undefined ? {} : { goal }) };
    });
  const differences = 'Nomad runs without TLS and without containerd; its tasks are mocks.';
  return `${renderReport({ metrics: rows, own, peer })}${differences}\n`;
}

export function renderTables(rows: Rows, systems: readonly System[]): string {
  const columnOf = (role: Role): Column | undefined => {
    const system = systems.find((each) => each.role === role);
    return system && { title: system.hosts.title, samples: system.collector.samples };
  };
  const [own, old, peer, nomad] = (['own', 'old', 'swarm', 'nomad'] as const).map(columnOf);
  if (own === undefined) return '';
  const { metrics } = rows;
  return [
    renderReport({ metrics, own, ...(peer === undefined ? {} : { peer }) }),
    ...(nomad === undefined ? [] : [nomadTable(rows, own, nomad)]),
    ...(old === undefined ? [] : [renderComparison({ metrics, own, old })]),
  ].join('\n');
}
