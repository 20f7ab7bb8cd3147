/** Converts mounts, which Docker's clients request in three ways, to one form. */
import { posix } from 'node:path';
import { withDriver } from '#machine/containers/mounts';
import type { StandaloneRequest } from '#machine/containers/standalone/types';
import type { MountRequest } from '#machine/runtime/types';
import {
  createMount,
  createMountBindOptions,
  createMountTmpfsOptions,
  createMountVolumeOptions,
  type Mount,
  MountType,
  MountBindOptionsPropagation as Propagation,
} from '#proto/gen/swarm';
import { invalidJson } from '../codec.ts';
import type { Reader } from '../reader.ts';
import { mount, propagations } from '../spec/mount.ts';
import { list, textMap } from '../values.ts';
import { unsupportedError } from './unsupported.ts';

/**
 * Options without an effect: the default, SELinux labels, which Debian and Ubuntu do not use, and
 * options that only Docker Desktop obeys.
 */
const ignoredOptions = new Set(['rw', 'z', 'Z', 'consistent', 'cached', 'delegated']);

/** Parses `SOURCE:TARGET[:OPTIONS]`. A source that is not a path is the name of a volume. */
export function parseBind(bind: string, path: string): Mount {
  const [source = '', target = '', options = '', ...more] = bind.split(':');
  if (source === '' || target === '' || more.length > 0) {
    throw invalidJson(path, `"${bind}": want SOURCE:TARGET or SOURCE:TARGET:OPTIONS`);
  }
  const words = options.split(',').filter((word) => word !== '');
  let readonly = false;
  let nocopy = false;
  let propagation: Propagation = Propagation.RPRIVATE;
  for (const word of words) {
    if (word === 'ro') readonly = true;
    else if (word === 'nocopy') nocopy = true;
    else if (Object.hasOwn(propagations, word)) propagation = propagations[word] ?? propagation;
    else if (!ignoredOptions.has(word))
      throw unsupportedError(path, `option "${word}" of "${bind}" is not supported`);
  }
  if (!source.startsWith('/')) {
    const volumeOptions = createMountVolumeOptions({ nocopy });
    return createMount({ type: MountType.VOLUME, source, target, readonly, volumeOptions });
  }
  // As in Docker, -v creates a missing directory and --mount does not.
  const bindOptions = createMountBindOptions({ propagation, createmountpoint: true });
  return createMount({ type: MountType.BIND, source, target, readonly, bindOptions });
}

function tmpfsMount([target, options]: readonly [string, string]): Mount {
  const words = options.split(',');
  const tmpfsOptions = createMountTmpfsOptions({
    options: words.filter((word) => word !== 'ro').join(','),
  });
  return createMount({
    type: MountType.TMPFS,
    target,
    readonly: words.includes('ro'),
    tmpfsOptions,
  });
}

const normalizedTarget = (target: string): string => posix.join(target, '.');

/**
 * All mounts of a container. Throws `invalid_argument` if two have the same target. An anonymous
 * volume gives way to any other mount, because clients also list the targets of mounts as volumes.
 * The `offered` mounts of other containers give way to the container's own. As in Docker,
 * `VolumeDriver` does not apply to `Mounts`.
 */
export function mountsOf(
  config: Reader,
  host: Reader,
  offered: readonly MountRequest[],
): Pick<StandaloneRequest, 'mounts' | 'borrowedMounts' | 'volumeDriver'> {
  const volumeDriver = host.text('VolumeDriver');
  const binds = host.texts('Binds');
  const all = [
    ...binds.map((bind, index) =>
      withDriver(parseBind(bind, `${host.path('Binds')}[${index}]`), volumeDriver),
    ),
    ...host.get('Mounts', list(mount), []),
    ...Object.entries(host.get('Tmpfs', textMap, {})).map(tmpfsMount),
  ];
  const targets = new Set<string>();
  for (const { target } of all) {
    if (targets.has(normalizedTarget(target))) {
      throw invalidJson(host.path('Mounts'), `duplicate mount point: ${target}`);
    }
    targets.add(normalizedTarget(target));
  }
  const isFree = ({ target }: { readonly target: string }): boolean =>
    !targets.has(normalizedTarget(target));
  const borrowedMounts = offered.filter(isFree);
  for (const { target } of borrowedMounts) targets.add(normalizedTarget(target));
  const anonymous = anonymousVolumes(config.raw('Volumes')).filter(isFree);
  return {
    mounts: [...all, ...anonymous.map((each) => withDriver(each, volumeDriver))],
    borrowedMounts,
    ...(volumeDriver !== '' && { volumeDriver }),
  };
}

/** `{"/path": {}}`: an anonymous volume for each path. */
function anonymousVolumes(volumes: unknown): Mount[] {
  if (typeof volumes !== 'object' || volumes === null) return [];
  return Object.keys(volumes).map((target) => createMount({ type: MountType.VOLUME, target }));
}
