/** Validates a container's mounts: each needs its own target and options that fit its type. */
import { type Mount, MountType } from '#proto/gen/swarm';
import { parseImageReference } from '../base/image-reference.ts';
import { mountsMax } from '../base/limits.ts';
import {
  invalid,
  validateCount,
  validateDistinct,
  validateLabels,
  within,
} from '../base/validate.ts';

/** Docker's texts. */
export const rootTargetRefusal = "invalid specification: destination can't be '/'";
export const anonymousSubpathRefusal = 'must not set Subpath when using anonymous volumes';

export function validateMounts(path: string, mounts: readonly Mount[]): void {
  validateCount(path, mounts, mountsMax);
  mounts.forEach((mount, index) => {
    validateMount(`${path}[${index}]`, mount);
  });
  validateDistinct(
    path,
    mounts.map(({ target }) => `/${pathSegments(target).join('/')}`),
    (target) => `duplicate mount point: ${target}`,
  );
}

function validateMount(path: string, mount: Mount): void {
  const { type, source, target } = mount;
  if (target === '') throw invalid(`${path}.Target`, 'mount target must be provided');
  if (!isTemplate(target) && !target.startsWith('/')) {
    throw invalid(`${path}.Target`, `invalid mount target '${target}', must be an absolute path`);
  }
  if (pathSegments(target).length === 0) throw invalid(`${path}.Target`, rootTargetRefusal);
  refuseForeignOptions(path, mount);
  switch (type) {
    case MountType.BIND:
      if (source === '') throw invalid(`${path}.Source`, 'bind mount source must be provided');
      if (!isTemplate(source) && !source.startsWith('/')) {
        const reason = `invalid bind mount source '${source}', must be an absolute path`;
        throw invalid(`${path}.Source`, reason);
      }
      return;
    case MountType.TMPFS:
      if (source !== '') throw invalid(`${path}.Source`, 'a tmpfs mount has no source');
      if ((mount.tmpfsOptions?.sizeBytes ?? 0) < 0) {
        throw invalid(`${path}.TmpfsOptions.SizeBytes`, 'tmpfs size cannot be negative');
      }
      return;
    case MountType.VOLUME:
      validateLabels(`${path}.VolumeOptions.Labels`, mount.volumeOptions?.labels ?? {});
      validateSubpath(path, source, mount.volumeOptions?.subpath ?? '');
      return;
    case MountType.IMAGE:
      if (source === '') throw invalid(`${path}.Source`, 'an image mount names its image');
      if (!isTemplate(source)) within(`${path}.Source`, () => parseImageReference(source));
      refuseOutside(`${path}.ImageOptions.Subpath`, mount.imageOptions?.subpath ?? '', 'image');
      return;
    case MountType.CLUSTER:
      if (source === '') throw invalid(`${path}.Source`, 'a cluster mount names its volume');
      return;
    case MountType.NPIPE:
      throw invalid(`${path}.Type`, 'npipe mounts exist on Windows only');
    default:
      throw invalid(`${path}.Type`, `invalid mount type ${String(type)}`);
  }
}

/** Splits a path, and resolves empty parts, `.` and `..`. */
function pathSegments(path: string): readonly string[] {
  const parts: string[] = [];
  for (const part of path.split('/')) {
    if (part === '' || part === '.') continue;
    if (part !== '..' || parts.length === 0 || parts.at(-1) === '..') parts.push(part);
    else parts.pop();
  }
  return parts;
}

/** The value of a template is known only when the task has a node. */
function isTemplate(text: string): boolean {
  return text.includes('{{');
}

/** The options of a local volume. Options of other drivers are for their plugins. */
export function localVolumeOptions({ volumeOptions }: Mount): readonly string[] {
  const { name = '', options = {} } = volumeOptions?.driverConfig ?? {};
  return ['', 'local'].includes(name) ? Object.keys(options) : [];
}

/** Has no effect, as volumes have no size limit. Accepted because existing Compose files use it. */
export const ignoredVolumeOption = 'size';

function refuseForeignOptions(path: string, mount: Mount): void {
  const { type } = mount;
  if (mount.bindOptions !== undefined && type !== MountType.BIND) {
    throw invalid(`${path}.BindOptions`, 'bind options belong to bind mounts only');
  }
  if (mount.volumeOptions !== undefined && type !== MountType.VOLUME) {
    throw invalid(`${path}.VolumeOptions`, 'volume options belong to volume mounts only');
  }
  if (mount.imageOptions !== undefined && type !== MountType.IMAGE) {
    throw invalid(`${path}.ImageOptions`, 'image options belong to image mounts only');
  }
  if (mount.tmpfsOptions !== undefined && type !== MountType.TMPFS) {
    throw invalid(`${path}.TmpfsOptions`, 'tmpfs options belong to tmpfs mounts only');
  }
}

function validateSubpath(path: string, source: string, subpath: string): void {
  if (source === '' && subpath !== '') {
    throw invalid(`${path}.VolumeOptions.Subpath`, anonymousSubpathRefusal);
  }
  refuseOutside(`${path}.VolumeOptions.Subpath`, subpath, 'volume');
}

function refuseOutside(path: string, subpath: string, where: 'image' | 'volume'): void {
  const refusal = subpathRefusal(subpath, where);
  if (refusal !== undefined) throw invalid(path, refusal);
}

/** Why a subpath is refused whatever the volume or image contains. */
export function subpathRefusal(subpath: string, where: 'image' | 'volume'): string | undefined {
  if (!subpath.startsWith('/') && pathSegments(subpath)[0] !== '..') return undefined;
  return `invalid subpath '${subpath}', must be a relative path within the ${where}`;
}
