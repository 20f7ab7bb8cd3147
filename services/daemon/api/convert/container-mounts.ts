/** The mounts of a container, as the API shows them. */

import type { ShownContainer, StandaloneRecord } from '#machine/containers/standalone/types';
import type { ContainerRequest, MountRequest } from '#machine/runtime/types';
import { propagations } from './spec/mount.ts';

/** Mounts without the agent's internal ones, which Docker does not show either. */
function visibleMounts(request: ContainerRequest): readonly MountRequest[] {
  return request.mounts.filter(({ isInternal }) => isInternal !== true);
}

const isWritable = ({ options }: MountRequest): boolean => !options.includes('ro');

/**
 * The options of the `-v` flag that mounted `target`, such as `ro` or `z`. Empty for other mounts.
 */
function bindOptionsOf(target: string, requested: ShownContainer | undefined): string {
  const binds = requested?.hostConfig.Binds;
  const all: readonly unknown[] = Array.isArray(binds) ? binds : [];
  const parts = all.map((bind) => String(bind).split(':'));
  return parts.find(([, bindTarget]) => bindTarget === target)?.[2] ?? '';
}

export function mountsJson(request: ContainerRequest, standalone?: StandaloneRecord) {
  return visibleMounts(request).map((mount) => {
    const { type, source, target, options, volume, plugin } = mount;
    return {
      Type: volume === undefined ? type : 'volume',
      ...(volume === undefined ? {} : { Name: volume, Driver: plugin?.driver ?? 'local' }),
      Source: source,
      Destination: target,
      Mode: bindOptionsOf(target, standalone?.shown),
      RW: isWritable(mount),
      Propagation:
        volume === undefined
          ? (options.find((option) => Object.hasOwn(propagations, option)) ?? '')
          : '',
    };
  });
}

/** `source:target[:ro]`, with names for volumes. Null if there are none. */
export function bindsOf(request: ContainerRequest): readonly string[] | null {
  const binds = visibleMounts(request)
    .filter(({ type }) => type === 'bind')
    .map((mount) => {
      const { source, target, volume = source } = mount;
      return `${volume}:${target}${isWritable(mount) ? '' : ':ro'}`;
    });
  return binds.length === 0 ? null : binds;
}
