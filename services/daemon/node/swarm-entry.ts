/**
 * The ways in which a node that is in no swarm becomes a member: init, restore, join and takeover.
 * Each obtains an identity, saves the membership and starts the node.
 */

import { explain, isShoalError, ShoalError, unlessInvalid } from '#lib/errors';
import { newId } from '#lib/ids';
import { requireIpv4Block } from '#lib/ip/ip-block';
import { newCluster } from '#manager/control/cluster-object';
import { createClusterSecurity, rootCaOf } from '#manager/nodes/ca/cluster-security';
import { writeSnapshot } from '#manager/state/store/snapshot';
import { newUnlockKey, unlockKeyOf } from '#model/cluster/unlock-key';
import { defaultGatewayRange, ipv4Blocks, networksWithin } from '#model/network/gateway-range';
import {
  type Cluster,
  Node,
  NodeRole,
  NodeSpec,
  NodeSpecMembership,
  type StoreSnapshot,
} from '#proto/gen/swarm';
import type {
  InitRequest,
  JoinRequest,
  RestoreRequest,
  TakeoverRequest,
} from '#services/daemon/api/backend';
import type { TargetRestoreRequest } from '#services/daemon/api/target-restore';
import { formatHostPort, parseHostPort } from '#services/shared/host/address';
import type { SavedState } from './backups/backup.ts';
import { bootstrapIdentity } from './identity/bootstrap.ts';
import { joinCluster, withdraw } from './identity/join.ts';
import type { Material } from './identity/material.ts';
import type { LocalManager } from './local-manager.ts';
import type { LockSettings } from './lock/node-lock.ts';
import { availabilityOf } from './membership/availability.ts';
import { awaitActive, awaitLeadership } from './membership/await-active.ts';
import { tryEncryption } from './membership/encryption-trial.ts';
import { initialRanges } from './membership/initial-ranges.ts';
import { initialSpec, withOwnRoot } from './membership/initial-spec.ts';
import {
  type AddressFlags,
  addressAdvice,
  namedTunnelEnd,
  newNodeState,
  refuseLeadersAddress,
} from './membership/new-state.ts';
import { removeMembership } from './membership/remove-membership.ts';
import { type NodeState, writeNodeState } from './node-state.ts';
import { restoredState } from './recovery/restored-state.ts';
import { SwarmNode, type SwarmNodeDeps, type SwarmNodeOptions } from './swarm-node.ts';
import { prepareEntry } from './takeover/entry.ts';

export class SwarmEntry {
  readonly #options: SwarmNodeOptions;
  readonly #deps: SwarmNodeDeps;
  readonly #onMember: (node: SwarmNode) => void;

  /** `onMember` gets the node once its membership is saved. Its start may still fail. */
  constructor(options: SwarmNodeOptions, deps: SwarmNodeDeps, onMember: (node: SwarmNode) => void) {
    this.#options = options;
    this.#deps = deps;
    this.#onMember = onMember;
  }

