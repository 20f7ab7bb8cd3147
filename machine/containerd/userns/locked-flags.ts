/**
 * Gives the read-only bind mounts of a container the flags of their sources. The runtime replaces all
 * flags when it makes a mount read-only, and in a user namespace the kernel refuses to clear one.
 */
import { readFile, realpath } from 'node:fs/promises';
import { initTarget } from '../../oci/mounts.ts';
import type { OciMount, OciSpec } from '../../oci/oci.ts';
import type { ContainerRequest } from '../../runtime/types.ts';
import { mountContaining } from '../../volumes/file-system.ts';

const lockedFlags = ['nosuid', 'nodev', 'noexec'];

/** Changes only mounts of the node's own paths. `mapped-mounts.ts` clears these flags for all others. */
export async function keepLockedFlags(spec: OciSpec, request: ContainerRequest): Promise<OciSpec> {
  if (request.firstId === undefined) return spec;
  const ofNode = request.mounts.filter(
    ({ type, volume, isInternal }) => type === 'bind' && !volume && !isInternal,
  );
  if (ofNode.length === 0 && !request.init) return spec;
  const targets = [initTarget, ...ofNode.map(({ target }) => target)];
  const mountinfo = await readFile('/proc/self/mountinfo', 'utf8');
  const withFlags = async (mount: OciMount): Promise<OciMount> => {
    if (!targets.includes(mount.destination)) return mount;
    // The runtime names a source that is missing.
    const path = await realpath(mount.source).catch(() => mount.source);
    const { options = [] } = mountContaining(mountinfo, path) ?? {};
    return {
      ...mount,
      options: [...mount.options, ...lockedFlags.filter((flag) => options.includes(flag))],
    };
  };
  return { ...spec, mounts: await Promise.all(spec.mounts.map(withFlags)) };
}
