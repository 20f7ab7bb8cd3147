/** Shows a part of a log, and searches all of it. It follows the end until the user moves away. */
import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { TextLine } from '../../model/log-parser.ts';
import { counted, matches } from '../../model/text.ts';
import { Notice, type Parent } from './layout.tsx';

const shownLinesMax = 500;
/** Within this distance from the end, the view follows new lines. */
const endPixels = 24;

export interface OfQuery {
  /** Only the lines with all its words are shown. */
  readonly query: string;
  onQuery(query: string): void;
}

interface Props<Line> extends Parent, OfQuery {
  /** Another name lets go of the held lines. */
  readonly name: string;
  readonly lines: readonly Line[];
  readonly isGrowing: boolean;
  readonly error: string | undefined;
  /** All lines are drawn again if this changes. */
  draw(line: Line, query: string): VNode;
}

interface Held<Line> {
  readonly lines: readonly Line[];
  /** The index of the matching line in the middle of the view. Without it, the last are shown. */
  readonly at?: number;
  /** What the lines were matched with. */
  readonly query: string;
}

function button(label: string, onClick: () => void, style?: string): VNode {
  return (
    <button type="button" class={style} onClick={onClick}>
      {label}
    </button>
  );
}

export function showOpenLog(): void {
  document.querySelector('.log-panel')?.scrollIntoView({ block: 'nearest' });
}

/**
 * A log with its controls. It scrolls into the window, and stays there while the parts above it load,
 * until the user does something.
 */
export function LogPanel({ children }: Parent): VNode {
  useEffect(() => {
    const observer = new ResizeObserver(showOpenLog);
    const over = new AbortController();
    const stop = (): void => {
      observer.disconnect();
      over.abort();
    };
    observer.observe(document.body);
    for (const name of ['pointerdown', 'wheel', 'keydown'])
      addEventListener(name, stop, { signal: over.signal });
    return stop;
  }, []);
  return <section class="column log-panel">{children}</section>;
}

interface ScreenProps extends Parent {
  /** When it changes, the view moves to the current line or to the end. */
  readonly position: unknown;
  readonly isAtEnd: boolean;
  onScrollUp?(): void;
}

export function Screen({ position, isAtEnd, onScrollUp, children }: ScreenProps): VNode {
  const view = useRef<HTMLDivElement>(null);
  const followedTop = useRef(0);
  useLayoutEffect(() => {
    const screen = view.current;
    if (screen === null) return;
    const line = screen.querySelector<HTMLElement>('[aria-current=true]');
    if (line !== null) screen.scrollTop = line.offsetTop - screen.clientHeight / 2;
    if (isAtEnd) screen.scrollTop = screen.scrollHeight;
    followedTop.current = screen.scrollTop;
  }, [position]);
  const onScroll = (): void => {
    if (isAtEnd && (view.current?.scrollTop ?? 0) < followedTop.current - endPixels) onScrollUp?.();
  };
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
    <div ref={view} class="screen log" role="log" aria-live="off" tabIndex={0} onScroll={onScroll}>
      {children}
    </div>
  );
}

/** The children are further controls. */
export function LogView<Line extends TextLine>(props: Props<Line>): VNode {
  const { isGrowing, draw, query, onQuery } = props;
  const [held, setHeld] = useState<Held<Line> | undefined>(undefined);
  useLayoutEffect(() => setHeld(undefined), [props.name]);
  // A log that has ended must not seem to end where it was held.
  const lines = isGrowing && held ? held.lines : props.lines;
  const goTo = (at: number, filter: string = query): void => {
    onQuery(filter);
    setHeld({ lines, at, query: filter });
  };
  // A log that does not move shows the first match of a new query.
  useLayoutEffect(() => {
    if (held ? held.query !== query : !isGrowing && query !== '') goTo(0);
  }, [query]);
  const shown = useMemo(() => {
    if (lines.length === 0) return <p>{isGrowing ? 'Waiting for output…' : 'No output.'}</p>;
    const found = lines.filter(({ text }) => matches(query, text));
    if (found.length === 0) return <p>No line matches.</p>;
    const wanted = (held?.at ?? found.length) - shownLinesMax / 2;
    const first = Math.max(0, Math.min(wanted, found.length - shownLinesMax));
    const end = first + shownLinesMax;
    return (
      <>
        {first > 0 && button(counted(first, 'earlier line'), () => goTo(first))}
        {found.slice(first, end).map((line, at) => (
          <div key={line.number} class="line" aria-current={first + at === held?.at}>
            {draw(line, query)}
            {query !== '' && button('Context', () => goTo(lines.indexOf(line), ''))}
          </div>
        ))}
        {end < found.length && button(counted(found.length - end, 'later line'), () => goTo(end))}
      </>
    );
  }, [lines, query, held, isGrowing, draw]);
  const hold = (): void => setHeld({ lines, query });
  return (
    <>
      <div class="row">
        {props.children}
        {button('Start', () => goTo(0))}
        {isGrowing && !held
          ? button('Pause', hold)
          : button(isGrowing ? 'Follow' : 'End', () => setHeld(undefined), held && 'primary')}
      </div>
      <Notice>{props.error}</Notice>
      <Screen position={held ?? shown} isAtEnd={held === undefined} onScrollUp={hold}>
        {shown}
      </Screen>
    </>
  );
}
