/** Finds services and tasks in the archive, also those that the managers have forgotten. */
import { ShoalError } from '#lib/errors';
import type { Backend } from '../backend.ts';
import type { ApiRequest } from '../http/request.ts';
import { timeParam } from '../http/times.ts';
import type { Archive, TaskSelector, TimeRange } from './types.ts';

/** Throws unless this node is a manager with a connection to NATS. */
export function requireArchive({ archive, swarm }: Pick<Backend, 'archive' | 'swarm'>): Archive {
  // Throws the usual error on a worker and outside a swarm.
  swarm.control();
  if (archive === undefined) {
    const message = 'this manager has no archive: start shoald with --nats-url on all nodes';
    throw new ShoalError('failed_precondition', message);
  }
  const { State, Problems } = archive.status();
  if (State === 'connected') return archive;
  throw new ShoalError('unavailable', `cannot read the archive: ${Problems[0] ?? 'connecting'}`);
}

export function rangeOf(request: ApiRequest): TimeRange {
  const msOf = (name: string): number => Math.max(0, Math.floor(timeParam(request, name) ?? 0));
  return { sinceMs: msOf('since'), untilMs: msOf('until') };
}

/** What a text may mean if the managers know nothing by that name, in the order to try. */
export function selectorsFor(wanted: string): readonly TaskSelector[] {
  return [{ Service: wanted }, { ServiceID: wanted }, { ID: wanted }];
}

/** Reads the first item now, so that an error gets its HTTP status. Undefined if there is none. */
export async function begin<T>(items: AsyncIterable<T>): Promise<AsyncIterable<T> | undefined> {
  const iterator = items[Symbol.asyncIterator]();
  const first = await iterator.next();
  if (first.done === true) return undefined;
  return (async function* (): AsyncGenerator<T> {
    try {
      yield first.value;
      yield* { [Symbol.asyncIterator]: () => iterator };
    } finally {
      await iterator.return?.();
    }
  })();
}
