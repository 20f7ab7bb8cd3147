/** Follows the output of a stack, a service or one task. */
import type { VNode } from 'preact';
import { useCallback, useMemo } from 'preact/hooks';
import { messageOf } from '#lib/errors';
import type { Cluster } from '../../model/cluster.ts';
import { type LogLine, LogParser } from '../../model/log-parser.ts';
import { taskName } from '../../model/tasks.ts';
import type { ServiceRow } from '../../overview.ts';
import { open, readChunks } from '../data/api.ts';
import { useRedraw, useStream } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import type { Parent } from '../parts/layout.tsx';
import { LogView } from '../parts/log-view.tsx';
import { type OfTask, TaskSelect } from './task-select.tsx';

/** The filter searches the kept lines. */
const keptLinesMax = 5_000;

const timeFormat = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });

interface LogSource {
  /** Of the object in the API. */
  readonly path: string;
  /** Empty for the log of one task. */
  readonly services: readonly ServiceRow[];
}

function useLog({ path, services }: LogSource): {
  readonly lines: readonly LogLine[];
  readonly error: unknown;
} {
  const { cluster } = useLive();
  const kept = useMemo(() => ({ path, lines: [] as LogLine[] }), [path]);
  const redraw = useRedraw();
  const error = useStream(
    async (signal, onOpen) => {
      // The tail counts for each task.
      const tasks = services.flatMap(({ ID }) => cluster.tasksByService.get(ID)).length;
      const tail = Math.ceil(keptLinesMax / Math.max(1, tasks));
      const response = await open(
        `${path}/logs?follow=1&stdout=1&stderr=1&timestamps=1&details=1&tail=${tail}`,
        { signal },
      );
      const parser = new LogParser(
        response.headers.get('content-type')?.includes('multiplexed') === true,
      );
      onOpen();
      kept.lines = [];
      await readChunks(response, (chunk) => {
        kept.lines = kept.lines.concat(parser.push(chunk)).slice(-keptLinesMax);
        redraw();
      });
      // The log of a task ends with the task. A daemon that stops ends it too, but also the overview.
      if (services.length === 0)
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
    },
    [path, cluster],
  );
  return { lines: kept.lines, error };
}

function lineOf(cluster: Cluster, { timeMs, taskId, isError, text }: LogLine): VNode {
  const task = cluster.rows.task.get(taskId);
  return (
    <>
      <time>{Number.isNaN(timeMs) ? '' : timeFormat.format(timeMs)}</time>
      <span class="source">
        {task === undefined ? taskId.slice(0, 12) : taskName(cluster, task)}
      </span>
      <span class={isError ? 'text stderr' : 'text'}>{text}</span>
    </>
  );
}

export function Logs(props: LogSource & Parent): VNode {
  const { cluster } = useLive();
  const { lines, error } = useLog(props);
  const draw = useCallback((line: LogLine): VNode => lineOf(cluster, line), [cluster]);
  const failure = error === undefined ? undefined : messageOf(error);
  return (
    <LogView name={props.path} lines={lines} isGrowing error={failure} draw={draw}>
      {props.children}
    </LogView>
  );
}

export function ServiceLogs({ service, taskId }: OfTask): VNode {
  const path = taskId === '' ? `/services/${service.ID}` : `/tasks/${encodeURIComponent(taskId)}`;
  return (
    <Logs path={path} services={taskId === '' ? [service] : []}>
      <TaskSelect service={service} taskId={taskId} tab="logs" />
    </Logs>
  );
}
