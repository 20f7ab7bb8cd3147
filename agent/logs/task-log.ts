/** The log of one task as a source of a merge. */
import { type Clock, sleep } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import type { MergeControl } from '#lib/merge/merge';
import type { ContainerInfo, Containers, LogLine, LogQuery } from '#machine/runtime/types';
import { msOfTimestamp, parseRfc3339 } from '#model/base/time';
import { lastTimeOf, runAfter } from '#model/logging/line-run';
import {
  createTaskLogLine,
  LogLineKind,
  type LogSelection,
  type TaskLogLine,
  type TaskLogRequest,
} from '#proto/gen/shoal';

/** How often to look whether a created container has started. */
const startPeriodMs = 250;

export interface LogCallsDeps {
  readonly clock: Clock;
  readonly containers: Pick<Containers, 'inspect' | 'logs' | 'logAttributes'>;
  containerIdOf(taskId: string): string;
  /** Resolves when the agent knows its tasks. */
  whenStarted(signal: AbortSignal): Promise<void>;
  /** Whether the task may still start its container. */
  isActive(taskId: string): boolean;
}

export interface TaskLogDeps extends Omit<LogCallsDeps, 'whenStarted' | 'containers'> {
  readonly containers: Pick<Containers, 'logs' | 'logAttributes'> & {
    inspect(id: string): Promise<Pick<ContainerInfo, 'state'> | undefined>;
  };
}

const kinds = { stdout: LogLineKind.LOG_STDOUT, stderr: LogLineKind.LOG_STDERR } as const;

export function kindOf({ stream, data }: LogLine): LogLineKind {
  return data.length === 0 ? LogLineKind.LOG_PROGRESS : kinds[stream];
}

export interface TaskLogControl
  extends MergeControl<TaskLogLine>,
    Pick<LogQuery, 'onGap' | 'search'> {
  /** Called each time that the reader reaches the end of the log. */
  onIdle?(): void;
}

function queryOf(selection: LogSelection, after: string): Omit<LogQuery, 'tail'> {
  const { stdout, stderr, follow, acceptsRuns, sinceMs, untilMs } = selection;
  const afterMs = after === '' ? 0 : Math.floor(msOfTimestamp(parseRfc3339(after)));
  const fromMs = Math.max(sinceMs, afterMs);
  return {
    ...{ stdout, stderr, follow, acceptsRuns },
    sinceMs: fromMs === 0 ? undefined : fromMs,
    untilMs: untilMs === 0 ? undefined : untilMs,
  };
}

async function* unlessMissing(
  lines: AsyncIterable<readonly LogLine[]>,
): AsyncGenerator<readonly LogLine[]> {
  try {
    yield* lines;
  } catch (error) {
    if (!isShoalError(error, 'not_found')) throw error;
  }
}

/** Follows a container that has not started yet, too. Yields nothing if there is no container. */
export async function* readTaskLog(
  request: TaskLogRequest & { readonly index: number },
  selection: LogSelection,
  { clock, containers, containerIdOf, isActive }: TaskLogDeps,
  { signal, push, setLive, onIdle, onGap, search }: TaskLogControl,
): AsyncGenerator<readonly TaskLogLine[]> {
  const id = containerIdOf(request.taskId);
  const task = request.index;
  let { after, tail } = request;
  let isCaughtUp = !selection.follow;
  let attributes: TaskLogLine['attributes'] | undefined;
  const message = (fields: Partial<TaskLogLine>): TaskLogLine => {
    const line = createTaskLogLine({ task, ...fields, ...(attributes && { attributes }) });
    attributes = undefined;
    return line;
  };
  const onCaughtUp = (time: string): void => {
    if (time > after) after = time;
    onIdle?.();
    if (isCaughtUp) return;
    isCaughtUp = true;
    push([message({ time: after, kind: LogLineKind.LOG_CAUGHT_UP })]);
    setLive();
  };
  for (;;) {
    const state = (await containers.inspect(id))?.state;
    // While a container starts, the runtime may say that it has exited. The task knows better.
    const isLast = state === undefined || !isActive(request.taskId);
    if (state !== undefined) attributes = await containers.logAttributes(id);
    const query = { ...queryOf(selection, after), tail, onCaughtUp, onGap, search };
    // The context of a match may be earlier than the last line that was passed.
    const known = after;
    // A removed container may still have a log.
    for await (const lines of unlessMissing(containers.logs(id, query, signal))) {
      const fresh: TaskLogLine[] = [];
      for (const line of lines) {
        const { timestamp: time, data, moreLines = 0 } = line;
        const run = runAfter({ time, kind: kindOf(line), data, moreLines }, known);
        if (run === undefined) continue;
        if (data.length > 0) after = lastTimeOf(run);
        fresh.push(message(run));
      }
      yield fresh;
    }
    if (isLast || !selection.follow || signal.aborted) break;
    tail = undefined;
    await sleep(clock, startPeriodMs, signal);
  }
  onCaughtUp(after);
}
