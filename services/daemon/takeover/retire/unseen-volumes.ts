/** Finds containers that mount all volumes, and lack some that Docker created after their start. */
import { lstat } from 'node:fs/promises';
import { join } from 'node:path';
import { unlessMissing } from '#lib/errors';
import { linkedVolumes } from '#machine/oci/linked-volumes';
import type { ContainerInfo } from '#machine/runtime/types';
import { dataDirectory } from '#machine/volumes/records';

type Container = Pick<ContainerInfo, 'name' | 'pid' | 'labels' | 'request'>;

const namesMax = 3;

/** A volume without a mount of its own is still a link in the container. */
async function unseenVolumes({ pid, request }: Container): Promise<string[]> {
  const unseen: string[] = [];
  for (const { target, nodeVolumes } of request.mounts) {
    if (nodeVolumes === undefined) continue;
    for (const name of (await linkedVolumes(nodeVolumes.directory)).keys()) {
      const path = join(`/proc/${pid}/root`, target, nodeVolumes.subpath, name, dataDirectory);
      if ((await unlessMissing(lstat(path), 'ENOTDIR', 'ESRCH'))?.isSymbolicLink())
        unseen.push(name);
    }
  }
  return unseen;
}

/** Returns notes for the operator. */
export async function unseenVolumeNotes(containers: readonly Container[]): Promise<string[]> {
  const notes: string[] = [];
  for (const container of containers.filter(({ pid }) => pid > 0)) {
    // The names of anonymous volumes are the longest, and tell the least.
    const names = (await unseenVolumes(container)).sort((a, b) => a.length - b.length);
    if (names.length === 0) continue;
    const service = container.labels['com.docker.swarm.service.name'];
    const [subject, command] = service
      ? [`Service ${service}`, `"shoal service update --force ${service}"`]
      : [`Container ${container.name}`, `"docker restart ${container.name}" on that node`];
    const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : '';
    notes.push(
      `${subject} mounts all volumes, but DOES NOT SEE those that Docker created after its ` +
        `start: ${names.slice(0, namesMax).join(', ')}${more}. Run ${command}.`,
    );
  }
  return notes;
}
