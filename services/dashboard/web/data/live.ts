/** Follows the overview and the problems, and gives the cluster and the user to all components. */

import { createContext } from 'preact';
import { useContext, useMemo, useRef } from 'preact/hooks';
import { systemClock, type Timer } from '#lib/clock';
import { withEither } from '#lib/signal';
import type { StatusJson } from '#services/shared/api-types/status';
import type { UserSpecJson } from '#services/shared/api-types/users';
import { Cluster } from '../../model/cluster.ts';
import { ProblemList } from '../../model/problems.ts';
import type { OverviewMessage } from '../../overview.ts';
import { get, hasStatus, open, readJsonLines } from './api.ts';
import { type Loaded, useLoad, useRedraw, useStream } from './hooks.ts';

/** A manager sends a message at least every six seconds. */
const silenceMsMax = 15_000;

export interface Live {
  readonly cluster: Cluster;
  readonly user: UserSpecJson;
  /** By the manager's clock. */
  readonly nowMs: number;
  /** Why the list of problems is not known. */
  readonly problemsError?: string | undefined;
}

export const LiveContext = createContext<Live | undefined>(undefined);

export function useLive(): Live {
  const live = useContext(LiveContext);
  if (live === undefined) throw new Error('pages are drawn only after the first overview');
  return live;
}

/** Reports nothing before the picture is complete. */
async function follow(signal: AbortSignal, onChange: (live: Live) => void): Promise<void> {
  const silence = new AbortController();
  const watch = (): Timer =>
    systemClock.schedule(silenceMsMax, () =>
      silence.abort(new Error('The manager has stopped answering.')),
    );
  let watchdog = watch();
  try {
    await withEither([signal, silence.signal], async (either) => {
      const user = await get<UserSpecJson>('/shoal/v1/whoami', either);
      const cluster = new Cluster();
      let isSynced = false;
      let skewMs = 0;
      await readJsonLines<OverviewMessage>(
        await open('/shoal/v1/overview', { signal: either }),
        (messages) => {
          watchdog.cancel();
          watchdog = watch();
          for (const message of messages) {
            cluster.apply(message);
            isSynced ||= message.Synced === true;
            if (message.Now !== undefined) skewMs = message.Now - systemClock.now();
          }
          if (isSynced) onChange({ cluster, user, nowMs: systemClock.now() + skewMs });
        },
      );
    });
  } catch (error) {
    throw silence.signal.reason ?? error;
  } finally {
    watchdog.cancel();
  }
}

/** While there is an error, `live` is the last known picture. */
export function useOverview(): { readonly live: Live | undefined; readonly error: unknown } {
  const latest = useRef<Live | undefined>(undefined);
  const redraw = useRedraw();
  const error = useStream(
    (signal, onOpen) =>
      follow(signal, (live) => {
        latest.current = live;
        onOpen();
        redraw();
      }),
    [],
  );
  // A later outage must not bring back the picture of a session that has ended.
  if (hasStatus(error, 401)) latest.current = undefined;
  const live = latest.current;
  // The overview renews `managers` every two seconds, so a hidden or disconnected page asks nothing.
  const status = useLoad(get<StatusJson>, '/shoal/v1/status?only=problems', [
    live?.cluster.managers,
  ]);
  const listed = status.value?.Problems;
  const problems = useMemo(() => new ProblemList(listed), [JSON.stringify(listed)]);
  if (live === undefined) return { live, error };
  live.cluster.problems = problems;
  const problemsError = error === undefined ? status.error : 'the manager does not answer';
  return { live: { ...live, problemsError }, error };
}

/** Loads the JSON at `path`, and again in each period. */
export function usePolled<T>(path: string, periodMs: number): Loaded<T> {
  return useLoad(get<T>, path, [Math.floor(useLive().nowMs / periodMs)]);
}
