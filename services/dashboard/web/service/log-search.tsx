/** Runs a search in the logs that the nodes keep, and shows its state and its lines. */
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { messageOf } from '#lib/errors';
import { withEither } from '#lib/signal';
import {
  addressOf,
  earlierSearch,
  type Found,
  nothingFound,
  periods,
  type Search,
  type Step,
  shownLines,
  stepsOf,
  withLines,
} from '../../model/log-search.ts';
import { capitalized, counted } from '../../model/text.ts';
import { useLoop } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { Notice } from '../parts/layout.tsx';
import { Screen } from '../parts/log-view.tsx';
import { lineOf, openLog, readLines, timeText } from './log-line.tsx';

interface Props {
  /** Of the stack or the service in the API. */
  readonly path: string;
  /** The address of the log without a search. */
  readonly page: string;
  readonly search: Search;
}

interface Result extends Found {
  readonly isOver?: true;
  readonly error?: string;
}

/** A search is expensive, so only the user repeats one that has failed. */
function useSearch({ path, search }: Props): Result {
  const { nowMs } = useLive();
  const [result, setResult] = useState<Result>(nothingFound);
  useLoop(async (signal) => {
    let found = nothingFound;
    const take = async ({ query, keptMax, isEnough }: Step): Promise<void> => {
      const enough = new AbortController();
      await withEither([signal, enough.signal], async (either) =>
        readLines(await openLog(path, query, either), (lines) => {
          found = withLines(found, lines, keptMax);
          // The lines around a match would move while they arrive.
          if (search.at === undefined) setResult(found);
          if (isEnough?.(found)) enough.abort();
        }),
      ).catch((error: unknown) => {
        if (!enough.signal.aborted) throw error;
      });
    };
    try {
      for (const step of stepsOf(search, nowMs)) await take(step);
      setResult({ ...found, isOver: true });
    } catch (error) {
      setResult({ ...found, isOver: true, error: messageOf(error) });
    }
  }, []);
  return result;
}

function summaryOf(search: Search, result: Result): string {
  const { text, period, untilMs, at } = search;
  const { notes, hasMore, isOver, error } = result;
  const lines = shownLines(search, result);
  if (!isOver) return 'Searching…';
  if (error !== undefined) return 'The search has failed.';
  if (at !== undefined)
    return `${lines.length > 0 ? 'Lines' : 'No line is kept'} around ${timeText(Date.parse(at))}.`;
  const until = untilMs === undefined ? '' : `, up to ${timeText(untilMs)}`;
  const time = `in the ${periods.get(period)?.[0].toLowerCase()}${until}`;
  const noun = text === '' ? 'line' : 'matching line';
  if (hasMore) return `The newest ${counted(lines.length, noun)} ${time}. There are more.`;
  const count = lines.length === 0 ? `No ${noun}` : counted(lines.length, noun);
  return `${count} ${time}${notes.length > 0 ? ', as far as it is covered' : ''}.`;
}

/** Runs one search. Another `key` cancels it, and starts the next. */
export function SearchedLog(props: Props): VNode {
  const { page, search } = props;
  const { text, at } = search;
  const { cluster } = useLive();
  const result = useSearch(props);
  const { isOver, error, notes, hasMore } = result;
  const shown = useMemo(
    () =>
      shownLines(search, result).map((line, index) => (
        <div key={index} class="line" aria-current={line.time === at}>
          {lineOf(cluster, line, text)}
          {at === undefined && text !== '' && (
            <a href={addressOf(page, { ...search, at: line.time })}>Context</a>
          )}
        </div>
      )),
    [result],
  );
  const summary = summaryOf(search, result);
  return (
    <>
      <p class="row links" role="status">
        {summary}
        {at !== undefined && (
          <a href={addressOf(page, { ...search, at: undefined })}>Back to the matches</a>
        )}
        {at === undefined && isOver && hasMore && (
          <a href={addressOf(page, earlierSearch(search, result))}>Show earlier ones</a>
        )}
      </p>
      <Notice>{error && capitalized(error)}</Notice>
      <Notice tone="warn">{notes.map(capitalized).join('\n')}</Notice>
      <Screen position={shown} isAtEnd={at === undefined}>
        {shown.length > 0 ? shown : <p>{isOver ? 'Nothing to show.' : summary}</p>}
      </Screen>
    </>
  );
}
