/**
 * Gives this node a manager or takes it away: it starts, joins and restarts the member of the Raft
 * group, and keeps the saved Raft id and the lock in step with it. `RoleFollower` decides when.
 */
import type { Disk } from '#lib/disk/disk';
import type { StartMode } from '#manager/state/raft/types';
import type { IdentityFiles } from './identity/files.ts';
import type { Material } from './identity/material.ts';
import {
  fetchLockSettings,
  joinRaftGroup,
  LocalManager,
  type LocalManagerDeps,
  type LocalManagerOptions,
} from './local-manager.ts';
import type { NodeLock } from './lock/node-lock.ts';
import { demote } from './membership/demote.ts';
import { whileAnswering } from './membership/dial-back.ts';
import type { NodeStateFile } from './node-state.ts';
import { ManagerResumer, type ManagerResumerDeps } from './recovery/manager-resumer.ts';
import { isRemovedMember } from './recovery/removal-check.ts';

export type ManagerRoleOptions = Pick<LocalManagerOptions, 'paths' | 'version'>;

export interface ManagerRoleDeps
  extends Omit<ManagerResumerDeps, 'restart' | 'rejoin' | 'isRemoved'> {
  readonly disk: Disk;
  readonly file: NodeStateFile;
  readonly files: IdentityFiles;
  readonly lock: NodeLock;
  material(): Material;
  /** `host:port` of the managers to ask, the most promising first. */
  addresses(): readonly string[];
  managerDeps(): LocalManagerDeps;
}

export class ManagerRole {
  readonly #options: ManagerRoleOptions;
  readonly #deps: ManagerRoleDeps;
  readonly #resumer: ManagerResumer;
  #localManager: LocalManager | undefined;

  constructor(options: ManagerRoleOptions, deps: ManagerRoleDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#resumer = new ManagerResumer(options.paths.raft, {
      ...deps,
      restart: async () => void (await this.#startManager({ mode: 'restart' })),
      rejoin: (signal) => this.#rejoinManagers(signal),
      isRemoved: (signal) => {
        const member = { clusterId: deps.material().clusterId, raftId: deps.file.state.raftId };
        return isRemovedMember(member, deps.addresses(), deps.managerDeps().connections, signal);
      },
    });
  }

  get local(): LocalManager | undefined {
    return this.#localManager;
  }

  /** Starts the first manager of a new cluster, or of one with this `state`. */
  async startFirst(state?: Iterable<Uint8Array>): Promise<LocalManager> {
    await LocalManager.removeState(this.#deps.disk, this.#options.paths);
    const local = await this.#startManager({
      mode: 'bootstrap',
      ...(state !== undefined && { state }),
    });
    this.#deps.file.update({ raftId: local.manager.raft.status().raftId });
    return local;
  }

  /** Restarts the manager as the only member of its Raft group. */
  restartAlone(): Promise<LocalManager> {
    return this.#startManager({ mode: 'recover' });
  }

  /** Call when the manager has stopped by itself. `becomeManager` then starts it again. */
  failed(error: unknown): void {
    this.#resumer.failed(error);
  }

  /** Call when the node stops. Unlike after `stopManager`, `local` stays defined. */
  async close(): Promise<void> {
    await this.#localManager?.stop();
    this.#resumer.reset();
  }

  async becomeManager(signal: AbortSignal): Promise<void> {
    if (this.#localManager !== undefined && !this.#resumer.hasFailed) return this.#saveRaftId();
    if (this.#deps.file.state.raftId !== 0) return this.#resumer.resume(signal);
    await this.stopManager();
    this.#resumer.reset();
    await this.#deps.file.saveRaftId(0);
    await LocalManager.removeState(this.#deps.disk, this.#options.paths);
    const { lock, files, addresses, managerDeps } = this.#deps;
    await lock.applySettings(
      await fetchLockSettings(addresses, managerDeps(), signal),
      this.#deps.material().certPem,
    );
    await files.reseal();
    await this.#startManager(await this.#joinGroup(signal));
    await this.#saveRaftId();
  }

  /** Replaces this node's member of the Raft group by a new one, which gets the leader's state. */
  async #rejoinManagers(signal: AbortSignal): Promise<void> {
    await this.stopManager();
    const mode = await this.#joinGroup(signal);
    await this.#deps.file.saveRaftId(0);
    await LocalManager.removeState(this.#deps.disk, this.#options.paths);
    await this.#startManager(mode);
    await this.#saveRaftId();
  }

  #joinGroup(signal: AbortSignal): Promise<StartMode> {
    const { listenAddr, advertiseAddr } = this.#deps.file.state;
    const deps = this.#deps.managerDeps();
    return whileAnswering(listenAddr, deps, () =>
      joinRaftGroup(this.#deps.addresses, advertiseAddr, deps, signal),
    );
  }

  async stopManager(): Promise<void> {
    const local = this.#localManager;
    this.#localManager = undefined;
    await local?.stop();
  }

  /** Saves the Raft id, with which the node restarts its manager from the Raft log on disk. */
  async #saveRaftId(): Promise<void> {
    await this.#deps.file.saveRaftId(this.#localManager?.manager.raft.status().raftId ?? 0);
  }

  /** Stops the manager, if there is one, and removes its state, also that of an earlier run. */
  async becomeWorker(): Promise<void> {
    const local = this.#localManager;
    this.#resumer.reset();
    await demote({
      stopManager: () => this.stopManager(),
      clearRaftId: () => this.#deps.file.saveRaftId(0),
      removeManagerState: () => LocalManager.removeState(this.#deps.disk, this.#options.paths),
      removeLock: () => this.#removeLock(),
    });
    if (local !== undefined) this.#deps.log.info('this node is no longer a manager');
  }

  /** A worker holds no cluster secrets, and would not learn of a new unlock key. */
  async #removeLock(): Promise<void> {
    const { lock, files } = this.#deps;
    lock.disable();
    await files.reseal();
    await lock.remove();
  }

  async #startManager(mode: StartMode): Promise<LocalManager> {
    await this.stopManager();
    const options = { ...this.#options, ...this.#deps.file.state };
    const local = await LocalManager.start(options, this.#deps.managerDeps(), mode);
    this.#localManager = local;
    return local;
  }
}
