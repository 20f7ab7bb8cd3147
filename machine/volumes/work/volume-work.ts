/**
 * The node's part of moves, restores and backups. The leader drives them with calls that it may
 * repeat at any time. What a call has acknowledged holds after a power cut, and only the expiry of
 * a moved copy deletes the data of a volume.
 */

import { explain, messageOf, ShoalError } from '#lib/errors';
import { installAdvice } from '#lib/process/install';
import type { Repositories, Repository, Snapshot } from '#lib/restic/types';
import { sha256Hex } from '#lib/sha256';
import { printable } from '#lib/text/printable';
import { copyLabel } from '#model/copies/names';
import type { ContainerInfo } from '../../runtime/types.ts';
import type { TreeCopier } from '../copy/types.ts';
import { recordOf, type Volume } from '../records.ts';
import { type BeforeRequest, runBefore } from './before.ts';
import { Captures, requireCopier } from './captures.ts';
import { Copies } from './copies.ts';
import type { NamedVolume } from './fences.ts';
import { Freezer } from './freezer.ts';
import { Operations } from './operations.ts';
import { isCopyOf, namesOf, requireOwned, requireRenamable, volumeIn } from './rules.ts';
import { withSources } from './sources.ts';
import { Staging, withFences } from './staging.ts';
import type { OnProgress, UseDirectory, VolumeFacts, Work, WorkDeps } from './types.ts';
import { anonymousData, containersUsing, isAlive, refuseStandalone, requireIdle } from './users.ts';

export interface CaptureRequest extends BeforeRequest {
  readonly step: 'prepare' | 'finish' | 'live';
}

export interface UploadRequest {
  readonly repository: Repository;
  readonly clusterId: string;
  readonly capturedAtMs: number;
  readonly afterOrder?: number;
  readonly isManual?: boolean;
}

export interface ProgramVersions {
  readonly rsyncVersion: string;
  readonly resticVersion: string;
  readonly rsyncError?: string;
  readonly resticError?: string;
}

/** A program that has worked keeps its version: its next use reports the error, if that lasts. */
async function versionOf(
  program: { version(): Promise<string | undefined> } | undefined,
  before: string,
): Promise<readonly [version: string, error: string]> {
  try {
    return [(await program?.version()) ?? '', ''];
  } catch (error) {
    return [before, before === '' ? messageOf(error) : ''];
  }
}

export class VolumeWork {
  readonly #deps: WorkDeps;
  readonly #operations: Operations;
  readonly #copies: Copies;
  readonly #staging: Staging;
  readonly #freezer: Freezer;
  readonly #captures: Captures;
  #versions: ProgramVersions = { rsyncVersion: '', resticVersion: '' };

  private constructor(deps: WorkDeps) {
    this.#deps = deps;
    this.#operations = new Operations(deps.fences);
    this.#copies = new Copies(deps);
    this.#staging = new Staging(this.#copies, deps);
    this.#freezer = new Freezer(deps);
    this.#captures = new Captures(this.#copies, this.#freezer, deps);
  }

  /** Begins to thaw and to delete what an earlier run has left. */
  static async open(deps: WorkDeps): Promise<VolumeWork> {
    const work = new VolumeWork(deps);
    work.#freezer.thawLeftovers();
    await work.#copies.discardLeftovers();
    return work;
  }

  /** Call after the calls have ended. Fences and staged copies stay. */
  stop(): Promise<void> {
    return this.#freezer.stop();
  }

