/** Closes the protected routes in a worker that could not be brought up to date. */

import { isProtected } from '#model/edge/options';
import { addressesOf } from './addresses.ts';
import type { Command } from './commands.ts';
import { freshLayout, type Wanted } from './layout.ts';
import { letters } from './option-entries.ts';

export const showRoutes = 'show map routes.map';

/** No slot has this name, so any worker answers 503. */
const closed = `closed:http:${letters.closed}::`;

/**
 * `shown` is the worker's answer to `showRoutes`. A route that has its options stays as it is. An
 * entry that the answer lacks is added and then set, because the worker may have it all the same.
 */
export function closingCommands(wanted: Wanted, shown: string): Command[] {
  const lines = shown.split('\n').map((line) => line.split(' '));
  const served = new Map(lines.map(([, key, value]) => [key, value]));
  const targets = freshLayout(wanted).maps['routes.map'];
  const optionsIn = (target = ''): string => target.split(':').slice(2).join(':');
  return addressesOf(wanted.routes)
    .filter(({ route }) => isProtected(route.options))
    .map(({ key }) => key)
    .filter((key) => optionsIn(served.get(key)) !== optionsIn(targets.get(key)))
    .flatMap((key) =>
      (served.has(key) ? ['set'] : ['add', 'set']).map((verb) => ({
        line: `${verb} map routes.map ${key} ${closed}`,
      })),
    );
}
