/**
 * The swarm membership of this daemon as the API sees it: init, join, leave, unlock and restore,
 * and the control service of the cluster. Only one change of membership runs at a time.
 */
import type { Chunks } from '#lib/chunks';
import { isSystemError } from '#lib/disk/problem';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Client } from '#lib/rpc/types';
import type { ClusterCopy } from '#manager/control/dry-run';
import { confirmLeadership } from '#manager/linearizable';
import type { Manager } from '#manager/manager';
import type { Commit, Store } from '#manager/state/store/types';
import { unlockKeyOf } from '#model/cluster/unlock-key';
import type { Cluster, ControlService } from '#proto/gen/swarm';
import type {
  InitRequest,
  JoinRequest,
  RestoreRequest,
  Swarm,
  SwarmMembership,
  TakeoverRequest,
} from '#services/daemon/api/backend';
import type { TargetRestoreRequest } from '#services/daemon/api/target-restore';
import { backupOf, readBackup, type SavedState } from './backups/backup.ts';
import { restoreFromTarget } from './backups/from-target.ts';
import type { LocalManager } from './local-manager.ts';
import { AddressMove } from './membership/address-move.ts';
import { AddressWatch } from './membership/address-watch.ts';
import { awaitActive, awaitLeadership } from './membership/await-active.ts';
import { MembershipChanges } from './membership/changes.ts';
import { describeMember, describeNonMember } from './membership/describe.ts';
import { useLateFeatures } from './membership/late-features.ts';
import { refuseManagerLeave } from './membership/leave-refusal.ts';
import { withAdvertiseAddress } from './membership/own-address.ts';
import { leaveUnfinished, removeSwarm } from './membership/remove-membership.ts';
import { readMembership } from './membership/saved-membership.ts';
import { readNodeState, writeNodeState } from './node-state.ts';
import { refuseNeedlessRestart } from './recovery/force-new-cluster.ts';
import { SwarmEntry } from './swarm-entry.ts';
import { SwarmNode, type SwarmNodeDeps, type SwarmNodeOptions } from './swarm-node.ts';
import { confirmEntry } from './takeover/entry.ts';
import {
  alreadyInSwarm,
  isWorkerText,
  leaveLockedNeedsForce,
  lockedSwarm,
  notInSwarm,
} from './texts.ts';

/** How long the agent retries a failed start when the daemon resumes its membership. */
const resumePatienceMs = 30_000;

export class SwarmBackend implements Swarm {
  readonly #options: SwarmNodeOptions;
  readonly #deps: SwarmNodeDeps;
  #node: SwarmNode | undefined;
  readonly #changes: MembershipChanges;
  readonly #entry: SwarmEntry;
  readonly #addressWatch: AddressWatch;
  readonly #addressMove: AddressMove;
  /** Why the saved membership could not be resumed; empty if it was. */
  #problem = '';

