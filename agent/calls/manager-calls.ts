/** The calls that a node answers for managers: volumes, images, logs, exec, verification, the edge. */

import type { Handlers } from '#lib/rpc/types';
import { fileCalls } from '#machine/containers/archive/file-calls';
import type { ContainerNetworks } from '#machine/network/container-networks';
import type { Runtime } from '#machine/runtime/types';
import { containerIdOf } from '#model/base/container-ids';
import { isTerminal } from '#model/base/task-state';
import type { AgentService } from '#proto/gen/shoal';
import type { NodeEdge } from '../edge/edge.ts';
import { imageCalls } from '../images/image-calls.ts';
import { tagCalls } from '../images/tag-calls.ts';
import { taskImageCalls } from '../images/task-images.ts';
import { historyCalls } from '../logs/history-calls.ts';
import { logCalls } from '../logs/log-calls.ts';
import type { DependencyStore } from '../secrets/dependency-store.ts';
import type { NodeTables } from '../tables/tables.ts';
import type { OneOffUsers } from '../task/executor/one-off-users.ts';
import type { AgentDeps } from '../types.ts';
import { transferCalls } from '../volumes/transfer-calls.ts';
import { workCalls } from '../volumes/work-calls.ts';
import type { AssignedTask } from '../worker/worker.ts';
import { mountCalls } from './mount-calls.ts';
import { portCalls } from './port-calls.ts';
import { type TaskCallsDeps, taskCalls } from './task-calls.ts';
import { verifyCalls } from './verify-calls.ts';
import { archiveCalls } from './volume-calls.ts';

export interface ManagerCallsDeps extends AgentDeps {
  readonly runtime: Runtime;
  readonly tables: NodeTables;
  readonly edge: Pick<NodeEdge, 'serve'>;
  readonly dependencies: Pick<DependencyStore, 'maskOf'>;
  readonly oneOffUsers: OneOffUsers;
  readonly networks: () => ContainerNetworks | undefined;
  readonly tasks: () => readonly AssignedTask[];
  /** Resolves when the agent has resumed its tasks. */
  readonly whenStarted: (signal: AbortSignal) => Promise<void>;
}

export function managerCalls(
  nodeId: string,
  deps: ManagerCallsDeps,
): Handlers<typeof AgentService> {
  const { volumes, volumeArchives, volumeWork, containers } = deps.machine;
  const isActive = (taskId: string): boolean =>
    deps.tasks().some(({ task, status }) => task.id === taskId && !isTerminal(status.state));
  const hasBindSource = async (path: string): Promise<boolean> =>
    (await deps.disk.stat((await volumes.binds.resolve(path)).source)) !== undefined;
  const maskOf = (taskId: string) => {
    const found = deps.tasks().find(({ task }) => task.id === taskId);
    return found && deps.dependencies.maskOf(found.task);
  };
  const network: TaskCallsDeps['network'] = { find: (id) => deps.networks()?.find(id) };
  return {
    ...deps.daemonCalls,
    ...archiveCalls(volumeArchives),
    ...mountCalls({
      carriedVolumes: deps.machine.taskFiles.carriedVolumes,
      anonymous: volumes.anonymous,
      disk: deps.disk,
      hasBindSource,
    }),
    ...workCalls(volumeWork, deps.clock, maskOf),
    ...transferCalls(volumeWork, deps.clock),
    ...imageCalls(deps.runtime.content, deps.clock),
    ...tagCalls(deps.runtime, deps.clock),
    ...taskImageCalls({ ...deps, imageGate: deps.machine.imageGate, hasBindSource }),
    ...logCalls({ ...deps, containers: deps.runtime.containers, containerIdOf, isActive }),
    ...historyCalls(deps.runtime.logHistory),
    ...taskCalls({ ...deps, containerIdOf, nodeId, network }),
    ...portCalls({ ...deps, containerIdOf, nodeId }),
    ...fileCalls({ ...deps, containerIdOf, files: containers.files }),
    ...verifyCalls(deps),
    serveEdge: (updates, context) => deps.edge.serve(updates, context),
  };
}
