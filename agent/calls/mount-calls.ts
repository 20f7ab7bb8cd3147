/** Tells managers what a deployment's mounts would find on this node, and lets unwanted files expire. */
import { Limiter } from '#lib/limiter';
import type { Handlers } from '#lib/rpc/types';
import type { AnonymousVolumes } from '#machine/volumes/anonymous/anonymous-volumes';
import type { CarriedVolumes } from '#machine/volumes/carried/carried-volumes';
import { type FolderDisk, isOnShare } from '#machine/volumes/folder-kinds';
import type { AgentService, CarriedVolumeState } from '#proto/gen/shoal';

export interface MountCallsDeps {
  readonly carriedVolumes: Pick<CarriedVolumes, 'stateOf'>;
  readonly anonymous: Pick<AnonymousVolumes, 'writtenPaths' | 'release'>;
  readonly disk: FolderDisk;
  hasBindSource(path: string): Promise<boolean>;
}

export function mountCalls({
  carriedVolumes,
  anonymous,
  disk,
  hasBindSource,
}: MountCallsDeps): Required<
  Pick<Handlers<typeof AgentService>, 'inspectMounts' | 'findWrittenPaths' | 'releaseCopy'>
> {
  // A path on a share that hangs blocks a thread, and must not take a second one.
  const lookups = new Limiter(1);
  return {
    inspectMounts: async (request, { signal }) => {
      const missingSources: string[] = [];
      const sharedSources: string[] = [];
      for (const path of request.bindSources) {
        // In doubt, the data is on this node.
        if (await isOnShare(disk, path).catch(() => false)) sharedSources.push(path);
        // A path that cannot be examined may exist.
        const look = (): Promise<boolean> => hasBindSource(path).catch(() => true);
        if (!(await lookups.run(look, signal))) missingSources.push(path);
      }
      const volumes: CarriedVolumeState[] = [];
      for (const name of request.volumes) {
        signal.throwIfAborted();
        const state = await carriedVolumes.stateOf(name);
        if (state !== undefined) volumes.push({ name, ...state });
      }
      return { missingSources, sharedSources, volumes };
    },
    findWrittenPaths: async ({ taskId, paths }, { signal }) => ({
      paths: await anonymous.writtenPaths(taskId, paths, signal),
    }),
    releaseCopy: async ({ name, taskId }) => {
      await anonymous.release(name, taskId);
      return {};
    },
  };
}
