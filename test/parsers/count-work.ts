/**
 * Counts work as the executions of functions, branches and loop bodies, as V8 reports them. That does
 * not depend on the machine or its load. V8 only counts exactly if it starts before the code is
 * optimized, so use this in a process of its own, and import the code afterwards. Native work is not
 * counted, for example in regular expressions, except on lists.
 */
import { type Profiler, Session } from 'node:inspector/promises';
import { countLists } from './counted-lists.ts';

/** Returns the work since its last call. */
export type TakeWork = () => Promise<number>;

/** Sums up the counts without Node's own scripts, because the work of streams depends on timing. */
function sum(scripts: readonly Profiler.ScriptCoverage[]): number {
  const ranges = scripts
    .filter(({ url }) => url.startsWith('file:'))
    .flatMap(({ functions }) => functions.flatMap((entry) => entry.ranges));
  return ranges.reduce((total, { count }) => total + count, 0);
}

export async function startCounting(): Promise<TakeWork> {
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  countLists();
  return async () => sum((await session.post('Profiler.takePreciseCoverage')).result);
}
