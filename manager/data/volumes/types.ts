/** What the leader's work on volumes depends on. */
import type { Random } from '#lib/random';
import type { Client } from '#lib/rpc/types';
import type { LeaderLoopDeps } from '#manager/state/loop/leader-loop';
import type { AgentService, RepositoryAccess } from '#proto/gen/shoal';
import type { PassOutcome, PassProgress, PassRequest } from './transfer.ts';

export type VolumeAgent = Pick<
  Client<typeof AgentService>,
  | 'adoptVolumes'
  | 'stageVolumes'
  | 'pullTaskImages'
  | 'sealVolumes'
  | 'fenceVolumes'
  | 'publishVolumes'
  | 'releaseVolumes'
  | 'setAsideVolume'
  | 'removeMovedCopy'
  | 'removeStackCopy'
  | 'releaseCopy'
  | 'captureVolumes'
  | 'uploadVolume'
  | 'downloadVolume'
>;

export interface VolumeDeps extends LeaderLoopDeps {
  /** Of this leader. */
  readonly term: number;
  readonly random: Random;
  agentOf(nodeId: string): VolumeAgent;
}

export interface OperationDeps extends VolumeDeps {
  /** See `copyPass`. */
  copy(
    pass: PassRequest,
    signal: AbortSignal,
    onProgress: (progress: PassProgress) => void,
  ): Promise<PassOutcome>;
  /** Replaces the user's password, which also opens the cluster's state, by that of the nodes. */
  forNodes(access: RepositoryAccess, signal: AbortSignal): Promise<RepositoryAccess>;
  /** Resolves once the leader neither forgets nor prunes in the target's repository. */
  targetIsFree?(target: string, signal: AbortSignal): Promise<void>;
  /** Resolves once the target has the cluster's present state, or its backup has failed. */
  stateIsSaved?(target: string, signal: AbortSignal): Promise<void>;
}
