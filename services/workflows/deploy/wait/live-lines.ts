/** Says what a terminal shows about a service for which a command waits. Pure. */
import type { LiveLine } from '../context.ts';
import type { Problem } from './standing.ts';
import type { Verdict } from './verdict.ts';

export interface Awaited {
  readonly verdict: Verdict;
  /** Its tasks run, and must go on running for a while. */
  readonly isMonitored: boolean;
  /** It has arrived, but the command still waits for the tasks that it has replaced. */
  readonly isStoppingOld?: boolean;
  /** Why the command fails, if this service is a cause. */
  readonly refusal?: Problem | undefined;
}

/** Counts tasks as `service ls` does, which leaves more room for the reason behind them. */
function briefly(line: string): string {
  return line
    .replace(/^(\d+) of (\d+) tasks run\b/, '$1/$2 running')
    .replace(/^(\d+) of (\d+) tasks (\w+)(, 0 running)?/, '$1/$2 $3');
}

export function liveLineOf(name: string, awaited: Awaited): LiveLine {
  const { verdict, isMonitored, isStoppingOld, refusal } = awaited;
  const line = (state: LiveLine['state'], text: string): LiveLine => ({
    key: name,
    name,
    state,
    text,
  });
  // The error below the lines has the reason.
  if (refusal !== undefined) return line('failed', refusal.what);
  // The second line of a success only repeats it, with the id of the service.
  const text = briefly(verdict.kind === 'done' ? verdict.line.replace(/\n.*/, '') : verdict.line);
  if (isStoppingOld) return line('working', `${text} (waiting for the old tasks to stop)`);
  if (verdict.kind === 'done') return line('done', text);
  if (verdict.problem !== undefined) return line('troubled', text);
  return line('working', isMonitored ? `${text} (checking that the tasks stay up)` : text);
}
