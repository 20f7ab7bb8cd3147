/** Reads `/events`, and continues after the last cursor when the connection is lost. */

import type { IncomingMessage } from 'node:http';
import { linesOf } from '#services/shared/client/api';
import type { Context } from '../../context.ts';
import { reopenStream } from '../../reopen.ts';

type Query = Readonly<Record<string, string | undefined>>;
type FollowDeps = Pick<Context, 'client' | 'note' | 'nowMs' | 'sleep'>;

interface Progress {
  /** Undefined on a worker and with a Docker Engine: their streams cannot be resumed. */
  cursor: string | undefined;
  isComplete: boolean;
}

async function* eventsOf(answer: IncomingMessage, progress: Progress): AsyncGenerator<string> {
  try {
    for await (const line of linesOf(answer)) {
      if (line.trim() === '') continue;
      const { Type, Action, cursor }: Record<string, string> = JSON.parse(line);
      // A bookmark has no cursor once the node has ceased to be a manager.
      if (cursor !== undefined || Type === 'bookmark') progress.cursor = cursor;
      if (Type === 'bookmark') progress.isComplete = Action === 'end';
      else yield line;
    }
  } catch (error) {
    if (progress.cursor === undefined || error instanceof SyntaxError) throw error;
  }
}

/** A Docker Engine ignores parameters that it does not know, and would send the wrong events. */
function cursorOf(answer: IncomingMessage, { after, audit, nodes }: Query): string | undefined {
  const cursor = answer.headers['shoal-cursor']?.toString();
  if (cursor !== undefined || (after ?? audit ?? nodes) === undefined) return cursor;
  answer.destroy();
  throw new Error('--after, --audit and --node need a daemon of Shoal');
}

/** Yields the JSON of each event. Events of the cluster come exactly once. */
export async function* followEvents(deps: FollowDeps, wanted: Query): AsyncGenerator<string> {
  let query: Query = { ...wanted, bookmarks: '1' };
  let answer = await deps.client().open('GET', '/events', { query });
  for (;;) {
    const progress: Progress = { cursor: cursorOf(answer, query), isComplete: false };
    yield* eventsOf(answer, progress);
    if (progress.isComplete || progress.cursor === undefined) return;
    deps.note(`The connection was lost. Resuming after ${progress.cursor}\n`);
    query = { ...query, after: progress.cursor };
    const advice = `Continue on any manager with --after ${query.after}`;
    answer = await reopenStream(deps, '/events', query, advice);
  }
}
