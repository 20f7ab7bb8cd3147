/** The volumes of a fake backend, kept in its `volumeFacts`. */

import { ShoalError } from '#lib/errors';
import type { VolumeWatcher } from '#machine/volumes/volumes';
import type { Backend, VolumeInfo } from '../backend.ts';

export function fakeVolumes(backend: { volumeFacts: VolumeInfo[] }): Backend['localVolumes'] {
  const inspect: Backend['localVolumes']['inspect'] = async (wanted) => {
    const found = backend.volumeFacts.find(({ name }) => name === wanted);
    if (found === undefined) throw new ShoalError('not_found', `get ${wanted}: no such volume`);
    return { ...found, driver: 'local', ownerTaskId: '' };
  };
  const watchers = new Set<VolumeWatcher>();
  return {
    inspect,
    watch: (watcher) => {
      watchers.add(watcher);
      return () => watchers.delete(watcher);
    },
    create: async ({ name, labels, options }) => {
      if (!backend.volumeFacts.some((volume) => volume.name === name)) {
        const mountpoint = `/v/${name}/_data`;
        const createdAt = '2026-01-01T00:00:00Z';
        const made = { name, driver: 'local', mountpoint, createdAt, labels, options };
        backend.volumeFacts = [...backend.volumeFacts, made];
        for (const watcher of watchers) watcher({ action: 'create', name });
      }
      return inspect(name);
    },
    remove: async (name, usedBy) => {
      await inspect(name);
      if (usedBy.length > 0) {
        const reason = `volume is in use - [${usedBy.join(', ')}]`;
        throw new ShoalError('already_exists', `remove ${name}: ${reason}`);
      }
      backend.volumeFacts = backend.volumeFacts.filter((volume) => volume.name !== name);
      for (const watcher of watchers) watcher({ action: 'destroy', name });
    },
    bytes: async ({ name }) => name.length,
  };
}
