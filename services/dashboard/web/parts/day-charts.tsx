/** The use of processors, memory and disk over the last day, from the history that the nodes keep. */
import type { VNode } from 'preact';
import type { NodeUsageJson, ServiceUsageJson } from '#services/shared/api-types/usage';
import { chartsOf } from '../../model/usage.ts';
import { useLoad } from '../data/hooks.ts';
import { usePolled } from '../data/live.ts';
import { Empty, Notice, Pending } from './layout.tsx';

/** The nodes renew the last step at this interval. */
const refreshMs = 60_000;
const reasonsMax = 3;

/** `of` is `nodes/ID` or `services/ID`. */
export function DayCharts({ of }: { readonly of: string }): VNode {
  const path = `/shoal/v1/${of}/usage`;
  const { value, error } = usePolled<NodeUsageJson | ServiceUsageJson>(path, refreshMs);
  const library = useLoad(() => import('./chart.tsx'), 'chart');
  const heading = <h2>Last day</h2>;
  if (value === undefined || library.value === undefined) {
    return (
      <>
        {heading}
        <Pending error={error ?? library.error} />
      </>
    );
  }
  const { Chart } = library.value;
  const { Missing, CPUs, MemoryBytes } = value;
  const reasons = Missing.slice(0, reasonsMax).map(
    (one) => `No history from ${one.Hostname}: ${one.Reason}`,
  );
  if (Missing.length > reasonsMax) reasons.push(`and ${Missing.length - reasonsMax} more`);
  const isMeasured = [...CPUs, ...MemoryBytes].some((each) => each !== null);
  return (
    <>
      {heading}
      <Notice tone="idle">{reasons.join('\n')}</Notice>
      {isMeasured ? (
        <div class="charts">
          {chartsOf(value).map((chart) => (
            <Chart key={`${chart.title} ${chart.capacity}`} {...chart} />
          ))}
        </div>
      ) : (
        Missing.length === 0 && <Empty>Nothing was measured yet. A new task needs a minute.</Empty>
      )}
    </>
  );
}
