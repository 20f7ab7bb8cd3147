/** Makes the calls of one operation to its nodes, and keeps what they have answered. */

import { isShoalError, ShoalError } from '#lib/errors';
import { orderOf } from '#lib/restic/order';
import type { CallOptions } from '#lib/rpc/types';
import { printable } from '#lib/text/printable';
import { serviceVolumes } from '#manager/state/places/inventory';
import type { WriteTx } from '#manager/state/store/types';
import { imageTasks } from '#manager/tasks/scheduler/volumes/destination';
import { stackLabel, stackOf } from '#model/access/roles';
import {
  damagedDownload,
  noteDamage,
  reportedDamage,
  requireSoundTarget,
} from '#model/backups/damage';
import { accessOf } from '#model/backups/targets';
import { msOfTimestamp } from '#model/base/time';
import { copyLabel } from '#model/copies/names';
import { isBuilt } from '#model/images/built';
import { withCurrentLogin } from '#model/images/login';
import { holderOf, isCopy, putOperation, volumeNamesOf } from '#model/volumes/operations';
import { putTracked, trackedVolumes } from '#model/volumes/tracked';
import {
  AdoptedVolume,
  CaptureVolumesRequestStep,
  type RepositoryAccess,
  VolumeProgress,
  type VolumeRef,
  type VolumeWork,
} from '#proto/gen/shoal';
import {
  Backup,
  type Mount,
  MountType,
  type OperationVolume,
  type VolumeOperation,
  VolumeOperationKind,
} from '#proto/gen/swarm';
import { orderedOf } from './backup-order.ts';
import { keepsCopies } from './chores/plan.ts';
import { excludeMissing, includeLate, lateNames, unreportedNames } from './late-volumes.ts';
import { callMsMax, longCallMsMax, noteCharsMax, notesMax } from './limits.ts';
import { type Call, copiedVolumes, presentVolumes } from './next-step.ts';
import { reread } from './transitions.ts';
import type { OperationDeps, VolumeAgent } from './types.ts';

const { MOVE, BACKUP } = VolumeOperationKind;
const { PREPARE, FINISH, LIVE } = CaptureVolumesRequestStep;
const captureSteps = { prepare: PREPARE, finish: FINISH, live: LIVE } as const;
const snapshotIdPattern = /^[0-9a-f]{8,64}$/;

/** One call of an operation. */
export interface Attempt {
  readonly operation: VolumeOperation;
  readonly signal: AbortSignal;
  onProgress(doneBytes: number, totalBytes: number, note?: string): void;
}

function refOf({ name, id, generation }: OperationVolume): VolumeRef {
  return { name, id, generation };
}

function presentRefs(operation: VolumeOperation): VolumeRef[] {
  return presentVolumes(operation).map(({ name, presentId, presentGeneration }) => ({
    name,
    id: presentId,
    generation: presentGeneration,
  }));
}

/** What must exist on the target beforehand. A path into one of the volumes arrives with it. */
function bindSourcesOf(mounts: readonly Mount[], names: readonly string[]): string[] {
  return mounts
    .filter(({ type, bindOptions }) => type === MountType.BIND && !bindOptions?.createmountpoint)
    .map(({ source }) => source)
    .filter(
      (path) => !path.includes('{{') && !names.some((name) => path.includes(`/${name}/_data`)),
    );
}

export class OperationCalls {
  readonly notes = new Set<string>();
  /** On the leader's clock: the copy of a backup has every write before this time. */
  capturedAtMs = 0;
  readonly #deps: OperationDeps;
  /** By name. */
  readonly #adopted = new Map<string, AdoptedVolume>();

  constructor(deps: OperationDeps) {
    this.#deps = deps;
  }

