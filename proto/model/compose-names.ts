/**
 * The names of `container_name` and `links` in a Compose file. They are labels of the service,
 * because a new alias would replace its tasks, and could not be private to one client or stack. They
 * are not `shoal.*` settings, because an older leader refuses those that it does not know.
 */
import type { TableComposeNames } from '#proto/gen/shoal';
import type { Annotations } from '#proto/gen/swarm';
import { stackOf } from './access/roles.ts';
import { shortListMax } from './limits.ts';
import { isAlias } from './network.ts';

export const containerNameLabel = 'shoal-stack.container-name';
/** `ALIAS=NAME`, separated by commas. */
export const linksLabel = 'shoal-stack.links';

/** Leaves out what is not a name, because anybody can write the labels. */
export function composeNamesOf(annotations?: Annotations): TableComposeNames | undefined {
  const name = annotations?.labels[containerNameLabel]?.toLowerCase() ?? '';
  const containerName = isAlias(name) ? name : '';
  const entries = annotations?.labels[linksLabel]?.toLowerCase().split(',', shortListMax) ?? [];
  const links = entries
    .map((entry) => entry.split('='))
    .filter((parts) => parts.length === 2 && parts.every(isAlias))
    .map(([alias = '', name = '']) => ({ alias, name }));
  if (containerName === '' && links.length === 0) return undefined;
  return { stack: stackOf(annotations), containerName, links };
}
