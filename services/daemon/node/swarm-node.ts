/**
 * This node as a member of a swarm: its identity, its agent and, on a manager, the local manager.
 * It applies the role that the cluster assigns, and owns the file with the saved state of the node.
 */

import { Agent } from '#agent/agent';
import { imageCalls } from '#agent/images/image-calls';
import { ImageCopier } from '#agent/images/image-copier';
import type { AgentDeps, AgentMachine } from '#agent/types';
import { must } from '#lib/assert';
import type { Clock } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import type { Disks } from '#lib/disk/space';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import type { SwarmBases } from '#machine/builds/base-images';
import type { DefaultsDeps } from '#machine/containers/defaults';
import { nodePlatform, platformText } from '#machine/images/registry-client/platform';
import type { Machine } from '#machine/machine';
import type { NetworkAttachments } from '#machine/network/table-source';
import { RelayService } from '#proto/gen/shoal';
import type { Node } from '#proto/gen/swarm';
import { IssuanceStatusState, NodeRole, ResourceAllocatorService } from '#proto/gen/swarm';
import { type Interfaces, localAddressOf } from '#services/shared/host/address';
import type { Paths } from '#services/shared/host/paths';
import { networkAttachments } from './attachments.ts';
import { type SwarmBasesDeps, swarmBases } from './base-images.ts';
import { Connections } from './connections.ts';
import type { NodeCa } from './identity/ca-client.ts';
import { CloneMark } from './identity/clone-mark.ts';
import type { IdentityFiles } from './identity/files.ts';
import { expiryProblem, type Material, tlsInfoOf } from './identity/material.ts';
import { nodeSealing } from './identity/node-sealing.ts';
import { ownAuthority } from './identity/own-authority.ts';
import { CertificateRenewer } from './identity/renewer.ts';
import { LeaderQueries } from './leader-queries.ts';
import {
  announceLeave,
  type LocalManager,
  type LocalManagerDeps,
  type OutsideDeps,
} from './local-manager.ts';
import { ManagerImages } from './manager-images.ts';
import { ManagerRole } from './manager-role.ts';
import { withSeenAddress } from './membership/own-address.ts';
import { RoleFollower } from './membership/role-follower.ts';
import { type NodeState, NodeStateFile, tunnelAddressOf } from './node-state.ts';
import { sessionClients } from './session-clients.ts';
import { PortChange } from './takeover/port-change.ts';

/** How long the node keeps its tasks while its agent restarts, which a slow disk can delay. */
const agentReturnMs = 120_000;

export interface SwarmNodeOptions {
  readonly paths: Paths;
  readonly version: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly defaultAdvertiseAddr: string;
}

export interface SwarmNodeDeps
  extends DefaultsDeps,
    OutsideDeps,
    Pick<LocalManagerDeps, 'raftLimits' | 'transport' | 'readProcNet' | 'readKernelFile' | 'lock'>,
    Pick<AgentDeps, 'runCommand' | 'readMachine' | 'conditions' | 'diskWatch' | 'daemonCalls'> {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly disk: Disk;
  readonly disks: Disks;
  readonly machine: AgentMachine & Pick<Machine, 'standalone'>;
  readonly files: IdentityFiles;
  readonly networkInterfaces: () => Interfaces;
  /** Called for an unexpected error: the process must exit. */
  readonly onBroken: (error: unknown) => void;
}

export class SwarmNode {
  readonly images: ManagerImages;
  readonly bases: SwarmBases;
  readonly portChange: PortChange;
  readonly #options: SwarmNodeOptions;
  readonly #deps: SwarmNodeDeps;
  readonly #renewer: CertificateRenewer;
  readonly #connections: Connections;
  #agent: Agent;
  readonly #roles: RoleFollower;
  readonly #manager: ManagerRole;
  readonly #file: NodeStateFile;
  readonly #clone: CloneMark;
  #unwatch: (() => void) | undefined;

