/**
 * The manager that runs on this node: its Raft member, the port it listens on and the lock of its
 * secrets. Promotion starts it, demotion stops it and removes its state.
 */

import { bootIdOf } from '#agent/description/boot-id';
import type { ImageCalls } from '#agent/images/image-calls';
import type { Clock } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { keepHeapTight } from '#lib/memory/collector';
import type { Random } from '#lib/random';
import { askManagers } from '#lib/rpc/leader-client';
import type { Server, Transport } from '#lib/rpc/transport';
import type { Client, Peer } from '#lib/rpc/types';
import type { ReadProcNet } from '#machine/network/listeners';
import { answersInTunnel } from '#machine/network/mesh/probe-once';
import type { OpenProbe } from '#machine/network/mesh/prober';
import { Manager, type ManagerDeps } from '#manager/manager';
import type { Member, RaftOptions, StartMode } from '#manager/state/raft/types';
import { CorruptionError, WalFailure } from '#manager/state/raft/wal/failure';
import { ownLevel } from '#model/levels/table';
import { type CallNotice, RaftPeerService, RelayService } from '#proto/gen/shoal';
import { CAService, ControlService, RaftMember, RaftMembershipService } from '#proto/gen/swarm';
import { parseHostPort } from '#services/shared/host/address';
import type { Paths } from '#services/shared/host/paths';
import { TargetImages, type TargetImagesDeps } from './backups/target-images.ts';
import { stateSaver } from './backups/target-state.ts';
import type { Connections } from './connections.ts';
import { routeControl } from './control-route.ts';
import { expiryProblem, type Material, serverTlsOf } from './identity/material.ts';
import { LockReconciler } from './lock/lock-reconciler.ts';
import type { LockSettings, NodeLock } from './lock/node-lock.ts';
import { RaftKeys } from './lock/raft-keys.ts';
import { ManagerPorts } from './manager-ports.ts';
import { dialBack } from './membership/dial-back.ts';

/** Time for running requests to finish when the daemon stops. */
const stopDeadlineMs = 2_000;
/** Deadline of a membership change: the leader waits for a majority to commit it. */
const membershipDeadlineMs = 20_000;
/** Without a majority the leader cannot commit the removal, and the node leaves anyway. */
const leaveDeadlineMs = 5_000;
/** A kernel answers a connection within a round trip, and one lost packet is sent again after 1 s. */
const machineAnswerMs = 2_000;
/** From this size on, garbage would take hundreds of megabytes. */
const largeClusterNodes = 200;

export interface LocalManagerOptions {
  readonly paths: Paths;
  readonly version: string;
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  readonly formerPort?: number | undefined;
}

/** What a manager uses to reach systems outside the swarm. */
export type OutsideDeps = Pick<
  ManagerDeps,
  | 'tagDigests'
  | 'verifier'
  | 'acmeNetwork'
  | 'alertNetwork'
  | 'gitRunner'
  | 'drillRunner'
  | 'repositories'
> & { readonly openProbe?: OpenProbe };

export interface LocalManagerDeps extends OutsideDeps {
  /** Replace Raft's defaults, so that the short logs of a simulation have snapshots. */
  readonly raftLimits?: Pick<RaftOptions, 'snapshotEntries' | 'keepEntries'>;
  readonly disk: Disk;
  readonly readProcNet: ReadProcNet;
  readonly readKernelFile: (path: string) => string;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly transport: Transport;
  readonly connections: Connections;
  readonly material: () => Material;
  readonly lock: NodeLock;
  /** Rewrites the node's private key on disk, sealed or in clear as the lock now requires. */
  readonly resealIdentity: () => Promise<void>;
  /** Starts a renewal that brings a new private key and certificate. */
  readonly renewIdentity: () => void;
  /** Passes a call of this manager to the agent of this node. */
  readonly notifyOwnAgent: (notice: CallNotice) => void;
  readonly ownImages: ImageCalls;
  readonly images: TargetImagesDeps['images'];
  readonly ownGatewayTable: ManagerDeps['ownGatewayTable'];
  /** The manager has stopped by itself, usually because of its disk. */
  readonly onFailed: (error: Error) => void;
  /** The cluster removed this manager from the Raft group. */
  readonly onRemoved: () => void;
  /** Called for an unexpected error: the process must exit. */
  readonly onBroken: (error: unknown) => void;
}

