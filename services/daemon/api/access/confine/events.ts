/** The events that a viewer or operator receives. */

import { coversStack, stackLabel } from '#model/access/roles';
import type { UserSpec } from '#proto/gen/swarm';
import type { ApiEvent } from '../../events/event.ts';
import { withoutCommands } from './masked-specs.ts';
import { seesVolume } from './volumes.ts';

/** Other types, such as changes of users, are for admins. */
const stackTypes = [
  'stack',
  'service',
  'task',
  'network',
  'secret',
  'config',
  'copy',
  'container',
  'image',
];

function sees(user: UserSpec, { Type, Actor, stack }: ApiEvent): boolean {
  if (Type === 'node' || Type === 'cluster') return true;
  // An event about the volume or the role of a task names the task's service, too.
  const isOfTask = Actor.Attributes['task.id'] !== undefined;
  if (Type === 'role') return !isOfTask || coversStack(user, stack ?? '');
  if (Type === 'volume')
    return isOfTask ? coversStack(user, stack ?? '') : seesVolume(user, Actor.ID);
  return (
    stackTypes.includes(Type) && coversStack(user, stack ?? Actor.Attributes[stackLabel] ?? '')
  );
}

/** Undefined if the user may not see the event. `user` is undefined on the unix sockets. */
export function eventFor(user: UserSpec | undefined, event: ApiEvent): ApiEvent | undefined {
  if (user === undefined || user.role === 'admin') return event;
  if (!sees(user, event)) return undefined;
  const Attributes = withoutCommands(user, event.Actor.Attributes);
  const shown = { ...event, Actor: { ...event.Actor, Attributes } };
  // The command that follows the action may hold a password.
  const action = /^exec_\w+/.exec(event.Action)?.[0];
  return action === undefined ? shown : { ...shown, ...{ Action: action, status: action } };
}
