/** Formats durations as `docker ps` does. */

const hoursPerDay = 24;
const hoursPerWeek = 7 * hoursPerDay;
const hoursPerMonth = 30 * hoursPerDay;
const hoursPerYear = 365 * hoursPerDay;

/** Rows of: upper limit in hours, unit, hours per unit. */
const longSteps: readonly (readonly [number, string, number])[] = [
  [2 * hoursPerDay, 'hours', 1],
  [2 * hoursPerWeek, 'days', hoursPerDay],
  [2 * hoursPerMonth, 'weeks', hoursPerWeek],
  [2 * hoursPerYear, 'months', hoursPerMonth],
];

/** `5 seconds`, `About a minute`, `3 hours`. */
export function humanDuration(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  if (seconds < 1) return 'Less than a second';
  if (seconds === 1) return '1 second';
  if (seconds < 60) return `${seconds} seconds`;
  const minutes = Math.floor(seconds / 60);
  if (minutes === 1) return 'About a minute';
  if (minutes < 60) return `${minutes} minutes`;
  // Only hours are rounded: 1 h 35 min become 2 hours.
  const hours = Math.floor(seconds / 3600 + 0.5);
  if (hours === 1) return 'About an hour';
  for (const [limit, unit, size] of longSteps) {
    if (hours < limit) return `${Math.floor(hours / size)} ${unit}`;
  }
  return `${Math.floor(seconds / 3600 / hoursPerYear)} years`;
}