export class LocalManager {
  readonly manager: Manager;
  /** The identity of this node, as the caller of its own manager. */
  readonly self: Peer;
  /** The control service of the cluster; the leader answers, on whichever node it runs. */
  readonly control: Client<typeof ControlService>;
  readonly ports: ManagerPorts;
  readonly #server: Server;
  readonly #lockReconciler: LockReconciler;

  private constructor(options: LocalManagerOptions, deps: LocalManagerDeps, raftKeys: RaftKeys) {
    const { clock, random, log, connections, transport, openProbe } = deps;
    const { clusterId, nodeId } = deps.material();
    const { advertiseAddr, listenAddr, paths, version } = options;
    const backUpState = stateSaver(() => this.manager, { clusterId, nodeId, version }, deps);
    const rules = {
      organization: clusterId,
      standingOf: (id: string) => this.manager.standingOf(id),
    };
    this.#server = transport.createServer({ rules }, { clock, log });
    const ports = new ManagerPorts(
      { host: parseHostPort(listenAddr).host, advertiseAddr },
      { server: this.#server, material: deps.material },
    );
    this.ports = ports;
    this.manager = new Manager(
      {
        ...{ ...deps.raftLimits, clusterId, nodeId, directory: paths.raft },
        bootId: bootIdOf(deps.readKernelFile),
        get address(): string {
          return ports.advertiseAddr;
        },
      },
      {
        disk: deps.disk,
        clock,
        random,
        log,
        cipher: raftKeys.cipher,
        readTcpTable: deps.readProcNet,
        isMachineUp: (target) => {
          const { host, port } = parseHostPort(target);
          return transport.isMachineUp(host, port, machineAnswerMs);
        },
        answersInTunnel: openProbe && ((subnet) => answersInTunnel(subnet, { clock, openProbe })),
        connect: (target, id) => connections.client(RaftPeerService, target, id),
        dialBack: (target, id) => dialBack(connections, target, id),
        connectRelay: (target, id, use) =>
          use === 'transfer'
            ? connections.transferClient(RelayService, target, id)
            : connections.client(RelayService, target, id),
        onFatal: deps.onFailed,
        onRemoved: deps.onRemoved,
        ownImages: deps.ownImages,
        ownGatewayTable: deps.ownGatewayTable,
        tagDigests: deps.tagDigests,
        verifier: deps.verifier,
        acmeNetwork: deps.acmeNetwork,
        alertNetwork: deps.alertNetwork,
        gitRunner: deps.gitRunner,
        drillRunner: deps.drillRunner,
        ...{ repositories: deps.repositories, backUpState },
        imageFiles: this.#imageFilesOf(paths, deps),
        notifyOwnAgent: deps.notifyOwnAgent,
      },
    );
    const { store } = this.manager;
    store.watch(() => keepHeapTight('nodes', store.view.node.size >= largeClusterNodes));
    this.self = { role: 'manager', nodeId, organization: clusterId, address: '127.0.0.1' };
    this.control = routeControl({
      clock,
      status: () => this.manager.raft.status(),
      handlers: this.manager.control,
      ownCopy: this.manager.localControl,
      connect: (target) => connections.client(ControlService, target),
      self: this.self,
      hostnameOf: (id) => store.view.node.get(id)?.description?.hostname,
      certificateProblem: () => expiryProblem(deps.material(), clock.now()),
    });
    this.manager.serve(this.#server);
    this.#lockReconciler = new LockReconciler({
      ...deps,
      store: this.manager.store,
      raftKeys,
      certPem: () => deps.material().certPem,
      rewriteDisk: () => this.manager.raft.rewriteDisk(),
    });
  }

