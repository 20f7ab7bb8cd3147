/** The calls with which the leader moves, restores and backs up the volumes of this node. */
import type { Clock } from '#lib/clock';
import { diskProblemOf, isSystemError } from '#lib/disk/problem';
import { explain, ShoalError } from '#lib/errors';
import type { Handlers } from '#lib/rpc/types';
import type { Mask } from '#lib/text/mask';
import { refuseMalformedVolume, refuseMalformedWork } from '#machine/volumes/work/rules';
import type { Work } from '#machine/volumes/work/types';
import type { CaptureRequest, VolumeWork } from '#machine/volumes/work/volume-work';
import {
  type AgentService,
  CaptureVolumesRequestStep,
  createAdoptVolumesResponse,
  createSetAsideVolumeResponse,
  createVolumeWorkResponse,
  type RepositoryAccess,
  type VolumeProgress,
  type VolumeWorkResponse,
} from '#proto/gen/shoal';
import { progressOf, type ReportingWork } from './progress.ts';

type All = Handlers<typeof AgentService>;
type StepCalls = Required<
  Pick<
    All,
    | 'adoptVolumes'
    | 'measureRoom'
    | 'removeStackCopy'
    | 'stageVolumes'
    | 'sealVolumes'
    | 'fenceVolumes'
    | 'publishVolumes'
    | 'releaseVolumes'
    | 'setAsideVolume'
    | 'removeMovedCopy'
  >
>;
type BackupCalls = Required<Pick<All, 'captureVolumes' | 'uploadVolume' | 'downloadVolume'>>;

const steps: ReadonlyMap<CaptureVolumesRequestStep, CaptureRequest['step']> = new Map([
  [CaptureVolumesRequestStep.PREPARE, 'prepare'],
  [CaptureVolumesRequestStep.FINISH, 'finish'],
  [CaptureVolumesRequestStep.LIVE, 'live'],
]);

/** Undefined for a task that this node does not know. */
type MaskOf = (taskId: string) => Mask | undefined;

export function workCalls(node: VolumeWork, clock: Clock, maskOf: MaskOf): StepCalls & BackupCalls {
  return { ...stepCalls(node), ...backupCalls(node, clock, maskOf) };
}

function stepCalls(node: VolumeWork): StepCalls {
  const done = (step: Promise<void>): Promise<VolumeWorkResponse> =>
    explained(step).then(() => createVolumeWorkResponse({}));
  return {
    async adoptVolumes(request, { signal }) {
      const volumes = await explained(
        node.adopt(refuseMalformedWork(request.work), request, signal),
      );
      return createAdoptVolumesResponse({ volumes: volumes.map((one) => ({ notes: [], ...one })) });
    },
    measureRoom: async () => ({ roomBytes: await node.roomBytes() }),
    removeStackCopy: ({ copyId }) => done(node.removeStackCopy(copyId)),
    stageVolumes: async ({ work, volumes, mayReplace }) =>
      done(node.stage(refuseMalformedWork(work), volumes, mayReplace)),
    sealVolumes: async (work) => done(node.seal(refuseMalformedWork(work))),
    fenceVolumes: async (work) => done(node.fence(refuseMalformedWork(work))),
    publishVolumes: async ({ work }) => done(node.publish(refuseMalformedWork(work))),
    releaseVolumes: async (work) =>
      done(node.release(refuseMalformedWork(work).operationId, work.keepsCopies)),
    async setAsideVolume({ volume, isMoved }) {
      const asideName = await explained(node.setAside(refuseMalformedVolume(volume), isMoved));
      return createSetAsideVolumeResponse({ asideName });
    },
    removeMovedCopy: async ({ volume, asideName }) =>
      done(node.removeMovedCopy(refuseMalformedVolume(volume), asideName)),
  };
}

function backupCalls(node: VolumeWork, clock: Clock, maskOf: MaskOf): BackupCalls {
  const stream = (signal: AbortSignal, run: ReportingWork): AsyncIterable<VolumeProgress> =>
    progressOf(clock, signal, (...args) => explained(run(...args)));
  return {
    captureVolumes: (request, context) =>
      stream(context.signal, async (signal, onProgress) => {
        const step = steps.get(request.step);
        if (step === undefined)
          throw new ShoalError('unimplemented', `unknown step ${request.step}`);
        const work = refuseMalformedWork(request.work);
        const wanted = { ...request, step, mask: maskOf(request.taskId) };
        return { capturedAtMs: await node.capture(work, wanted, signal, onProgress) };
      }),
    uploadVolume: (request, context) =>
      stream(context.signal, async (signal, onProgress) => {
        const { work, name, repository } = transferOf(request);
        const {
          id,
          sizeBytes,
          order = 0,
        } = await node.upload(work, name, { ...request, repository }, signal, onProgress);
        return { backupId: id, backupOrder: order, doneBytes: sizeBytes, totalBytes: sizeBytes };
      }),
    downloadVolume: (request, context) =>
      stream(context.signal, async (signal, onProgress) => {
        const { work, name, repository } = transferOf(request);
        await node.download(
          work,
          name,
          { repository, snapshotId: request.backupId },
          signal,
          onProgress,
        );
        return {};
      }),
  };
}

function transferOf(request: {
  readonly work?: Work | undefined;
  readonly repository?: RepositoryAccess | undefined;
}): { work: Work; name: string; repository: RepositoryAccess } {
  const work = refuseMalformedWork(request.work);
  const { repository } = request;
  const [volume, ...others] = work.volumes;
  if (volume !== undefined && others.length === 0 && repository !== undefined) {
    return { work, name: volume.name, repository };
  }
  throw new ShoalError('invalid_argument', 'the call must name one volume and a repository');
}

/** An error of the disk would otherwise reach the user as an internal one, without its reason. */
export async function explained<T>(step: Promise<T>): Promise<T> {
  try {
    return await step;
  } catch (cause) {
    if (!isSystemError(cause)) throw cause;
    const code = diskProblemOf(cause) === 'full' ? 'resource_exhausted' : 'unavailable';
    throw new ShoalError(code, `the disk of the node refuses the step: ${explain(cause)}`, {
      cause,
    });
  }
}
