/** The parts of a machine that an agent uses, on any runtime and without standalone containers. */

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { syncFileSystem } from '#lib/files/sync';
import { ContainerFiles } from '../containers/container-files.ts';
import { Presence } from '../containers/standalone/presence.ts';
import { TaskFiles } from '../containers/task-files.ts';
import type { NetworksDeps, NetworksOptions } from '../network/attachment/networks-deps.ts';
import { Networks } from '../network/networks.ts';
import type { Runtime } from '../runtime/types.ts';
import { VolumeArchives } from '../volumes/volume-archives.ts';
import { LocalVolumes } from '../volumes/volumes.ts';

export async function openBareMachine(
  options: NetworksOptions,
  deps: Omit<NetworksDeps, 'presence'> & { readonly runtime: Runtime },
) {
  const { runtime } = deps;
  await mkdir(options.execRoot, { recursive: true });
  const presence = new Presence(
    () => undefined,
    () => [],
  );
  const networks = await Networks.open(options, { ...deps, presence: () => presence });
  const volumes = new LocalVolumes({ directory: join(options.dataRoot, 'volumes') }, deps);
  const tasks = () => networks.swarm?.tasks().map(({ task }) => task) ?? [];
  const files = new ContainerFiles({ ...deps, holdVolumes: (names) => volumes.hold(names) });
  return {
    ...{ runtime, networks, volumes },
    volumeArchives: new VolumeArchives({ runtime, volumes, tasks, sync: syncFileSystem }),
    containers: { files },
    taskFiles: new TaskFiles(options, { ...deps, volumes }),
    standalone: { presence },
  };
}
