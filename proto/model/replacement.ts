/** What statuses say about the replacement of a task. Managers and clients act on these texts. */

/** Ends the error of a pending task that will fit on a node only if its predecessor stops. */
export const blockedByOldTask = '; only the task that it replaces is in the way';

/** Ends the error of that task once its predecessor has been told to stop. */
export const awaitsOldTask = '; the task that it replaces was told to stop';

/** In the status of an update that has given up start-first for some of its tasks. */
export const stoppedFirstNote =
  'old tasks were stopped first, because the new ones had no room beside them';

const killedStart = 'killed after its grace period';

/** The error of a task that was told to stop, and got SIGKILL because it did not exit in time. */
export function killedText(graceMs: number): string {
  const advice = 'let the program exit on its stop signal, or raise --stop-grace-period';
  return `${killedStart} of ${graceMs / 1000}s: ${advice}`;
}

export function wasKilled(err: string | undefined): boolean {
  return err?.includes(killedStart) === true;
}
