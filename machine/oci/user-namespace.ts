/**
 * Changes the spec of a container so that it has its own user namespace. The spec names paths in a
 * folder of the container, which `containerd/userns/mapped-mounts.ts` fills for each start. Pure.
 */
import { join } from 'node:path';
import { idCount, tooHigh } from '#model/userns/ids';
import { cannotBePrivate } from '#model/userns/obstacles';
import type { ContainerRequest, MountRequest } from '../runtime/types.ts';
import type { OciSpec } from './oci.ts';

export function namespacePathIn(folder: string): string {
  return join(folder, 'namespace');
}

/** The mounts that the node prepares for each start: volumes, secrets and the files in /etc. */
export function mappedMountsIn(
  folder: string,
  { mounts }: ContainerRequest,
): readonly { readonly mount: MountRequest; readonly path: string }[] {
  return mounts.flatMap((mount, index) =>
    mount.volume !== undefined || mount.isInternal
      ? { mount, path: join(folder, String(index)) }
      : [],
  );
}

/** Errors: failed_precondition if the container's user has no id there. */
export function inUserNamespace(spec: OciSpec, request: ContainerRequest, folder: string): OciSpec {
  if (request.firstId === undefined) return spec;
  const { uid, gid, additionalGids = [] } = spec.process.user;
  const highest = Math.max(uid, gid, ...additionalGids);
  if (highest >= idCount) {
    throw cannotBePrivate(`container ${request.name}`, `its id ${highest} ${tooHigh}`);
  }
  const mapped = mappedMountsIn(folder, request);
  const mounts = spec.mounts.map((each) => {
    const { path = each.source } =
      mapped.find(({ mount }) => mount.target === each.destination) ?? {};
    return { ...each, source: path };
  });
  const rows = [{ containerID: 0, hostID: request.firstId, size: idCount }];
  const namespaces = [{ type: 'user', path: namespacePathIn(folder) }, ...spec.linux.namespaces];
  const linux = { ...spec.linux, namespaces, uidMappings: rows, gidMappings: rows };
  return { ...spec, mounts, linux };
}
