/** Lets managers save and restore volumes of this node. */

import { ShoalError } from '#lib/errors';
import { dataOf } from '#lib/rpc/stream-data';
import type { Handlers } from '#lib/rpc/types';
import type { VolumeArchives } from '#machine/volumes/volume-archives';
import {
  type AgentService,
  createBackupVolumeResponse,
  createRestoreVolumeResponse,
} from '#proto/gen/shoal';

type Calls = Pick<Handlers<typeof AgentService>, 'backupVolume' | 'restoreVolume'>;

export function archiveCalls(archives: Pick<VolumeArchives, 'backup' | 'restore'>): Calls {
  return {
    async *backupVolume({ name }, { signal }) {
      for await (const part of archives.backup(name, signal))
        yield createBackupVolumeResponse(part);
    },
    async restoreVolume(requests, { signal }) {
      const parts = requests[Symbol.asyncIterator]();
      const first = await parts.next();
      if (first.done === true) throw new ShoalError('invalid_argument', 'name a volume to restore');
      const notes = await archives.restore(first.value, dataOf(parts), signal);
      return createRestoreVolumeResponse({ notes });
    },
  };
}
