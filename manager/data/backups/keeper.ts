/** All that the leader does for backups by itself. It does nothing until the swarm has a target. */

import { ShoalError } from '#lib/errors';
import type { Repositories } from '#lib/restic/types';
import { abortable, ignoreRejection } from '#lib/signal';
import type { Commit } from '#manager/state/store/types';
import { backupTargets, targetName, targetsUsing } from '#model/backups/targets';
import { deepEqual } from '#model/base/equal';
import { volumeOperations } from '#model/volumes/operations';
import { trackedVolumes } from '#model/volumes/tracked';
import type { Backup } from '#proto/gen/swarm';
import { ReachKeeper } from './recovery/reach.ts';
import { Recoverer, type RecovererDeps } from './recovery/recoverer.ts';
import { type Digests, digestsOf } from './state.ts';
import { TargetUpkeep, type UpkeepDeps } from './upkeep.ts';
import { VolumeSchedules } from './volume-schedules.ts';

export type BackupKeeperDeps = RecovererDeps & Pick<UpkeepDeps, 'backUpState' | 'imageAccess'>;

const watchedKinds = [backupTargets.kind, trackedVolumes.kind, volumeOperations.kind];

export class BackupKeeper {
  readonly repositories: Repositories;
  readonly #deps: BackupKeeperDeps;
  readonly #schedules: VolumeSchedules;
  readonly #recoverer: Recoverer;
  readonly #reach: ReachKeeper;
  /** By the name of the target. */
  readonly #upkeeps = new Map<string, TargetUpkeep>();
  /** The loops of removed targets, until they have ended. */
  #ending: Promise<unknown> = Promise.resolve();
  #digests: { readonly version: number; readonly digests: Digests } | undefined;
  #unwatch: (() => void) | undefined;

  constructor(deps: BackupKeeperDeps) {
    this.#deps = deps;
    this.repositories = deps.repositories;
    this.#recoverer = new Recoverer(deps);
    this.#reach = new ReachKeeper(deps);
    this.#schedules = new VolumeSchedules(
      deps,
      (target) => this.#upkeeps.get(target)?.holdsBackups === true,
    );
  }

  start(): void {
    this.#unwatch = this.#deps.store.watch((commit) => this.#follow(commit));
    this.#matchTargets();
    this.#schedules.start();
    this.#recoverer.start();
    this.#reach.start();
  }

  async stop(): Promise<void> {
    this.#unwatch?.();
    const loops = [this.#schedules, this.#recoverer, this.#reach, ...this.#upkeeps.values()];
    this.#upkeeps.clear();
    await Promise.all([this.#ending, ...loops.map((loop) => loop.stop())]);
  }

  /** An open operation awaits this before each upload or download. */
  async targetIsFree(name: string, signal: AbortSignal): Promise<void> {
    const upkeep = this.#upkeeps.get(name);
    if (upkeep !== undefined) await abortable(upkeep.isFree(), signal);
  }

  /** A backup awaits this before each upload, so that the state is as new as the data. */
  async stateIsSaved(name: string, signal: AbortSignal): Promise<void> {
    const upkeep = this.#upkeeps.get(name);
    if (upkeep !== undefined) await abortable(ignoreRejection(upkeep.catchUp()), signal);
  }

  async backUpState(name: string, signal: AbortSignal): Promise<Backup> {
    const upkeep = this.#upkeeps.get(name);
    if (upkeep !== undefined) return upkeep.backUpState(signal, true);
    throw new ShoalError('unavailable', 'this manager no longer leads: try again');
  }

  #follow({ changes }: Commit): void {
    for (const change of changes) {
      if (change.table === 'secret' && this.#upkeeps.size > 0) {
        const name = change.object.spec?.annotations?.name ?? '';
        for (const target of targetsUsing(this.#deps.store.view, name)) {
          this.#upkeeps.get(targetName(target))?.retryNow();
        }
      }
      if (change.table !== 'resource' || !watchedKinds.includes(change.object.kind)) continue;
      if (change.object.kind === backupTargets.kind) {
        this.#matchTargets();
        const target = backupTargets.of(change.object);
        const isEdited =
          change.previous && !deepEqual(backupTargets.of(change.previous).spec, target.spec);
        if (isEdited) this.#upkeeps.get(targetName(target))?.retryNow();
      }
      for (const upkeep of this.#upkeeps.values()) upkeep.wake();
    }
  }

  #matchTargets(): void {
    const names = backupTargets.all(this.#deps.store.view).map(targetName);
    for (const [name, upkeep] of this.#upkeeps) {
      if (names.includes(name)) continue;
      this.#upkeeps.delete(name);
      this.#ending = Promise.all([this.#ending, upkeep.stop()]);
    }
    for (const name of names.filter((each) => !this.#upkeeps.has(each))) {
      const upkeep = new TargetUpkeep(name, {
        ...this.#deps,
        digests: () => this.#digestsNow(),
        onRelease: () => this.#schedules.wake(),
      });
      this.#upkeeps.set(name, upkeep);
      upkeep.start();
    }
  }

  #digestsNow(): Digests {
    const { version, view } = this.#deps.store;
    if (this.#digests?.version !== version) this.#digests = { version, digests: digestsOf(view) };
    return this.#digests.digests;
  }
}
