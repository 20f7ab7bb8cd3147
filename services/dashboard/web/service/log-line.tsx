/** Reads and draws the lines of tasks. */
import type { VNode } from 'preact';
import type { Cluster } from '../../model/cluster.ts';
import { type LogLine, LogParser } from '../../model/log-parser.ts';
import { taskName } from '../../model/tasks.ts';
import { wordsOf } from '../../model/text.ts';
import { open, readChunks } from '../data/api.ts';
import { LongText } from '../parts/long-text.tsx';

export const timeText: (ms: number) => string = new Intl.DateTimeFormat('en-GB', {
  day: '2-digit',
  month: 'short',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
}).format;

/** `path` is that of a stack, a service or a task. */
export function openLog(path: string, query: string, signal: AbortSignal): Promise<Response> {
  return open(`${path}/logs?stdout=1&stderr=1&timestamps=1&details=1&frames=1&${query}`, {
    signal,
  });
}

/** Resolves at the end of the log. */
export async function readLines(
  response: Response,
  onLines: (lines: readonly LogLine[]) => void,
): Promise<void> {
  const isFramed = response.headers.get('content-type')?.includes('multiplexed') === true;
  const parser = new LogParser(isFramed);
  await readChunks(response, (chunk) => onLines(parser.push(chunk)));
  onLines(parser.end());
}

/** Marks the words of `found` in the text. */
export function lineOf(cluster: Cluster, line: LogLine, found = ''): VNode {
  const { timeMs, taskId, source, isError, text } = line;
  const task = cluster.rows.task.get(taskId);
  return (
    <>
      <time>{Number.isNaN(timeMs) ? '' : timeText(timeMs)}</time>
      <span class="source" title={taskId}>
        {source || (task === undefined ? taskId.slice(0, 12) : taskName(cluster, task))}
      </span>
      <span class={isError ? 'text stderr' : 'text'}>
        <LongText text={text} words={wordsOf(found)} />
      </span>
    </>
  );
}
