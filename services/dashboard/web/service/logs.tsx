/** The output of a stack, a service or one task: followed, or searched over days. */
import type { VNode } from 'preact';
import { useCallback, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { messageOf } from '#lib/errors';
import { type LogLine, lastLines } from '../../model/log-parser.ts';
import { addressOf, defaultPeriod, periods, searchOf } from '../../model/log-search.ts';
import type { ServiceRow } from '../../overview.ts';
import { useRedraw, useStream } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { href, routeQuery } from '../data/route.ts';
import { Filter, NotFound, PageHead, type Parent } from '../parts/layout.tsx';
import { LogPanel, LogView, type OfQuery } from '../parts/log-view.tsx';
import { lineOf, openLog, readLines } from './log-line.tsx';
import { SearchedLog } from './log-search.tsx';
import { type OfTask, TaskSelect } from './task-select.tsx';

/** The filter searches the kept lines. */
const keptLinesMax = 5_000;
const keptCharsMax = 20_000_000;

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
      const response = await openLog(path, `follow=1&tail=${tail}`, signal);
      onOpen();
      kept.lines = [];
      await readLines(response, (lines) => {
        kept.lines = lastLines(kept.lines.concat(lines), keptLinesMax, keptCharsMax);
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

function FollowedLog(props: LogSource & OfQuery & Parent): VNode {
  const { cluster } = useLive();
  const { lines, error } = useLog(props);
  const draw = useCallback(
    (line: LogLine, query: string): VNode => lineOf(cluster, line, query),
    [cluster],
  );
  const failure = error === undefined ? undefined : messageOf(error);
  return (
    <LogView {...props} name={props.path} lines={lines} isGrowing error={failure} draw={draw} />
  );
}

interface Props extends Parent {
  /** The address of the log without a search. */
  readonly page: string;
  /** Of the stack or the service in the API. */
  readonly path: string;
  /** Absent if the stack or the service was removed. */
  readonly live?: LogSource;
}

/** The text filters the live lines until it is sent. The children are controls of the live log. */
export function Logs({ page, path, live, children }: Props): VNode {
  const search = searchOf(routeQuery());
  const address = search && addressOf(page, search);
  const [text, setText] = useState('');
  const [repeats, setRepeats] = useState(0);
  useLayoutEffect(() => search && setText(search.text), [address]);
  const go = (period: string): void => {
    const next = period === '' ? page : addressOf(page, { text: text.trim(), period });
    if (next === address) setRepeats(repeats + 1);
    else location.assign(next);
  };
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    go(search?.period ?? defaultPeriod);
  };
  return (
    <LogPanel>
      <form class="row" onSubmit={onSubmit}>
        <Filter label="Search the log" value={text} onChange={setText} />
        <select
          aria-label="Time"
          value={search?.period ?? ''}
          onChange={(event) => go(event.currentTarget.value)}
        >
          {live && <option value="">Live</option>}
          {[...periods].map(([name, [label]]) => (
            <option key={name} value={name}>
              {label}
            </option>
          ))}
        </select>
        <button type="submit">{search ? 'Search' : 'Search the last day'}</button>
      </form>
      {search && <SearchedLog key={`${address} ${repeats}`} {...{ path, page, search }} />}
      {!search && live && (
        <FollowedLog {...live} query={text} onQuery={setText}>
          {children}
        </FollowedLog>
      )}
    </LogPanel>
  );
}

export function ServiceLogs({ service, taskId }: OfTask): VNode {
  const path = `/services/${service.ID}`;
  const live =
    taskId === ''
      ? { path, services: [service] }
      : { path: `/tasks/${encodeURIComponent(taskId)}`, services: [] };
  return (
    <Logs page={href('services', service.Name, 'logs')} path={path} live={live}>
      <TaskSelect service={service} taskId={taskId} tab="logs" />
    </Logs>
  );
}

interface MissingProps {
  readonly kind: 'service' | 'stack';
  readonly name: string;
  readonly path: string;
}

/** The page of a stack or service that does not exist. The nodes may still have its log. */
export function Missing({ kind, name, path }: MissingProps): VNode {
  const page = href(`${kind}s`, name, 'logs');
  if (searchOf(routeQuery()) === undefined) {
    return (
      <NotFound what={`${kind} "${name}"`}>
        <a href={addressOf(page, { text: '', period: '2w' })}>Search its old log</a>
      </NotFound>
    );
  }
  return (
    <>
      <PageHead title={name} note={`There is no ${kind} with this name now.`} />
      <Logs page={page} path={path} />
    </>
  );
}
