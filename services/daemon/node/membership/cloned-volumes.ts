/**
 * Sets the volumes of a clone aside when it leaves the swarm. They have the names and ids of the
 * original's, so the managers would take the clone for that machine after it has joined again.
 */
import type { Logger } from '#lib/log';
import type { Runtime } from '#machine/runtime/types';
import { asideOf, type Volume } from '#machine/volumes/records';
import { containersWith } from '#machine/volumes/volume-users';
import type { LocalVolumes } from '#machine/volumes/volumes';
import { requireOwned } from '#machine/volumes/work/rules';

export interface ClonedVolumesDeps {
  readonly log: Logger;
  readonly machine: {
    readonly runtime: Runtime;
    readonly volumes: Pick<LocalVolumes, 'list' | 'shelf'>;
  };
}

/** Options and links name a place elsewhere, which a new name for the volume would not change. */
function hasOwnData({ damage, link, options }: Volume): boolean {
  return damage === undefined && link === undefined && Object.keys(options).length === 0;
}

/** Call when the containers of tasks are gone. A volume that must keep its name loses its identity. */
export async function setClonedVolumesAside({ log, machine }: ClonedVolumesDeps): Promise<void> {
  const { runtime, volumes } = machine;
  const containers = await runtime.containers.list();
  for (const volume of await volumes.list()) {
    const { name, tracking, ownerTaskId } = volume;
    if (ownerTaskId !== '' || asideOf(volume) !== undefined) continue;
    const isUsed =
      containersWith(containers, name).length > 0 || (await volumes.shelf.hasMounts(name));
    if (isUsed || !hasOwnData(volume)) {
      await volumes.shelf.renew(name);
      continue;
    }
    // Only a volume with an id can be set aside. No manager knows this one.
    const wanted = { name, id: `${tracking?.id ?? name}-clone`, generation: 1 };
    await volumes.shelf.track(wanted, (present) => requireOwned(wanted, present, true));
    const asideName = await volumes.shelf.setAside(wanted, 'outdated', async () => undefined);
    log.warn('a volume is a copy from another node, and was set aside', { name, asideName });
  }
}