  #imageFilesOf(paths: Paths, deps: LocalManagerDeps): TargetImages | undefined {
    const { repositories } = deps;
    const { clusterId, nodeId } = deps.material();
    const hostname = (): string =>
      this.manager.store.view.node.get(nodeId)?.description?.hostname ?? nodeId;
    const options = { clusterId, hostname, directory: paths.imagesInTransit };
    return repositories && new TargetImages(options, { ...deps, repositories });
  }

  /**
   * Listens on the manager port and starts the manager. Throws `unavailable` if the port is in use.
   */
  static async start(
    options: LocalManagerOptions,
    deps: LocalManagerDeps,
    mode: StartMode,
  ): Promise<LocalManager> {
    const { disk, random, lock: secrets } = deps;
    const raftKeys = await RaftKeys.open(options.paths.raftKey, { disk, random, secrets });
    const started = new LocalManager(options, deps, raftKeys);
    await started.ports.open(parseHostPort(options.listenAddr).port);
    if (options.formerPort !== undefined) {
      await started.ports.open(options.formerPort).catch((error: unknown) => {
        deps.log.warn('nodes that know only the former port cannot reach this manager', {
          reason: explain(error),
        });
      });
    }
    try {
      await started.manager.start(mode);
    } catch (error) {
      await started.#server.stop(0);
      throw toShoalError(error);
    }
    started.#lockReconciler.start();
    return started;
  }

  /**
   * Removes what an earlier manager on this node left on disk, even if it never finished starting.
   */
  static async removeState(disk: Disk, { raft, raftKey, deploymentLogs }: Paths): Promise<void> {
    await disk.removeTree(deploymentLogs);
    await disk.removeTree(raft);
    await disk.remove(raftKey);
  }

  updateTls(material: Material): void {
    this.#server.updateTls(serverTlsOf(material));
    this.#lockReconciler.identityChanged();
  }

  async stop(): Promise<void> {
    await this.#lockReconciler.stop();
    // The log of a failed manager may not close either. That adds nothing to its failure.
    const hasFailed = this.manager.raft.status().condition === 'failed';
    await this.manager.stop().catch((error: unknown) => {
      if (!hasFailed) throw error;
    });
    await this.#server.stop(stopDeadlineMs);
  }
}

/**
 * A failed disk or a damaged log must not end the process: the node reports the error and keeps
 * running.
 */
function toShoalError(error: unknown): unknown {
  if (error instanceof WalFailure)
    return new ShoalError('unavailable', error.message, { cause: error });
  if (!(error instanceof CorruptionError)) return error;
  return new ShoalError('data_loss', error.message, { cause: error });
}

/**
 * Asks the leader to add this node to the Raft group. `addresses` are managers that may know the
 * leader.
 */
export async function joinRaftGroup(
  addresses: () => readonly string[],
  advertiseAddr: string,
  deps: LocalManagerDeps,
  signal: AbortSignal,
): Promise<StartMode> {
  const ask = { purpose: 'become a manager', addresses, deadlineMs: membershipDeadlineMs, signal };
  return askManagers(ask, deps, async (address, leftMs) => {
    const client = deps.connections.client(RaftMembershipService, address);
    const request = { addr: advertiseAddr, level: ownLevel };
    const joined = await client.join(request, { deadlineMs: leftMs, signal });
    if (joined.raftId === 0) {
      throw new ShoalError('internal', `${address} gave this manager no raft id`);
    }
    const members: Member[] = joined.members.map(({ raftId, nodeId, addr }) => ({
      raftId,
      nodeId,
      address: addr,
      learner: raftId === joined.raftId,
    }));
    return { mode: 'join', raftId: joined.raftId, members, removed: joined.removedMembers };
  });
}

/**
 * Asks a manager whether managers are locked, so that a new manager writes its secrets sealed from
 * the start. The answer may be out of date: the manager's own copy of the cluster object corrects
 * it later.
 */
export async function fetchLockSettings(
  addresses: () => readonly string[],
  deps: Pick<LocalManagerDeps, 'clock' | 'random' | 'connections'>,
  signal: AbortSignal,
): Promise<LockSettings> {
  const purpose = 'learn whether managers are locked';
  const ask = { purpose, addresses, deadlineMs: membershipDeadlineMs, signal };
  return askManagers(ask, deps, async (address, deadlineMs) => {
    const client = deps.connections.client(CAService, address);
    const { unlockKey, version } = await client.getUnlockKey({}, { deadlineMs, signal });
    const isLocked = unlockKey.length > 0;
    return { unlockKey: isLocked ? unlockKey : undefined, version: version?.index ?? 0 };
  });
}

/** Tells the leader that this manager leaves. Returns false if no manager answered in time. */
export async function announceLeave(
  addresses: () => readonly string[],
  raftId: number,
  deps: LocalManagerDeps,
): Promise<boolean> {
  const { signal } = new AbortController();
  const ask = { purpose: 'leave the managers', addresses, deadlineMs: leaveDeadlineMs, signal };
  try {
    await askManagers(ask, deps, async (address, leftMs) => {
      const client = deps.connections.client(RaftMembershipService, address);
      return client.leave({ node: RaftMember.create({ raftId }) }, { deadlineMs: leftMs, signal });
    });
    return true;
  } catch (error) {
    if (!isShoalError(error)) throw error;
    deps.log.warn('the other managers could not be told that this one leaves', {
      reason: error.message,
    });
    return false;
  }
}
