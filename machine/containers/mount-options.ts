/** Renders the options of a mount in the form of mount(8). Pure: the source was resolved before. */
import { type Mount, MountBindOptionsPropagation } from '#proto/gen/swarm';

/** Docker's options of a tmpfs. Options in the spec can revoke them (`exec`). */
const tmpfsDefaults = ['noexec', 'nosuid', 'nodev'];

const propagations: Readonly<Record<MountBindOptionsPropagation, string>> = {
  [MountBindOptionsPropagation.RPRIVATE]: 'rprivate',
  [MountBindOptionsPropagation.PRIVATE]: 'private',
  [MountBindOptionsPropagation.RSHARED]: 'rshared',
  [MountBindOptionsPropagation.SHARED]: 'shared',
  [MountBindOptionsPropagation.RSLAVE]: 'rslave',
  [MountBindOptionsPropagation.SLAVE]: 'slave',
};

/**
 * By default, mounts below a read-only bind mount stay writable. With `bind-recursive=readonly`
 * they are read-only, too; on kernels before 5.12 such a container fails to start.
 */
export function bindOptions({ bindOptions, readonly }: Mount): string[] {
  const recursion = bindOptions?.nonrecursive === true ? 'bind' : 'rbind';
  const propagation =
    propagations[bindOptions?.propagation ?? MountBindOptionsPropagation.RPRIVATE];
  if (bindOptions?.readonlyforcerecursive === true) return [recursion, propagation, 'ro', 'rro'];
  return [recursion, propagation, readonly ? 'ro' : 'rw'];
}

/** What the mount of the source on the node must have, so that the propagation has an effect. */
export function neededPropagation({ bindOptions }: Mount): 'shared' | 'slave' | undefined {
  const propagation =
    propagations[bindOptions?.propagation ?? MountBindOptionsPropagation.RPRIVATE];
  if (propagation.endsWith('shared')) return 'shared';
  return propagation.endsWith('slave') ? 'slave' : undefined;
}

export function tmpfsOptions(mount: Mount): string[] {
  const { sizeBytes = 0, mode = 0, options = '' } = mount.tmpfsOptions ?? {};
  const own = tmpfsFlags(options).filter((option) => option !== '');
  const defaults = tmpfsDefaults.filter((option) => !own.includes(option.replace(/^no/, '')));
  return [
    ...new Set([...defaults, ...own]),
    ...(sizeBytes > 0 ? [`size=${sizeBytes}`] : []),
    ...(mode > 0 ? [`mode=${mode.toString(8)}`] : []),
    ...(mount.readonly ? ['ro'] : []),
  ];
}

/** The API's list of lists arrives as JSON; for a standalone container it is plain text. */
function tmpfsFlags(options: string): readonly string[] {
  if (!options.startsWith('[')) return options.split(',');
  return (JSON.parse(options) as readonly (readonly string[])[]).map((pair) => pair.join('='));
}
