/** Begins the backup of volumes. `manager/data/volumes/` carries it out, as it does a move. */
import {
  beginOperation,
  between,
  presentVolume,
  refuseBusy,
  refuseHeir,
} from '#manager/data/volumes/begin';
import { identify, type Moment } from '#manager/data/volumes/identity';
import { requireAble, volumesText } from '#manager/data/volumes/nodes';
import type { WriteTx } from '#manager/state/store/types';
import { isLost } from '#model/node/basics';
import { type VolumeOperation, VolumeOperationKind } from '#proto/gen/swarm';

export interface BackupRequest {
  readonly names: readonly string[];
  readonly nodeId: string;
  readonly target: string;
  /** `pause`, `stop` or `none`. */
  readonly quiesce: string;
  readonly before: string;
  readonly beforeService?: string;
  readonly isManual?: boolean;
}

export function beginBackup(tx: WriteTx, request: BackupRequest, moment: Moment): VolumeOperation {
  const { names, nodeId, target, quiesce, before, beforeService = '', isManual = false } = request;
  const what = `cannot back up ${volumesText(names)}`;
  if (isLost(tx.node.get(nodeId))) refuseHeir(tx, names, nodeId, what);
  const node = requireAble(tx, nodeId, quiesce === 'none' ? ['restic'] : ['restic', 'rsync'], what);
  refuseBusy(tx, names, [nodeId], what);
  const volumes = names.map((name) => presentVolume(identify(tx, node, name, moment)));
  const fields = {
    kind: VolumeOperationKind.BACKUP,
    ...between(node, node),
    target,
    quiesce,
    before,
    beforeService,
    isManual,
  };
  return beginOperation(tx, fields, volumes, what, moment);
}