  /** Throws `failed_precondition` on a node that cannot copy. */
  get copier(): TreeCopier {
    return requireCopier(this.#deps);
  }

  /** The operations that the leader has to release. */
  get operationIds(): readonly string[] {
    return this.#deps.fences.operationIds;
  }

  /** Calls `listener` when an operation or a fence may have changed, until the result is called. */
  watch(listener: () => void): () => void {
    return this.#deps.fences.watch(listener);
  }

  /** As of the last `lookForPrograms`. */
  get versions(): ProgramVersions {
    return this.#versions;
  }

  /** The programs may have been installed or removed. Never rejects. */
  async lookForPrograms(): Promise<void> {
    const { treeCopier, repositories } = this.#deps;
    const before = this.#versions;
    const [[rsyncVersion, rsyncError], [resticVersion, resticError]] = await Promise.all([
      versionOf(treeCopier, before.rsyncVersion),
      versionOf(repositories, before.resticVersion),
    ]);
    this.#versions = { rsyncVersion, resticVersion, rsyncError, resticError };
  }

  /**
   * Checks that the node owns the volumes, and stores the ids in `newIds`. `isExclusive`: their data
   * is going to leave or be replaced.
   */
  async adopt(
    work: Work,
    { newIds, isExclusive }: { readonly newIds: readonly string[]; readonly isExclusive: boolean },
    signal: AbortSignal,
  ): Promise<readonly VolumeFacts[]> {
    const { volumes, volumeHost } = this.#deps;
    const check = (wanted: NamedVolume, present: Volume | undefined): Volume =>
      requireOwned(wanted, present, newIds.includes(wanted.id));
    const adopted = await this.#operations.step(work, async () => {
      for (const wanted of work.volumes) {
        const volume = check(wanted, await volumes.find(wanted.name));
        // The fence of another volume's operation means that this copy may be outdated.
        if (volume.tracking?.id !== wanted.id) volumes.shelf.refuseFenced(wanted.name, volume);
        if (isExclusive) requireRenamable(volume, await volumes.shelf.hasMounts(wanted.name));
      }
      if (isExclusive) await refuseStandalone(this.#deps, namesOf(work));
      const all: Volume[] = [];
      for (const wanted of work.volumes) {
        all.push(await volumes.shelf.track(wanted, (present) => check(wanted, present)));
      }
      return all;
    });
    const facts: VolumeFacts[] = [];
    for (const volume of adopted) {
      const measure = async (): Promise<number> =>
        (await volumeHost?.measure(volume.mountpoint, signal)) ?? 0;
      const notes = await anonymousData(this.#deps, volume.name, isExclusive);
      const release = await volumes.hold([volume.name], 'read');
      const sizeBytes = await measure().finally(release);
      facts.push({
        labels: recordOf(volume).labels,
        sizeBytes,
        ...(notes.length > 0 && { notes }),
      });
    }
    return facts;
  }

  stage(work: Work, facts: readonly VolumeFacts[], mayReplace: boolean): Promise<void> {
    return this.#operations.step(work, () => this.#staging.stage(work, facts, mayReplace));
  }

  /**
   * Lets `write` make a pass into the staged copy, which is then no longer sealed. The copy can be
   * sealed once `write` has resolved. Its signal also aborts when the disk is nearly full.
   */
  stagedDirectory<T>(
    work: Work,
    name: string,
    signal: AbortSignal,
    write: UseDirectory<T>,
  ): Promise<T> {
    return this.#operations.activity(
      work,
      { key: `staged/${name}`, signal },
      () => this.#staging.open(work, volumeIn(work, name).name),
      async (directory, either) => {
        const result = await this.#copies.whileRoom([name], either, (limited) =>
          write(directory, limited),
        );
        this.#staging.notePass(work.operationId, name, true);
        return result;
      },
    );
  }

  /** Lets `read` make a pass from the volume. The last pass needs the operation's fence. */
  sourceDirectory<T>(
    work: Work,
    name: string,
    { isLast }: { readonly isLast: boolean },
    signal: AbortSignal,
    read: UseDirectory<T>,
  ): Promise<T> {
    const { operationId } = work;
    const check = async (): Promise<NamedVolume> => {
      const wanted = volumeIn(work, name);
      if (!isLast) return wanted;
      if (this.#deps.fences.find(operationId)?.fenced.some((one) => one.name === name) !== true) {
        throw new ShoalError(
          'failed_precondition',
          `operation ${operationId} has not fenced volume ${name}`,
        );
      }
      await requireIdle(this.#deps, [name]);
      return wanted;
    };
    return this.#operations.activity(
      work,
      { key: `source/${name}`, signal },
      check,
      (wanted, either) =>
        withSources([wanted], this.#deps, ([source]) => read(source?.directory ?? '', either)),
    );
  }

  seal(work: Work): Promise<void> {
    return this.#operations.step(work, async () => {
      const keys = namesOf(work).map((name) => `staged/${name}`);
      const isWriting = (key: string): boolean => keys.includes(key);
      await this.#operations.interrupt(work.operationId, 'the copy is being sealed', isWriting);
      await this.#staging.seal(work);
    });
  }

  /** Fails with `unavailable` while something can still write. The fence then stays. */
  fence(work: Work): Promise<void> {
    const { fences, volumes } = this.#deps;
    const { operationId, term } = work;
    const check = async (): Promise<void> => {
      for (const wanted of work.volumes) requireOwned(wanted, await volumes.find(wanted.name));
    };
    return this.#operations.step(work, async () => {
      await check();
      await fences.change(operationId, (note) => withFences({ ...note, term }, work.volumes));
      await requireIdle(this.#deps, namesOf(work));
    });
  }

  /** Turns the sealed copies into the volumes, and ends the operation on this node. */
  publish(work: Work): Promise<void> {
    return this.#operations.inTurn(work.operationId, async () => {
      await this.#staging.publish(work);
      await this.#release(work.operationId);
    });
  }

  /** Thaws the operation's containers, lifts its fences, and deletes its copies or keeps them. */
  release(operationId: string, keepsCopies = false): Promise<void> {
    return this.#operations.inTurn(operationId, () => this.#release(operationId, keepsCopies));
  }

  async #release(operationId: string, keepsCopies = false): Promise<void> {
    const { treeCopier, fences, log } = this.#deps;
    await this.#operations.close(operationId);
    await this.#freezer.thaw(operationId);
    if (keepsCopies) await this.#staging.keep(operationId);
    const hasCopies = fences.operationIds.includes(operationId);
    await fences.remove(operationId);
    this.#staging.forget(operationId);
    this.#captures.forget(operationId);
    if (hasCopies) this.#copies.discard(operationId);
    await treeCopier?.forget(operationId).catch((error: unknown) => {
      log.warn('the notes of a copy stay', { operation: operationId, err: explain(error) });
    });
  }

  /** Returns the new name of the copy; empty if the node has none of this or an older generation. */
  async setAside(volume: NamedVolume, isMoved: boolean): Promise<string> {
    const { fences, volumes } = this.#deps;
    const kind = isMoved ? 'moved' : 'outdated';
    const name = await volumes.shelf.setAside(volume, kind, () =>
      requireIdle(this.#deps, [volume.name]),
    );
    for (const { id, fenced, staged } of fences.all()) {
      // An operation that has staged copies may be replacing the volume, and ends by itself.
      const isObsolete = (fence: NamedVolume): boolean =>
        fence.name === volume.name && isCopyOf(fence, volume);
      if (staged.length > 0 || !fenced.some(isObsolete)) continue;
      await this.#operations.inTurn(id, async () => {
        await fences.lift((fence, note) => note.id === id && isObsolete(fence));
        if (fences.find(id) === undefined) await this.#release(id);
      });
    }
    return name;
  }

  /** Deletes the copy that a move has set aside, unless a container has had it since. */
  async removeMovedCopy(volume: NamedVolume, asideName: string): Promise<void> {
    const { log, volumes } = this.#deps;
    const isUsed = async (): Promise<boolean> =>
      (await containersUsing(this.#deps, [asideName])).length > 0;
    if (await volumes.shelf.removeMoved(asideName, volume, isUsed)) return;
    log.info('a volume that was set aside stays, because it has been used', {
      volume: printable(asideName),
    });
  }

  /** Returns the time at which the data was as in the copy; 0 after the step `prepare`. */
  capture(
    work: Work,
    { step, ...command }: CaptureRequest,
    signal: AbortSignal,
    onProgress: OnProgress,
  ): Promise<number> {
    const { clock, fences, volumes } = this.#deps;
    const { operationId, term } = work;
    const begin = async (): Promise<void> => {
      for (const wanted of work.volumes) requireOwned(wanted, await volumes.find(wanted.name));
      if (step === 'live') return;
      requireCopier(this.#deps);
      // An upload must not read a copy that changes.
      await this.#operations.interrupt(operationId, 'the volumes are being copied again');
      await fences.change(operationId, (note) => ({ ...note, term }));
    };
    return this.#operations.activity(work, { key: 'capture', signal }, begin, async (_, either) => {
      if (step === 'finish') return this.#captures.finish(work, { signal: either, onProgress });
      if (command.before !== '') {
        onProgress({ note: 'running the command of shoal.backup.before' });
        await runBefore(command, this.#deps, either);
      }
      if (step === 'live') return this.#captures.goLive(work).then(() => clock.now());
      await this.#captures.prepare(work, { signal: either, onProgress });
      return 0;
    });
  }

  /**
   * Lets `edit` change the volume while nothing else can. It gets the frozen containers, and must end
   * soon after its signal aborts. Throws a `FencedError` during a move or a restore.
   */
  async whileFrozen(
    name: string,
    edit: (frozen: readonly ContainerInfo[], signal: AbortSignal) => Promise<void>,
  ): Promise<void> {
    const { fences, volumes } = this.#deps;
    // If a crash leaves the note, the leader releases it like that of any unknown operation.
    const operationId = `edit-${sha256Hex(name).slice(0, 20)}`;
    const work = { operationId, term: 0, volumes: [{ name, id: '', generation: 0 }] };
    const release = await volumes.hold([name], 'read');
    try {
      await this.#freezer.freeze(work, new AbortController().signal, async (signal) => {
        const leave = volumes.gate.enterAtOnce([name], 'write');
        try {
          volumes.shelf.refuseFenced(name, await volumes.find(name));
          await edit((await containersUsing(this.#deps, [name])).filter(isAlive), signal);
        } finally {
          leave();
        }
      });
    } finally {
      release();
      if (fences.find(operationId)?.frozen.length === 0) await fences.remove(operationId);
    }
  }

  /** Backs up what `capture` has prepared of the volume. */
  upload(
    work: Work,
    name: string,
    { repository, clusterId, capturedAtMs, afterOrder = 0, isManual = false }: UploadRequest,
    signal: AbortSignal,
    onProgress: OnProgress,
  ): Promise<Snapshot> {
    const { operationId } = work;
    const find = async (): Promise<NamedVolume> => volumeIn(work, name);
    return this.#operations.activity(
      work,
      { key: `upload/${name}`, signal },
      find,
      ({ id }, either) =>
        this.#captures.read(work, name, (directory, isLive) => {
          const labels = {
            clusterId,
            operationId,
            volumeId: id,
            volumeName: name,
            hostname: this.#deps.hostname(),
          };
          const upload = {
            ...labels,
            directory,
            isLive,
            isManual,
            afterOrder,
            timeMs: capturedAtMs,
          };
          return this.#repositories.upload(repository, upload, either, (doneBytes, totalBytes) =>
            onProgress({ doneBytes, totalBytes }),
          );
        }),
    );
  }

  /** Makes the staged copy of the volume equal to a backup. */
  download(
    work: Work,
    name: string,
    { repository, snapshotId }: { readonly repository: Repository; readonly snapshotId: string },
    signal: AbortSignal,
    onProgress: OnProgress,
  ): Promise<void> {
    return this.stagedDirectory(work, name, signal, (directory, either) =>
      this.#repositories.download(
        repository,
        { snapshotId, directory },
        either,
        (doneBytes, totalBytes) => onProgress({ doneBytes, totalBytes }),
      ),
    );
  }

  get #repositories(): Pick<Repositories, 'upload' | 'download'> {
    const { repositories, hostname } = this.#deps;
    if (repositories !== undefined) return repositories;
    throw new ShoalError(
      'failed_precondition',
      `node ${hostname()} has no restic: ${installAdvice('restic')} there`,
    );
  }

  /**
   * Call when the node leaves its swarm: no leader would end its operations. The volumes keep their
   * ids and generations, by which the swarm recognizes outdated copies if the node joins it again.
   */
  async releaseAll(): Promise<void> {
    const { fences, volumes } = this.#deps;
    for (const operationId of fences.operationIds) await this.release(operationId);
    await volumes.shelf.reopenOutdated();
    await this.#copies.settled();
  }

  /** Throws while a container runs with one of them. An ended one has nothing to come back to. */
  async removeStackCopy(copyId: string): Promise<void> {
    const { volumes } = this.#deps;
    for (const { name, labels } of await volumes.list()) {
      if (labels[copyLabel] !== copyId) continue;
      const users = (await containersUsing(this.#deps, [name])).filter(
        ({ state }) => state !== 'exited',
      );
      await volumes.remove(
        name,
        users.map(({ id }) => id),
      );
    }
  }

  roomBytes(): Promise<number> {
    return this.#copies.roomBytes();
  }

  /** Resolves when the copies of released operations are deleted. */
  settled(): Promise<void> {
    return this.#copies.settled();
  }
}
