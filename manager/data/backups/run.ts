/** Decides which operations a request to back up a volume begins. Pure. */
import { ShoalError } from '#lib/errors';
import { isUnusedCopy } from '#manager/data/volumes/guard';
import { serviceVolumes } from '#manager/state/places/inventory';
import type { ReadTx } from '#manager/state/store/types';
import { chooseTarget, targetName } from '#model/backups/targets';
import type { RunBackupRequest, UnusedVolume } from '#proto/gen/swarm';
import type { BackupRequest } from './begin.ts';
import { belongTogether, configuredVolumes, methodOf } from './configured.ts';
import { isCalled, placesOf } from './places.ts';

function missing(name: string, node: string): ShoalError {
  const message = node
    ? `cannot back up volume ${name}: node ${node} has no such volume on its disk`
    : `cannot back up volume ${name}: no node has such a volume on its disk`;
  return new ShoalError('not_found', `${message}; "shoal volume ls" lists the volumes`);
}

function onlyUnused({ name, hostname }: UnusedVolume): ShoalError {
  const message = `cannot back up volume ${name}: no node of the swarm has the data of its replicas`;
  return new ShoalError(
    'failed_precondition',
    `${message}; "--node ${hostname}" backs up the unused volume of that name there`,
  );
}

export interface RunPlan {
  readonly requests: readonly BackupRequest[];
  readonly unused: readonly UnusedVolume[];
}

/** One operation for each node that has a volume of the name. An unused copy needs its node named. */
export function planRun(view: ReadTx, request: RunBackupRequest): RunPlan {
  const { volumeName: name, node } = request;
  const [configured, inventory] = [configuredVolumes(view), serviceVolumes(view)];
  const presentOf = (one: string): UnusedVolume[] =>
    placesOf(view, one, inventory)
      .filter((place) => place.node !== undefined && (node === '' || isCalled(place, node)))
      .map(({ nodeId, hostname }) => ({ name: one, nodeId, hostname }));
  const isLeftOut = (volume: UnusedVolume): boolean =>
    node === '' && isUnusedCopy(view, volume, inventory);
  const claims = inventory.filter((one) => one.name === name);
  if (claims.length > 0 && claims.every(({ service }) => service.copyId !== '')) {
    const why = 'it belongs to a copy of a stack; "shoal volume backup" saves it to a file';
    throw new ShoalError('failed_precondition', `cannot back up volume ${name}: ${why}`);
  }
  const places = presentOf(name);
  if (places[0] === undefined) throw missing(name, node);
  if (places.every(isLeftOut)) throw onlyUnused(places[0]);
  const requests = places
    .filter((place) => !isLeftOut(place))
    .map(({ nodeId }) => {
      const own = configured.find((one) => one.name === name && one.nodeId === nodeId);
      const group = configured.filter((one) => own !== undefined && belongTogether(one, own));
      const names = [...new Set([name, ...group.map((one) => one.name)])];
      const target = targetName(
        chooseTarget(view, request.target || (own?.target ?? ''), '--target'),
      );
      return { names, nodeId, target, isManual: true, ...methodOf(view, group) };
    });
  const allNames = new Set(requests.flatMap(({ names }) => names));
  return { requests, unused: [...allNames].flatMap(presentOf).filter(isLeftOut) };
}
