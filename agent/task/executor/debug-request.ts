/** Puts the container of `service debug` beside its target. Pure. */

import { ShoalError } from '#lib/errors';
import { definedFields } from '#lib/objects';
import type { ContainerInfo, ContainerRequest, MountRequest } from '#machine/runtime/types';

const nameFiles: readonly string[] = ['/etc/hosts', '/etc/hostname', '/etc/resolv.conf'];

function isNameFile({ target }: MountRequest): boolean {
  return nameFiles.includes(target);
}

/**
 * The container joins the processes, network and user namespace of the target, and resolves names as it does.
 * It runs as the user of the target's main process, whose /proc/PID/status is `status`. The user of
 * the spec would not do: its name is from another image, and many programs leave root at their start.
 * Errors: failed_precondition.
 */
export function besideTarget(
  request: ContainerRequest,
  target: ContainerInfo | undefined,
  status: string,
): ContainerRequest {
  const firstId = target?.request.firstId;
  const idsOf = (field: string): readonly string[] =>
    (new RegExp(`^${field}:(.*)$`, 'm').exec(status)?.[1]?.match(/\d+/g) ?? []).map((id) =>
      String(Number(id) - (firstId ?? 0)),
    );
  const [[, uid], [, gid]] = [idsOf('Uid'), idsOf('Gid')];
  if (target === undefined || uid === undefined || gid === undefined) {
    throw new ShoalError('failed_precondition', 'the task to debug has ended');
  }
  const peer = `container:${target.id}` as const;
  const names = target.request.mounts.filter(isNameFile);
  return {
    ...request,
    ...(request.user === '' ? { user: `${uid}:${gid}`, groups: idsOf('Groups') } : {}),
    hostname: target.request.hostname,
    mounts: [...request.mounts.filter((mount) => !isNameFile(mount)), ...names],
    namespaces: { pid: peer, network: peer },
    ...definedFields({ firstId }),
  };
}
