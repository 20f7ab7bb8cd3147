/** Decides which operations a request to back up a volume begins. Pure. */
import { ShoalError } from '#lib/errors';
import { serviceVolumes } from '#manager/scheduler/volumes/inventory';
import type { ReadTx } from '#manager/store/types';
import type { BackupRequest } from '#manager/volumes/begin';
import type { RunBackupRequest } from '#proto/gen/swarm';
import { chooseTarget, targetName } from '#proto/model/backups/targets';
import { belongTogether, configuredVolumes, methodOf } from './configured.ts';
import { isCalled, placesOf } from './places.ts';

function missing(name: string, node: string): ShoalError {
  const message = node
    ? `cannot back up volume ${name}: node ${node} has no such volume on its disk`
    : `cannot back up volume ${name}: no node has such a volume on its disk`;
  return new ShoalError('not_found', `${message}; "shoal volume ls" lists the volumes`);
}

/** One operation for each node that has a volume of the name. */
export function planRun(view: ReadTx, request: RunBackupRequest): BackupRequest[] {
  const { volumeName: name, node } = request;
  const configured = configuredVolumes(view);
  const places = placesOf(view, name, serviceVolumes(view)).filter(
    (place) => place.node !== undefined && (node === '' || isCalled(place, node)),
  );
  if (places.length === 0) throw missing(name, node);
  return places.map(({ nodeId }) => {
    const own = configured.find((one) => one.name === name && one.nodeId === nodeId);
    const group = configured.filter((one) => own !== undefined && belongTogether(one, own));
    const names = [...new Set([name, ...group.map((one) => one.name)])];
    const target = chooseTarget(view, request.target || (own?.target ?? ''), '--target');
    return { names, nodeId, target: targetName(target), isManual: true, ...methodOf(view, group) };
  });
}