  async make(call: Call, attempt: Attempt): Promise<unknown> {
    const { operation, signal } = attempt;
    const short: CallOptions = { signal, deadlineMs: callMsMax };
    const all = this.#work(operation, operation.volumes.map(refOf));
    switch (call.name) {
      case 'adopt':
        return this.#adopt(attempt);
      case 'stage':
        return this.#stage(operation, all, short);
      case 'images':
        return this.#pullImages(attempt);
      case 'pass':
      case 'last-pass':
        return this.#pass(attempt, call.name === 'last-pass');
      case 'seal':
      case 'last-seal':
        return this.#target(operation).sealVolumes(all, { signal, deadlineMs: longCallMsMax });
      case 'fence': {
        const work = this.#work(operation, presentRefs(operation));
        return this.#holder(operation).fenceVolumes(work, short);
      }
      case 'publish':
        return this.#publish(operation, short);
      case 'release':
        return this.release(operation, holderOf(operation), signal);
      case 'prepare':
      case 'live':
      case 'finish':
        return this.#capture(attempt, all, call.name, 'taskId' in call ? call.taskId : '');
      case 'download':
        return this.#download(attempt, call.volume);
      case 'upload':
        return this.#upload(attempt, call.volume);
    }
  }

  release(operation: VolumeOperation, nodeId: string, signal: AbortSignal): Promise<unknown> {
    const work = {
      ...this.#work(operation, operation.volumes.map(refOf)),
      keepsCopies: keepsCopies(this.#deps.store.view, operation),
    };
    return this.#deps.agentOf(nodeId).releaseVolumes(work, { signal, deadlineMs: callMsMax });
  }

  #work({ id }: VolumeOperation, volumes: readonly VolumeRef[]): VolumeWork {
    return { operationId: id, term: this.#deps.term, volumes, keepsCopies: false };
  }

  #holder(operation: VolumeOperation): VolumeAgent {
    return this.#deps.agentOf(holderOf(operation));
  }

