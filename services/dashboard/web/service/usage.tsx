/** Processor, memory and network use of a service since the tab was opened, and of each task. */

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { systemClock } from '#lib/clock';
import { messageOf } from '#lib/errors';
import type { StatsJson } from '#services/shared/api-types/tasks';
import { bytesText } from '../../model/text.ts';
import {
  cpuPercentOf,
  cpuTitle,
  type UsagePoint,
  usagePoint,
  usageText,
} from '../../model/usage.ts';
import { open, readJsonLines } from '../data/api.ts';
import { useLoad, useStream } from '../data/hooks.ts';
import { Empty, Notice, Pending } from '../parts/layout.tsx';
import type { OfService } from '../parts/status.tsx';
import { Table } from '../parts/table.tsx';

/** Ten minutes. */
const pointsMax = 600;

const charts = [
  { title: cpuTitle, field: 'cpuPercent', unit: 'percent' },
  { title: 'Memory', field: 'memoryBytes', unit: 'bytes' },
  { title: 'Network, in and out', field: 'networkBytes', unit: 'bytes/s' },
] as const;

export function Usage({ service }: OfService): VNode {
  const [{ report, points }, setState] = useState<{
    report?: StatsJson;
    points: readonly UsagePoint[];
  }>({ points: [] });
  const library = useLoad(() => import('../parts/chart.tsx'), 'chart');
  const error = useStream(async (signal, onOpen) => {
    let previous: StatsJson | undefined;
    await readJsonLines<StatsJson>(
      await open(`/shoal/v1/services/${service.ID}/stats`, { signal }),
      (reports) => {
        onOpen();
        for (const next of reports) {
          const point = usagePoint(systemClock.now(), next, previous);
          // A new stream starts a new line: nothing is known about the time between.
          const isFirst = previous === undefined;
          setState((state) => ({
            report: next,
            points: isFirst ? [point] : [...state.points, point].slice(-pointsMax),
          }));
          previous = next;
        }
      },
    );
  }, []);
  if (error !== undefined) return <Empty>{messageOf(error)}</Empty>;
  if (report === undefined || library.value === undefined) return <Pending error={library.error} />;
  const { Chart } = library.value;
  const seconds = points.map(({ timeMs }) => timeMs / 1000);
  return (
    <>
      <Notice tone="idle">{report.Problems.join('\n')}</Notice>
      <div class="charts">
        {charts.map(({ field, ...chart }) => (
          <Chart
            key={field}
            {...chart}
            seconds={seconds}
            values={points.map((point) => point[field])}
          />
        ))}
      </div>
      <Table
        rows={report.Tasks.map((task) => ({ ...task, ID: task.TaskID }))}
        empty={<Empty>No task is running.</Empty>}
        columns={{
          Task: ({ Name }) => <b>{Name.split('.', 2).join('.')}</b>,
          Node: ({ Node }) => Node,
          CPU: ({ Usage }) => Usage && usageText('percent', cpuPercentOf(Usage.CpuNanoseconds)),
          Memory: ({ Usage }) => Usage && bytesText(Usage.Memory),
          Received: ({ Usage }) => Usage && bytesText(Usage.Received),
          Sent: ({ Usage }) => Usage && bytesText(Usage.Sent),
          Processes: ({ Usage }) => Usage?.Processes,
        }}
      />
    </>
  );
}
