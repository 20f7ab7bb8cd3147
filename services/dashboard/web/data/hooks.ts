/** Ties requests, streams and listeners to the life of a component. */
import { type Inputs, useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { sleep, systemClock } from '#lib/clock';
import { messageOf } from '#lib/errors';
import { ignoreRejection, Wakeup } from '#lib/signal';
import { hasStatus } from './api.ts';

const retryMs = 1_500;
/** The shortest pause between two loads of the same thing. */
const reloadMs = 1_000;
/** Limits the drawing for a busy stream. */
const redrawMs = 100;

/** Listens on the window. */
export function useEvent<E extends Event>(name: string, listener: (event: E) => void): void {
  useLayoutEffect(() => {
    addEventListener(name, listener as EventListener);
    return () => removeEventListener(name, listener as EventListener);
  }, [name, listener]);
}

/** Returns a function that draws the component again soon, for state that is changed in place. */
export function useRedraw(): () => void {
  const [, setCount] = useState(0);
  return useMemo(() => {
    let isDue = false;
    return () => {
      if (isDue) return;
      isDue = true;
      systemClock.schedule(redrawMs, () => {
        isDue = false;
        setCount((count) => count + 1);
      });
    };
  }, []);
}

/** Starts `loop` again when the inputs change. It may reject only because its signal has aborted. */
export function useLoop(loop: (signal: AbortSignal) => Promise<void>, inputs: Inputs): void {
  useEffect(() => {
    const stop = new AbortController();
    ignoreRejection(loop(stop.signal));
    return () => stop.abort();
  }, inputs);
}

/**
 * Keeps a stream open, and returns why it is not. `read` calls `onOpen` once the stream works. A
 * hidden tab closes its streams, because all tabs share six connections.
 */
export function useStream(
  read: (signal: AbortSignal, onOpen: () => void) => Promise<void>,
  inputs: Inputs,
): unknown {
  const [error, setError] = useState<unknown>(undefined);
  const [isHidden, setHidden] = useState(document.hidden);
  useEvent('visibilitychange', () => setHidden(document.hidden));
  useLoop(
    async (signal) => {
      while (!isHidden) {
        const failure = await read(signal, () => setError(undefined)).catch(
          (cause: unknown) => cause,
        );
        if (!signal.aborted)
          setError(failure ?? new Error('The manager has closed the connection.'));
        await sleep(systemClock, retryMs, signal);
      }
    },
    [isHidden, ...inputs],
  );
  return error;
}

export interface Loaded<T> {
  readonly value?: T;
  readonly error?: string;
}

/**
 * Loads `path`, and again after an outage or a change of `causes`. The previous value of the same
 * path stays meanwhile.
 */
export function useLoad<T>(
  load: (path: string, signal: AbortSignal) => Promise<T>,
  path: string,
  causes: Inputs = [],
): Loaded<T> {
  const [loaded, setLoaded] = useState<Loaded<T> & { readonly path?: string }>({});
  const stale = useRef<Wakeup | undefined>(undefined);
  useEffect(() => stale.current?.signal(), causes);
  useLoop(
    async (signal) => {
      const wakeup = new Wakeup();
      stale.current = wakeup;
      while (!signal.aborted) {
        const result: Loaded<T> = await load(path, signal).then(
          (value) => ({ value }),
          (error: unknown) => {
            if (hasStatus(error, 0, 502, 503, 504)) wakeup.signal();
            return { error: messageOf(error) };
          },
        );
        if (!signal.aborted) setLoaded({ ...result, path });
        await sleep(systemClock, reloadMs, signal);
        await wakeup.wait(signal);
      }
    },
    [path],
  );
  return loaded.path === path ? loaded : {};
}
