/** Words the events of a build as Docker's classic builder does. */
import { shortIdLength } from './buildah/output.ts';
import type { BuildEvent } from './types.ts';

/** Each text is a message of its own, because clients search the builder's messages. */
export function classicTexts(event: BuildEvent): readonly string[] {
  switch (event.kind) {
    case 'step':
      return [`Step ${event.step.number}/${event.step.count} : ${event.step.title}`, '\n'];
    case 'result':
      return [` ---> ${event.isCached ? 'Using cache' : event.id.slice(0, shortIdLength)}\n`];
    case 'stdout':
    case 'stderr':
      return [event.text];
    case 'warning':
      return [`[Warning] ${event.text}\n`];
    case 'dockerfile':
    case 'work':
    case 'pull':
    case 'transfer':
      return [];
  }
}