  #target({ toNodeId }: VolumeOperation): VolumeAgent {
    return this.#deps.agentOf(toNodeId);
  }

  /** Asks the owner for the volumes that it has never reported. Returns the operation afterwards. */
  async #excludeMissing({ operation, signal }: Attempt): Promise<VolumeOperation> {
    const { store } = this.#deps;
    const unreported = unreportedNames(store.view, operation);
    const missing: string[] = [];
    for (const ref of presentRefs(operation).filter(({ name }) => unreported.includes(name))) {
      const request = { work: this.#work(operation, [ref]), newIds: [], isExclusive: false };
      try {
        await this.#holder(operation).adoptVolumes(request, { signal, deadlineMs: longCallMsMax });
      } catch (error) {
        if (!isShoalError(error, 'not_found')) throw error;
        missing.push(ref.name);
      }
    }
    if (missing.length === 0) return operation;
    return store.update((tx) => excludeMissing(tx, reread(tx, operation), missing));
  }

  async #adopt(attempt: Attempt): Promise<void> {
    const { store, clock, random } = this.#deps;
    const { signal } = attempt;
    const seen = await this.#excludeMissing(attempt);
    const include = (tx: WriteTx): VolumeOperation =>
      includeLate(tx, reread(tx, seen), { nowMs: clock.now(), random });
    const operation = lateNames(store.view, seen).length > 0 ? await store.update(include) : seen;
    const refs = presentRefs(operation);
    const newIds = refs
      .map(({ id }) => id)
      .filter((id) => trackedVolumes.get(store.view, id)?.isAdopted === false);
    const { volumes } = await this.#holder(operation).adoptVolumes(
      { work: this.#work(operation, refs), newIds, isExclusive: operation.kind !== BACKUP },
      { signal, deadlineMs: longCallMsMax },
    );
    for (const [index, { name }] of refs.entries()) {
      this.#adopted.set(name, volumes[index] ?? AdoptedVolume.create());
    }
    for (const note of volumes.flatMap(({ notes }) => notes)) this.#note(note);
    if (newIds.length === 0) return;
    await store.update((tx) => {
      for (const record of newIds.flatMap((id) => trackedVolumes.get(tx, id) ?? [])) {
        putTracked(tx, { ...record, isAdopted: true });
      }
    });
  }

  /** A volume that no node can describe gets the labels that its service would give it. */
  #stage(operation: VolumeOperation, work: VolumeWork, options: CallOptions): Promise<unknown> {
    const inventory = serviceVolumes(this.#deps.store.view);
    const volumes = operation.volumes.map(({ name, backup }) => {
      const adopted = this.#adopted.get(name);
      const mount = inventory.find((one) => one.name === name)?.mount;
      const { copyId, stack } = operation;
      const ofCopy = copyId === '' ? {} : { [copyLabel]: copyId, [stackLabel]: stack };
      return AdoptedVolume.create({
        labels: { ...(adopted?.labels ?? mount?.volumeOptions?.labels), ...ofCopy },
        sizeBytes: backup?.sizeBytes ?? adopted?.sizeBytes ?? 0,
      });
    });
    const isNew = operation.volumes.some((one) => isCopy(one) && one.presentId === '');
    const mayReplace = operation.kind !== MOVE && !isNew;
    return this.#target(operation).stageVolumes({ work, volumes, mayReplace }, options);
  }

  async #pullImages({ operation, signal }: Attempt): Promise<void> {
    const names = volumeNamesOf(operation);
    const tasks = imageTasks(this.#deps.store.view, operation.fromNodeId, names);
    const pulled = new Set<string>();
    for (const task of tasks) {
      const service = this.#deps.store.view.service.get(task.serviceId);
      const { id, spec } = withCurrentLogin(task, service);
      const { image = '', mounts = [], pullOptions } = spec?.container ?? {};
      const mountedImages = mounts
        .filter(({ type, source }) => type === MountType.IMAGE && !source.includes('{{'))
        .map(({ source }) => source);
      const bindSources = bindSourcesOf(mounts, names);
      const key = JSON.stringify([image, mountedImages, bindSources]);
      if (image === '' || pulled.has(key)) continue;
      pulled.add(key);
      await this.#target(operation).pullTaskImages(
        {
          taskId: id,
          image,
          mountedImages,
          bindSources,
          stack: stackOf(task.serviceAnnotations),
          isBuilt: isBuilt(task.serviceAnnotations, image),
          spareBytes: 0,
          registryAuth: pullOptions?.registryAuth ?? '',
        },
        { signal, deadlineMs: longCallMsMax },
      );
    }
  }

  async #pass({ operation, signal, onProgress }: Attempt, isLast: boolean): Promise<void> {
    const work = this.#work(operation, copiedVolumes(operation).map(refOf));
    const pass = { work, from: operation.fromNodeId, to: operation.toNodeId, isLast };
    const { notes } = await this.#deps.copy(pass, signal, ({ doneBytes, totalBytes }) =>
      onProgress(doneBytes, totalBytes),
    );
    // An earlier pass notes what was true only while the tasks ran.
    if (isLast) for (const note of notes) this.#note(note);
  }

  #publish(operation: VolumeOperation, options: CallOptions): Promise<unknown> {
    const { view } = this.#deps.store;
    const refs = operation.volumes.map((volume) => ({
      ...refOf(volume),
      generation: trackedVolumes.get(view, volume.id)?.generation ?? volume.generation + 1,
    }));
    return this.#target(operation).publishVolumes({ work: this.#work(operation, refs) }, options);
  }

  async #capture(
    attempt: Attempt,
    work: VolumeWork,
    name: keyof typeof captureSteps,
    taskId: string,
  ): Promise<void> {
    const { operation, signal } = attempt;
    const { clock } = this.#deps;
    const startMs = clock.now();
    const before = name === 'finish' ? '' : operation.before;
    const request = { work, step: captureSteps[name], before, taskId };
    await this.#follow(this.#holder(operation).captureVolumes(request, { signal }), attempt);
    // The clocks of nodes may differ, and the backups of a volume that moves must stay in order.
    this.capturedAtMs = Math.floor(name === 'live' ? clock.now() : startMs);
  }

  async #download(attempt: Attempt, volume: OperationVolume): Promise<void> {
    const { operation, signal } = attempt;
    const request = {
      work: this.#work(operation, [refOf(volume)]),
      repository: await this.#access(volume.backup?.target || operation.target, attempt),
      backupId: volume.backup?.id ?? '',
    };
    const stream = this.#target(operation).downloadVolume(request, { signal });
    await this.#transfer(request.repository.target, stream, attempt, volume.backup);
  }

  async #upload(attempt: Attempt, volume: OperationVolume): Promise<void> {
    const { operation, signal, onProgress } = attempt;
    const { store } = this.#deps;
    onProgress(0, 0, "saving the cluster's state");
    await this.#deps.stateIsSaved?.(operation.target, signal);
    const { lastBackup } = trackedVolumes.get(store.view, volume.id) ?? {};
    const request = {
      work: this.#work(operation, [refOf(volume)]),
      repository: await this.#access(operation.target, attempt),
      clusterId: store.view.cluster.all()[0]?.id ?? '',
      capturedAtMs: Math.floor(msOfTimestamp(operation.capturedAt)),
      afterOrder: lastBackup ? Math.floor(orderOf(orderedOf(lastBackup))) : 0,
      isManual: operation.isManual,
    };
    const stream = this.#holder(operation).uploadVolume(request, { signal });
    const { backupId, backupOrder, totalBytes } = await this.#transfer(
      operation.target,
      stream,
      attempt,
    );
    requireSoundTarget(store.view, operation.target);
    if (!snapshotIdPattern.test(backupId)) {
      throw new ShoalError('internal', 'the node did not name the backup that it has made');
    }
    const backup = Backup.create({
      id: backupId,
      target: operation.target,
      time: operation.capturedAt,
      volumeId: volume.id,
      volumeName: volume.name,
      hostname: operation.fromHostname,
      operationId: operation.id,
      sizeBytes: totalBytes,
      order: backupOrder,
    });
    await store.update((tx) => {
      const stored = reread(tx, operation);
      const volumes = stored.volumes.map((one) =>
        one.id === volume.id ? { ...one, backup } : one,
      );
      putOperation(tx, { ...stored, volumes });
    });
  }

  async #access(target: string, { signal, onProgress }: Attempt): Promise<RepositoryAccess> {
    onProgress(0, 0, `waiting for the cleanup of target ${target}`);
    await this.#deps.targetIsFree?.(target, signal);
    onProgress(0, 0);
    return this.#deps.forNodes(accessOf(this.#deps.store.view, target), signal);
  }

  /** Like `#follow`. Damage that the node finds outlasts the operation. A download has a `backup`. */
  async #transfer(
    target: string,
    stream: AsyncIterable<VolumeProgress>,
    attempt: Attempt,
    backup?: Backup,
  ): Promise<VolumeProgress> {
    const { store, clock } = this.#deps;
    return this.#follow(stream, attempt).catch(async (error: unknown) => {
      const damage = reportedDamage(error);
      if (damage === undefined) throw error;
      await store.update((tx) => noteDamage(tx, target, damage, clock.now(), backup?.id));
      throw backup ? damagedDownload(store.view, attempt.operation, backup, damage) : error;
    });
  }

  /** Returns the last message. */
  async #follow(stream: AsyncIterable<VolumeProgress>, attempt: Attempt): Promise<VolumeProgress> {
    let last = VolumeProgress.create();
    for await (const progress of stream) {
      last = progress;
      attempt.onProgress(last.doneBytes, last.totalBytes, printable(last.note, noteCharsMax));
    }
    return last;
  }

  #note(note: string): void {
    if (this.notes.size < notesMax) this.notes.add(printable(note, noteCharsMax));
  }
}