  constructor(options: SwarmNodeOptions, deps: SwarmNodeDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#changes = new MembershipChanges(deps.clock, () => this.#settleNetworks());
    this.#entry = new SwarmEntry(options, deps, (node) => {
      this.#node = node;
    });
    const follow = (): Promise<void> =>
      this.#followAddress().then(() => useLateFeatures(this.#node, this.#changes, deps));
    this.#addressMove = new AddressMove(options, deps);
    this.#addressWatch = new AddressWatch({ ...deps, follow });
  }

  get node(): SwarmNode | undefined {
    return this.#node;
  }

  /** Resumes the membership that an earlier run saved, if any. */
  async resume(): Promise<void> {
    this.#addressWatch.start();
    const { lock, log } = this.#deps;
    try {
      await lock.read();
      const isLocked = await this.#isLockedMember();
      if (isLocked) log.warn('this manager is locked: it waits for "swarm unlock"');
      else await this.#resumeMember();
    } catch (error) {
      // A file of the membership that cannot be read must not keep the other containers from use.
      const isUnreadable = this.#node === undefined && isSystemError(error);
      if (!isShoalError(error) && !isUnreadable) throw error;
      this.#resumeFailed(error);
    }
    await this.#changes.startFinished();
  }

  /** A membership that is not resumed has unknown tables, so its networks stay as they are. */
  async #settleNetworks(): Promise<void> {
    const { networks, imageGate, defaultUserns } = this.#deps.machine;
    const hasMembership = this.#node !== undefined || this.#notMemberReason() !== undefined;
    if (!hasMembership) await Promise.all([imageGate.leave(), defaultUserns.set(false)]);
    return hasMembership ? networks.settle() : networks.leave();
  }

  /**
   * Whether this node is a locked manager. A lock without an identity or state is left from a crash
   * during `swarm init --autolock`: the swarm never existed, so remove the lock.
   */
  async #isLockedMember(): Promise<boolean> {
    const { lock, files } = this.#deps;
    if (!lock.isLocked) return false;
    const state = await readNodeState(this.#deps.disk, this.#options.paths.nodeState);
    if (state !== undefined || (await files.isThere())) return true;
    await lock.remove();
    return false;
  }

  #resumeFailed(error: Error): void {
    this.#problem = error.message;
    const reason = explain(error);
    this.#deps.log.error('the membership of this node was not resumed', { reason });
  }

  async #resumeMember(): Promise<void> {
    const saved = await readMembership(this.#options.paths, this.#deps);
    if (saved === undefined) return;
    const { state, material } = saved;
    const now = await this.#addressMove.apply(state, material.nodeId);
    this.#node = new SwarmNode(this.#options, now, material, this.#deps);
    await this.#node.start(resumePatienceMs);
  }

  /** Resumes the start of a locked node. */
  unlock(unlockKey: Uint8Array): Promise<void> {
    return this.#changes.run(async () => {
      const { lock, log } = this.#deps;
      if (!lock.isLocked) {
        this.control();
        throw new ShoalError('already_exists', 'swarm is not locked: there is nothing to unlock');
      }
      lock.unlock(unlockKey);
      log.info('this manager was unlocked');
      try {
        await this.#resumeMember();
        await this.#node?.settled();
      } catch (error) {
        if (isShoalError(error)) this.#resumeFailed(error);
        throw error;
      }
    });
  }

  /** The current unlock key, confirmed by a majority; undefined while the cluster is not locked. */
  async unlockKey(signal: AbortSignal): Promise<Uint8Array | undefined> {
    const manager = this.manager();
    await confirmLeadership((late) => manager.raft.readIndex(late), this.#deps.clock, signal);
    const [cluster] = manager.store.view.cluster.all();
    return cluster && unlockKeyOf(cluster);
  }

  /** Throws `unavailable` with the reason if this node is not a manager. */
  manager(): Manager {
    return this.#localManager().manager;
  }

  #localManager(): LocalManager {
    const local = this.#node?.localManager;
    if (local !== undefined) return local;
    throw new ShoalError('unavailable', this.#noControlReason());
  }

  async stop(): Promise<void> {
    await this.#addressWatch.stop();
    await this.#node?.stop();
  }

  membership(): SwarmMembership {
    const node = this.#node;
    const { isRunning, isStarting } = this.#changes;
    if (node !== undefined) return describeMember(node, isRunning, this.#deps.clock);
    if (this.#deps.lock.isLocked) return describeNonMember('locked', lockedSwarm);
    if (this.#problem !== '' && !isRunning) return describeNonMember('error', this.#problem);
    return describeNonMember(isRunning || isStarting ? 'pending' : 'inactive', '');
  }

  control(): Client<typeof ControlService> {
    return this.#localManager().control;
  }

  isManagerStarting(): boolean {
    const node = this.#node;
    if (node === undefined) return this.#changes.isStarting && !this.#deps.lock.isLocked;
    return node.isManager && node.localManager === undefined && node.problem === '';
  }

  #noControlReason(): string {
    const node = this.#node;
    if (node === undefined) return this.#notMemberReason() ?? notInSwarm;
    if (!node.isManager) return isWorkerText(node.state.managers.map(({ addr }) => addr));
    return node.problem !== '' ? node.problem : 'this manager is starting: try again in a moment';
  }

  watch(listener: (commit: Commit) => void): () => void {
    return this.manager().store.watch(listener);
  }

  localStore(): Store {
    return this.manager().store;
  }

  async copy(charge: (bytes: number) => void, signal: AbortSignal): Promise<ClusterCopy> {
    const manager = this.manager();
    await confirmLeadership((late) => manager.raft.readIndex(late), this.#deps.clock, signal);
    return manager.copyCluster(charge);
  }

  cluster(): Cluster | undefined {
    return this.#node?.localManager?.manager.store.view.cluster.all()[0];
  }

  #refuseWhenMember(): void {
    const why = this.#node === undefined ? this.#notMemberReason() : alreadyInSwarm;
    if (why !== undefined) throw new ShoalError('unavailable', why);
  }

  /** Why a saved membership is not in effect; undefined if there is none. */
  #notMemberReason(): string | undefined {
    if (this.#deps.lock.isLocked) return lockedSwarm;
    if (this.#changes.isStarting) return 'this daemon is starting: try again in a moment';
    return this.#problem === '' ? undefined : this.#problem;
  }

  init(request: InitRequest): Promise<string> {
    return this.#changes.run(async () => {
      if (request.forceNewCluster && this.#node !== undefined) {
        return this.#forceNewCluster(this.#node, request.advertiseAddr);
      }
      this.#refuseWhenMember();
      return this.#entry.init(request);
    });
  }

  /** An encrypted backup of the cluster's current state. Managers only. */
  async backup(passphrase: string, signal: AbortSignal): Promise<Chunks> {
    const manager = this.manager();
    const { clock, random } = this.#deps;
    const info = { clusterId: this.membership().clusterId, shoal: this.#options.version };
    return backupOf(manager, info, passphrase, signal, clock, random);
  }

  /** Makes this node the only manager of the backup's cluster. The node must not be in a swarm. */
  async restore(request: RestoreRequest): Promise<string> {
    this.#refuseWhenMember();
    return this.#restore(await readBackup(request.file, request.passphrase), request);
  }

  async restoreFromTarget(request: TargetRestoreRequest, signal: AbortSignal) {
    this.#refuseWhenMember();
    const restore = (backup: SavedState): Promise<string> => this.#restore(backup, request);
    return restoreFromTarget(request, restore, this.#deps, signal);
  }

  #restore(backup: SavedState, request: TargetRestoreRequest | RestoreRequest) {
    return this.#changes.run(async () => {
      this.#refuseWhenMember();
      return this.#entry.restore(backup, request);
    });
  }

  join(request: JoinRequest): Promise<readonly string[]> {
    return this.#changes.run(async () => {
      this.#refuseWhenMember();
      return this.#entry.join(request, async () => {
        if (this.#node === undefined) return;
        await this.#node.leave(true);
        this.#node = undefined;
        // What has kept the node from starting may also keep it from looking for remnants.
        await this.#finishLeave(true);
      });
    });
  }

  enterTakeover(request: TakeoverRequest): Promise<void> {
    return this.#changes.run(async () => {
      if (this.#node !== undefined) {
        const { dataRoot } = this.#options.paths;
        await confirmEntry(request, this.#node.material, dataRoot, this.#deps.disk);
        return awaitActive(this.#node, this.#deps.clock);
      }
      this.#refuseWhenMember();
      await this.#entry.takeOver(request);
    });
  }

  takePort(port: number): Promise<void> {
    return this.#changes.run(async () => {
      if (this.#node === undefined) throw new ShoalError('unavailable', this.#noControlReason());
      await this.#node.portChange.take(port, this.#node.isManager);
    });
  }

  /** For `init --force-new-cluster`: this manager continues alone with its copy of the state. */
  async #forceNewCluster(node: SwarmNode, wantedAddr: string): Promise<string> {
    if (!node.isManager) throw new ShoalError('failed_precondition', this.#noControlReason());
    refuseNeedlessRestart(node.localManager?.manager.raft.status());
    const { nodeId } = node.material;
    const moved =
      wantedAddr === ''
        ? node.state
        : withAdvertiseAddress(node.state, nodeId, wantedAddr, this.#deps.networkInterfaces());
    const managers = [{ nodeId, addr: moved.advertiseAddr }];
    await node.stop();
    const alone = new SwarmNode(this.#options, { ...moved, managers }, node.material, this.#deps);
    this.#node = alone;
    try {
      await awaitLeadership(await alone.restartManagerAlone(), this.#deps.clock);
      await alone.renewExpired();
      await writeNodeState(this.#deps.disk, this.#options.paths.nodeState, alone.state);
    } finally {
      await alone.start();
    }
    await awaitActive(alone, this.#deps.clock);
    return nodeId;
  }

  /** Restarts the node with a new advertised address if the machine has lost the old one. */
  async #followAddress(): Promise<void> {
    const node = this.#node;
    if (node === undefined || this.#changes.isRunning || this.#changes.isStarting) return;
    const { nodeId } = node.material;
    if (!this.#addressMove.isDue(node.state)) return;
    await this.#changes.run(async () => {
      await node.stop();
      // The role of the node may have changed before it stopped: read the state again.
      const state = await this.#addressMove.apply(node.state, nodeId);
      this.#node = new SwarmNode(this.#options, state, node.material, this.#deps);
      await this.#node.start();
    });
  }

  leave(force: boolean): Promise<void> {
    return this.#changes.run(async () => {
      const node = this.#node;
      if (node === undefined) return this.#leaveUnresumed(force);
      if (!force) refuseManagerLeave(node);
      await node.leave(force);
      this.#node = undefined;
      await this.#finishLeave(false);
    });
  }

  async #leaveUnresumed(force: boolean): Promise<void> {
    const { lock, machine } = this.#deps;
    if (this.#notMemberReason() === undefined) {
      throw new ShoalError('unavailable', 'This node is not part of a swarm');
    }
    if (lock.isLocked && !force) throw new ShoalError('unavailable', leaveLockedNeedsForce);
    const isRepeated = this.#notMemberReason() === leaveUnfinished;
    if (!isRepeated) await machine.standalone.leave();
    await this.#finishLeave(force && isRepeated);
  }

  async #finishLeave(mayKeepRemnants: boolean): Promise<void> {
    this.#problem = leaveUnfinished;
    await removeSwarm(this.#options.paths, this.#deps, mayKeepRemnants);
    this.#problem = '';
  }
}
