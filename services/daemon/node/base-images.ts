/** Gives a manager's builds the loaded images of the other nodes as bases. */
import { ImageCopier, type ImageCopierDeps } from '#agent/images/image-copier';
import type { SwarmBases } from '#machine/builds/base-images';
import type { ManagerImages } from './manager-images.ts';

export interface SwarmBasesDeps extends Omit<ImageCopierDeps, 'managers'> {
  readonly managers: Pick<ManagerImages, 'locate' | 'fetch' | 'noteTags' | 'isManagerWithLeader'>;
}

export function swarmBases(deps: SwarmBasesDeps): SwarmBases {
  const { managers } = deps;
  const copier = new ImageCopier(deps);
  return {
    noteUse: (name) => managers.noteTags(name),
    find: async ({ name, hasOwn, signal, onStatus }) => {
      if (!managers.isManagerWithLeader) return undefined;
      // The swarm owns the copy, and removes it when it no longer needs it.
      const copy = { reference: name, isBuilt: true, taskId: () => '', signal, onStatus };
      const location = await copier.locate(copy);
      if (!location?.image?.isImported) return undefined;
      // A worker must not choose the base, and the silent node may be this one.
      if (!name.includes('@') && (!location.isTrusted || (hasOwn && location.mayBeOld)))
        return undefined;
      return copier.copy(copy, location);
    },
  };
}
