/**
 * The names of `container_name` and `links` in a Compose file. They are labels of the service,
 * because a new alias would replace its tasks, and could not be private to one client or stack.
 */
import type { TableComposeNames } from '#proto/gen/shoal';
import type { Annotations } from '#proto/gen/swarm';
import { stackOf } from '../access/roles.ts';
import { shortListMax } from '../base/limits.ts';
import { isAlias } from './network.ts';

export const containerNameLabel = 'shoal-stack.container-name';
/** `ALIAS=NAME`, separated by commas. */
export const linksLabel = 'shoal-stack.links';

/** Stands for the slot in the names of tasks. */
export const slotMark = '#';

/** Leaves out the names with other templates than the slot, which could become any name. */
function taskNamesOf({ name }: Annotations, templates: readonly string[]): string[] {
  const names = templates.map((template) =>
    template
      .replace(/\{\{ *\.Service\.Name *\}\}/g, () => name)
      .replace(/\{\{ *\.Task\.Slot *\}\}/, slotMark)
      .toLowerCase(),
  );
  return [...new Set(names)].filter((one) => isAlias(one.replace(slotMark, '1')));
}

/**
 * `ofTasks` are the hostname and the aliases that are templates. Leaves out what is not a name, because
 * anybody can write the labels.
 */
export function composeNamesOf(
  annotations: Annotations | undefined,
  ofTasks: readonly string[] = [],
): TableComposeNames | undefined {
  if (annotations === undefined) return undefined;
  const stack = stackOf(annotations);
  const name = annotations.labels[containerNameLabel]?.toLowerCase() ?? '';
  const containerName = isAlias(name) ? name : '';
  const entries = annotations.labels[linksLabel]?.toLowerCase().split(',', shortListMax) ?? [];
  const links = entries
    .map((entry) => entry.split('='))
    .filter((parts) => parts.length === 2 && parts.every(isAlias))
    .map(([alias = '', name = '']) => ({ alias, name }));
  const taskNames = taskNamesOf(annotations, ofTasks);
  const isEmpty = stack === '' && containerName === '' && links.length + taskNames.length === 0;
  return isEmpty ? undefined : { stack, containerName, links, taskNames };
}