  constructor(
    options: SwarmNodeOptions,
    state: NodeState,
    material: Material,
    deps: SwarmNodeDeps,
  ) {
    this.#options = options;
    this.#file = new NodeStateFile(deps.disk, options.paths.nodeState, state);
    this.#deps = deps;
    this.#manager = new ManagerRole(options, {
      ...deps,
      file: this.#file,
      material: () => this.material,
      addresses: () => this.#addresses(),
      managerDeps: () => this.#managerDeps(),
    });
    const stepBack = (): Promise<void> => this.#stepBack().catch(deps.onBroken);
    this.#clone = new CloneMark(options.paths.cloneMark, { ...deps, stepBack });
    const localManager = (): LocalManager | undefined => this.#manager.local;
    this.portChange = new PortChange({ ...deps, file: this.#file, localManager });
    this.#renewer = new CertificateRenewer(material, {
      ...deps,
      managers: () => this.#addresses(),
      soleAuthority: () => this.#soleAuthority(),
    });
    this.#connections = new Connections(
      () => this.#renewer.material,
      deps.transport,
      (address) => {
        const { advertiseAddr, listenAddr } = this.state;
        return this.isManager && address === advertiseAddr ? localAddressOf(listenAddr) : address;
      },
    );
    this.images = new ManagerImages({
      ...deps,
      connections: this.#connections,
      addresses: () => this.#addresses(),
      localManager,
    });
    this.bases = swarmBases(this.#copierDeps());
    deps.machine.imageGate.askLeader = this.images.findAdmitted;
    this.#agent = this.#makeAgent(material.nodeId);
    this.#roles = new RoleFollower({
      ...deps,
      role: () => this.material.role,
      becomeManager: (signal) => this.#manager.becomeManager(signal),
      becomeWorker: () => this.#manager.becomeWorker(),
    });
    this.#renewer.onRenewed((renewed) => {
      this.#manager.local?.updateTls(renewed);
      this.#roles.follow();
      // A root rotation ends only when every node has reported its new certificate.
      this.#agent.identityRenewed();
    });
  }

  get material(): Material {
    return this.#renewer.material;
  }

  get state(): NodeState {
    return this.#file.state;
  }

  get agent(): Agent {
    return this.#agent;
  }

  get localManager(): LocalManager | undefined {
    return this.#manager.local;
  }

  get gatewayRange(): string | undefined {
    return this.#deps.machine.networks.gatewayRange;
  }

  /** Whether this node is a manager or is becoming one. */
  get isManager(): boolean {
    return this.material.role === NodeRole.MANAGER && !this.#roles.isDemoted && !this.#clone.isSet;
  }

  get leader(): LeaderQueries {
    return new LeaderQueries(this.#connections, () => this.#addresses(), this.#deps);
  }

  /** Attaches containers to networks, through the leader. */
  get attachments(): NetworkAttachments {
    return networkAttachments({
      addresses: () => this.#addresses(),
      connect: (address) => this.#connections.client(ResourceAllocatorService, address),
    });
  }

  /** Why this node does not work as a member of the swarm; empty if it does. */
  get problem(): string {
    const { isRefused, isIncompatible, reason } = this.#agent.session;
    if (this.#clone.problem !== undefined) return this.#clone.problem;
    if (isIncompatible === true) return reason;
    if (isRefused === true) {
      const advice = 'run "shoal swarm leave --force" here, then join again';
      return `the managers refuse this node (${reason}): ${advice}`;
    }
    return this.#agent.problem ?? this.#renewer.problem ?? this.#roles.problem;
  }

  /** Warnings for the operator of a node that works. */
  get warnings(): readonly string[] {
    const { warning } = this.#renewer;
    return [...this.#agent.warnings, ...(warning === undefined ? [] : [warning])];
  }

  /**
   * `host:port` of the managers: the leader, the one that the agent is connected to, then the
   * others.
   */
  #addresses(): readonly string[] {
    const leader = this.#manager.local?.manager.raft.status().leader?.address;
    const session = this.#agent.session.manager;
    const known = this.state.managers.map(({ addr }) => addr);
    return [...new Set([leader, session, ...known].filter((addr) => addr !== undefined))];
  }

  /**
   * Starts the first manager of a new or restored cluster. Call `start` once the cluster exists.
   */
  startFirstManager(state?: Iterable<Uint8Array>): Promise<LocalManager> {
    return this.#manager.startFirst(state);
  }

  /** Restarts the manager as the only member of its Raft group. Call `start` afterwards. */
  restartManagerAlone(): Promise<LocalManager> {
    return this.#manager.restartAlone();
  }

  /**
   * Other nodes refuse a certificate that has expired or not begun: this manager, the only one,
   * signs a new one for itself.
   */
  async renewExpired(): Promise<void> {
    const isExpired = expiryProblem(this.material, this.#deps.clock.now()) !== undefined;
    if (!isExpired && !this.#renewer.isNotValidYet) return;
    const { manager, self } = must(this.#manager.local, 'a node that leads has a manager');
    await this.#renewer.renewFrom(ownAuthority(manager.nodeCa, self));
  }

  #soleAuthority(): NodeCa | undefined {
    const { local } = this.#manager;
    if (local === undefined && this.isManager && this.state.managers.length === 1) {
      throw new ShoalError('unavailable', 'the manager of this node has not started');
    }
    if (local?.manager.raft.status().members.length !== 1) return undefined;
    return ownAuthority(local.manager.nodeCa, local.self);
  }

  /** Starts the manager, if the node is one, and the agent. Neither waits for the other. */
  async start(agentPatienceMs = 0): Promise<void> {
    await this.#clone.load();
    if (this.#clone.isSet) await this.#stepBack();
    else this.#renewer.start();
    this.portChange.watch();
    // A full disk may have refused the list of managers.
    this.#unwatch = this.#deps.conditions?.watch(({ hasEnded }) => {
      if (!hasEnded) return;
      this.#file.catchUp().catch((error: unknown) => {
        this.#deps.log.warn('the state of this node was not saved', { reason: explain(error) });
      });
    });
    this.#roles.follow();
    await this.#agent.start(agentPatienceMs);
  }

  /**
   * Like `start`, but the manager starts only after `check`, because a voter cannot take its join
   * back. After any error but `deadline_exceeded`, the caller must stop the node.
   */
  async startChecked<T>(check: () => Promise<T>): Promise<T> {
    await this.#roles.pause();
    try {
      await this.start();
      const result = await check();
      this.#roles.resume();
      return result;
    } catch (error) {
      if (isShoalError(error, 'deadline_exceeded')) this.#roles.resume();
      throw error;
    }
  }

  /** A clone must not run the node's tasks, renew its certificate or vote in its name. */
  async #stepBack(): Promise<void> {
    const manager = this.#roles.stop().then(() => this.#manager.stopManager());
    await Promise.all([this.#agent.dropTasks(), this.#renewer.stop(), manager]);
  }

  /** Replaces the agent by a new one. Containers and the manager keep running. */
  async restartAgent(): Promise<void> {
    await this.#agent.announceStop(agentReturnMs);
    await this.#agent.stop();
    this.#agent = this.#makeAgent(this.material.nodeId);
    await this.#agent.start();
  }

  /** Stops all parts of the node; containers keep running. */
  async stop(): Promise<void> {
    this.#unwatch?.();
    this.portChange.stop();
    await this.#roles.stop();
    await this.#agent.stop();
    await this.#clone.settled();
    await this.#manager.close();
    await this.#renewer.stop();
    await this.#file.settled();
    this.#connections.close();
  }

  /** Resolves when the role in the certificate is in effect, or could not be applied. */
  settled(): Promise<void> {
    return this.#roles.settled();
  }

  /**
   * Informs the other managers and stops; the caller removes the tasks' containers and the state.
   * With `force`, containers that cannot be stopped do not keep the node in the swarm.
   */
  async leave(force = false): Promise<void> {
    const { log } = this.#deps;
    const { standalone } = this.#deps.machine;
    const leaveBehind = (error: unknown): void => {
      if (!isShoalError(error)) throw error;
      log.error('containers of the swarm may still run on this node', { reason: explain(error) });
    };
    // The manager leaves the Raft group at once, but containers need time to stop. Do not rejoin
    // the group meanwhile.
    await this.#roles.pause();
    // An agent that starts now would let the stopped containers start again.
    await this.#agent.retries.pause();
    try {
      await this.#announceLeave();
      await (force ? standalone.leave().catch(leaveBehind) : standalone.leave());
    } catch (error) {
      this.#roles.resume();
      this.#agent.retries.resume();
      throw error;
    }
    // The leader would otherwise wait for this daemon to return before it replaces the tasks.
    await this.#agent.announceStop(0);
    await this.stop();
  }

  async #announceLeave(): Promise<void> {
    // A manager that has stopped is still a member of the group.
    const status = this.#manager.local?.manager.raft.status();
    const raftId = status?.raftId || this.state.raftId;
    const members = status?.members.length || this.state.managers.length;
    if (this.#clone.isSet) return;
    if (raftId !== 0 && members > 1 && (status !== undefined || this.isManager)) {
      await announceLeave(() => this.#addresses(), raftId, this.#managerDeps());
    }
  }

  #copierDeps(): SwarmBasesDeps {
    const { images } = this.#deps.machine.runtime;
    const platform = platformText(nodePlatform(process.arch));
    return { ...this.#deps, images, platform, managers: this.images };
  }

  #makeAgent(nodeId: string): Agent {
    const { paths, version, labels } = this.#options;
    const options = {
      nodeId,
      dataRoot: paths.dataRoot,
      execRoot: paths.execRoot,
      dataPathAddress: this.state.dataPathAddr,
      engine: { version, labels },
      managers: this.state.managers.map(({ nodeId: id, addr }) => ({ nodeId: id, address: addr })),
    };
    return new Agent(options, {
      ...this.#deps,
      attachments: this.attachments,
      clone: this.#clone,
      sealing: nodeSealing(() => this.material.keyPem, this.#deps.random),
      ...sessionClients((address, options) => {
        this.#shareMembers();
        return this.#connections.open(address, '', options);
      }, this.#deps.clock),
      copier: new ImageCopier(this.#copierDeps()),
      connectRelay: (address, id) => this.#connections.transferClient(RelayService, address, id),
      tlsInfo: () => tlsInfoOf(this.material),
      tunnelAddress: () => tunnelAddressOf(this.state),
      saveManagers: (managers) =>
        this.#file.save({
          managers: managers.map(({ nodeId: id, address }) => ({ nodeId: id, addr: address })),
        }),
      onNode: (node) => this.#onNode(node),
      onRootCa: (certificate) => this.#onRootCa(certificate),
    });
  }

  /**
   * Gives the agent the members of the Raft group. The agent learns of a new manager a moment
   * after Raft does, so after a crash its saved list may name only this node.
   */
  #shareMembers(): void {
    const members = this.#manager.local?.manager.raft.status().members ?? [];
    this.#agent.addManagers(members.map(({ nodeId, address }) => ({ nodeId, address })));
  }

  /** A manager keeps its address, which the other managers dial. */
  #followAddress(seen: string): void {
    if (this.material.role === NodeRole.MANAGER) return;
    const { log, networkInterfaces } = this.#deps;
    const fallback = this.#options.defaultAdvertiseAddr;
    const state = withSeenAddress(this.state, seen, fallback, networkInterfaces());
    if (state === this.state) return;
    log.info('this node advertises the address that the leader sees', { address: seen });
    this.#file.save(state).catch((error: unknown) => {
      log.warn('the new address was not saved', { reason: explain(error) });
    });
  }

  #onNode(node: Node): void {
    this.#followAddress(node.status?.addr ?? '');
    this.#renewer.setDesiredRole(node.role);
    if (node.certificate?.status?.state === IssuanceStatusState.ROTATE) this.#renewer.renewNow();
  }

  #onRootCa(certificate: Uint8Array): void {
    if (certificate.length === 0) return;
    const rootCaPem = Buffer.from(certificate).toString();
    if (rootCaPem === this.material.rootCaPem) return;
    this.#renewer.trustRoot(rootCaPem).catch((error: unknown) => {
      this.#deps.log.error('the new root certificate was not taken', { reason: explain(error) });
    });
  }

  #managerDeps(): LocalManagerDeps {
    const { clock, files } = this.#deps;
    return {
      ...this.#deps,
      resealIdentity: () => files.reseal(),
      renewIdentity: () => this.#renewer.renewNow(),
      connections: this.#connections,
      material: () => this.#renewer.material,
      ownImages: imageCalls(this.#deps.machine.runtime.content, clock),
      images: this.#deps.machine.runtime.images,
      ownGatewayTable: () => this.#agent.tables.recentGatewayTable(),
      notifyOwnAgent: (notice) => this.#agent.serveCall(notice),
      onFailed: (error) => {
        this.#manager.failed(error);
        this.#roles.follow();
      },
      onRemoved: () => {
        this.#shareMembers();
        this.#roles.memberRemoved();
      },
    };
  }
}