  /** Creates a cluster. Returns the id of this node. */
  async init(request: InitRequest): Promise<string> {
    const availability = availabilityOf(request.availability);
    const state = this.#newState(request);
    const { clock, random } = this.#deps;
    const joinNetworks = await this.#hostNetworks();
    const { gatewayRange, pools } = initialRanges(request, joinNetworks);
    const security = createClusterSecurity(random, clock.now());
    const spec = initialSpec(request);
    const isLocked = spec.encryptionConfig?.autoLockManagers === true;
    const cluster = newCluster({
      id: security.clusterId,
      ...withOwnRoot({ rootCa: rootCaOf(security), spec }, clock.now(), random),
      unlockKeys: isLocked ? [newUnlockKey(random)] : [],
      defaultAddressPools: pools,
      subnetSize: request.subnetSize,
      vxlanPort: request.dataPathPort,
    });
    const nodeId = newId(random);
    const { material, certificate } = bootstrapIdentity(security, nodeId, clock.now(), random);
    // The agent connects to this node's own manager first.
    const managers = [{ nodeId, addr: state.advertiseAddr }];
    const node = new SwarmNode(this.#options, { ...state, managers }, material, this.#deps);
    const nodeSpec = NodeSpec.create({
      desiredRole: NodeRole.MANAGER,
      membership: NodeSpecMembership.ACCEPTED,
      availability,
    });
    const role = NodeRole.MANAGER;
    const self = Node.create({ id: nodeId, spec: nodeSpec, role, certificate, joinNetworks });
    await this.#startCluster(node, cluster, {
      create: ({ manager }) => manager.createCluster(cluster, self, gatewayRange),
    });
    return nodeId;
  }

  /** Makes this node the only manager of the backup's cluster. Returns the id of this node. */
  async restore(
    { state: saved, head }: SavedState,
    request: TargetRestoreRequest | RestoreRequest,
  ): Promise<string> {
    const { clock, random } = this.#deps;
    const nodeId = newId(random);
    const networks = await this.#hostNetworks();
    const { material, state, cluster, isRehearsal } = restoredState(
      saved,
      nodeId,
      clock.now(),
      random,
      networks,
      Date.parse(head.createdAt),
    );
    const addresses = this.#newState({ ...request, dataPathAddr: '' });
    const managers = [{ nodeId, addr: addresses.advertiseAddr }];
    const own = { ...addresses, managers, ...(isRehearsal && { isRehearsal }) };
    const node = new SwarmNode(this.#options, own, material, this.#deps);
    await this.#startCluster(node, cluster, { state });
    this.#deps.log.info('the swarm was restored from a backup', { ...head });
    return nodeId;
  }

  /**
   * Returns the leader's warnings. If the node cannot start as a member, `undo` removes it from this
   * machine. A join that is only slow goes on in the background, as in Docker.
   */
  async join(request: JoinRequest, undo: () => Promise<void>): Promise<readonly string[]> {
    if (request.remoteAddrs.length === 0) {
      const message = 'at least one RemoteAddr is required: the address of a manager to join';
      throw new ShoalError('invalid_argument', message);
    }
    const interfaces = this.#deps.networkInterfaces();
    const options = {
      addresses: request.remoteAddrs.map((text) => formatHostPort(parseHostPort(text))),
      dataPathAddr: namedTunnelEnd(request, this.#options.defaultAdvertiseAddr, interfaces),
      hostNetworks: await this.#hostNetworks(),
      token: request.joinToken,
      availability: availabilityOf(request.availability),
      // Joining has a deadline of its own, and its error says what happened at each address.
      signal: new AbortController().signal,
    };
    const joined = await joinCluster(options, this.#deps).catch((error: unknown) => {
      throw withClashHint(
        error,
        unlessInvalid(() => this.#newState(request)),
      );
    });
    const { warnings, isRehearsal, callerAddr, mustEncrypt, addresses, ...material } = joined;
    const advice: string[] = [];
    try {
      const state = { ...this.#newState(request, callerAddr), ...(isRehearsal && { isRehearsal }) };
      refuseLeadersAddress(state, addresses[0]);
      advice.push(...addressAdvice(state, callerAddr, interfaces));
      const node = await this.#saveMember(state, addresses, material);
      const silent = mustEncrypt
        ? await node.startChecked(() => tryEncryption(node, this.#deps))
        : await node.start();
      await awaitActive(node, this.#deps.clock);
      return [...warnings, ...advice, ...(silent ?? [])];
    } catch (error) {
      if (isShoalError(error, 'deadline_exceeded')) {
        throw new ShoalError(error.code, [error.message, ...advice].join('. Note: '));
      }
      await undo().catch((cause: unknown) => {
        this.#deps.log.error('the failed join was not undone', { reason: explain(cause) });
      });
      throw await withdraw(error, material, addresses, this.#deps);
    }
  }

  #hostNetworks(): Promise<readonly string[]> {
    return this.#deps.machine.networks.hostNetworks.read();
  }

  async takeOver(request: TakeoverRequest): Promise<void> {
    const state = this.#newState(request);
    const entry = await prepareEntry(request, this.#options.paths.dataRoot, this.#deps);
    const { material } = entry;
    if (entry.kind === 'join') {
      const member = await this.#saveMember(state, [entry.address], material, entry.lock);
      await member.start();
      return awaitActive(member, this.#deps.clock);
    }
    const managers = [{ nodeId: material.nodeId, addr: state.advertiseAddr }];
    const node = new SwarmNode(this.#options, { ...state, managers }, material, this.#deps);
    await this.#startCluster(node, entry.cluster, { state: entry.state });
  }

  /**
   * Starts a cluster with this node as its only manager and saves the membership. On failure
   * nothing is left on disk. A cluster with autolock is locked before it writes its first secret.
   */
  async #startCluster(
    node: SwarmNode,
    cluster: Cluster,
    from: { create?: (local: LocalManager) => Promise<void>; state?: StoreSnapshot },
  ): Promise<void> {
    const { files, lock } = this.#deps;
    try {
      const version = cluster.meta?.version?.index ?? 0;
      await lock.applySettings({ unlockKey: unlockKeyOf(cluster), version }, undefined);
      const local = await node.startFirstManager(from.state && writeSnapshot(from.state));
      await awaitLeadership(local, this.#deps.clock);
      await from.create?.(local);
      await files.save(node.material);
      await writeNodeState(this.#deps.disk, this.#options.paths.nodeState, node.state);
    } catch (error) {
      await node.stop();
      await removeMembership(this.#options.paths, this.#deps);
      throw error;
    }
    this.#onMember(node);
    await node.start();
    await awaitActive(node, this.#deps.clock);
  }

  /** Saves the membership of a node that has joined. On failure nothing is saved. */
  async #saveMember(
    state: NodeState,
    addresses: readonly string[],
    material: Material,
    lock?: LockSettings,
  ): Promise<SwarmNode> {
    const joined = { ...state, managers: addresses.map((addr) => ({ nodeId: '', addr })) };
    try {
      if (lock !== undefined) await this.#deps.lock.applySettings(lock, undefined);
      await this.#deps.files.save(material);
      await writeNodeState(this.#deps.disk, this.#options.paths.nodeState, joined);
    } catch (error) {
      await removeMembership(this.#options.paths, this.#deps).catch((cause: unknown) => {
        this.#deps.log.warn('files of the failed join stay', { reason: explain(cause) });
      });
      throw error;
    }
    const node = new SwarmNode(this.#options, joined, material, this.#deps);
    this.#onMember(node);
    return node;
  }

  #newState(request: AddressFlags, seenAddress = ''): NodeState {
    return newNodeState(
      request,
      this.#options.defaultAdvertiseAddr,
      this.#deps.networkInterfaces(),
      seenAddress,
    );
  }
}

/** A manager cannot even refuse a machine whose address it routes to containers. */
function withClashHint(error: unknown, state: NodeState | undefined): unknown {
  if (state === undefined) return error;
  const { host } = parseHostPort(state.advertiseAddr);
  const within = networksWithin(requireIpv4Block(defaultGatewayRange), ipv4Blocks([`${host}/32`]));
  if (!isShoalError(error, 'deadline_exceeded') || within.length === 0) return error;
  return new ShoalError(
    error.code,
    `${error.message}. This machine's address ${host} is in ${defaultGatewayRange}. If "shoal ` +
      'info" on a manager shows that gateway range, its answers may go to containers: give this ' +
      'machine another address, or create the swarm again with "shoal swarm init --gateway-range"',
  );
}
