/**
 * Resolves the names of log servers. Containers that ask for the same name share one lookup, so that
 * a name server that is away holds up at most one lookup for each name, however many containers wait.
 */
import type { LookupFunction } from 'node:net';

type Callback = Parameters<LookupFunction>[2];

export function sharedLookup(lookup: LookupFunction): LookupFunction {
  const waiting = new Map<string, Callback[]>();
  return (hostname, options, callback) => {
    const key = JSON.stringify([hostname, options.all, options.family, options.hints]);
    const others = waiting.get(key);
    if (others !== undefined) {
      others.push(callback);
      return;
    }
    const callbacks = [callback];
    waiting.set(key, callbacks);
    lookup(hostname, options, (...answer) => {
      waiting.delete(key);
      for (const each of callbacks) each(...answer);
    });
  };
}
