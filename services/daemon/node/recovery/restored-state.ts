/**
 * Prepares the state of a restored or taken-over cluster, and an identity for its first manager,
 * signed by the cluster's own root. Pure.
 */

import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import { ipBlocksOverlap, requireIpv4Block } from '#lib/ip/ip-block';
import type { Random } from '#lib/random';
import { nodeCertificateExpiryMs, signerOf, textOf } from '#manager/nodes/ca/cluster-signer';
import { users } from '#model/access/users';
import { backupTargets } from '#model/backups/targets';
import { timestampOfMs } from '#model/base/time';
import { addressMoves } from '#model/edge/floating';
import { followedStacks, paused } from '#model/git/followed';
import { gatewayRangeOf, ipv4Blocks, networksWithin } from '#model/network/gateway-range';
import { rebuilds } from '#model/rebuild/record';
import { isOpen, volumeOperations } from '#model/volumes/operations';
import {
  type Cluster,
  Meta,
  Node,
  NodeRole,
  NodeSpec,
  NodeSpecAvailability,
  NodeSpecMembership,
  RebuildPhase,
  type Resource,
  StoreSnapshot,
  Version,
  VolumeOperationKind,
} from '#proto/gen/swarm';
import { type Bootstrapped, bootstrapIdentity } from '../identity/bootstrap.ts';
import type { Material } from '../identity/material.ts';

export interface Restored {
  readonly cluster: Cluster;
  readonly material: Material;
  /** The store's snapshot, with the node of this machine. */
  readonly state: StoreSnapshot;
  readonly isRehearsal?: boolean;
}

function clusterOf({ clusters }: StoreSnapshot): Cluster {
  const [cluster] = clusters;
  if (cluster !== undefined) return cluster;
  throw new ShoalError(
    'invalid_argument',
    'the backup cannot be restored: it does not contain a cluster',
  );
}

/** Throws `failed_precondition` if the cluster does not contain the root key. */
function identityIn(cluster: Cluster, nodeId: string, nowMs: number, random: Random): Bootstrapped {
  const { certPem: rootCaPem, keyPem: rootKeyPem, intermediatesPem } = signerOf(cluster);
  const security = { clusterId: cluster.id, rootCaPem, rootKeyPem };
  const expiryMs = nodeCertificateExpiryMs(cluster);
  const identity = bootstrapIdentity(security, nodeId, nowMs, random, expiryMs, intermediatesPem);
  const trusted = textOf(cluster.rootCa?.caCert ?? new Uint8Array(0));
  return { ...identity, material: { ...identity.material, rootCaPem: trusted } };
}

/** Each restore of a restored cluster adds one. */
const formerLineagesMax = 100;

/** With a lineage of its own, the cluster never removes the backups or locks of its original. */
function withLineage(resource: Resource, lineage: string, savedMs: number): Resource {
  if (resource.kind !== backupTargets.kind) return resource;
  const target = backupTargets.of(resource);
  const formerLineages = [...target.formerLineages, target.lineage].slice(-formerLineagesMax);
  const restoredStateTime = savedMs > 0 ? timestampOfMs(savedMs) : undefined;
  const restored = { ...target, lineage, formerLineages, restoredStateTime };
  const { payload } = backupTargets.resourceOf('', restored);
  return { ...resource, payload };
}

/** A provider's address may have moved since the backup, so its job must run again. */
function withoutHolder(resource: Resource): Resource {
  if (resource.kind !== addressMoves.kind) return resource;
  const move = { ...addressMoves.of(resource), holderId: '', variables: [] };
  return { ...resource, payload: addressMoves.resourceOf('', move).payload };
}

/** A restore may be a trial, and its volumes come later: no commit may start a migration there. */
function withPause(resource: Resource): Resource {
  if (resource.kind !== followedStacks.kind) return resource;
  const followed = paused(followedStacks.of(resource), 'the swarm was restored from a backup');
  return { ...resource, payload: followedStacks.resourceOf('', followed).payload };
}

/** The backup cannot know which certificates, logins and rules were ended after it. */
function withoutAccess(resource: Resource, random: Random): Resource {
  if (resource.kind !== users.kind) return resource;
  const user = users.of(resource);
  const ended = { generation: newId(random), cutoffs: [], isSuspended: true };
  const trust = user.trust && { ...user.trust, ...ended };
  const { payload } = users.resourceOf('', { ...user, certificates: [], trust });
  return { ...resource, payload };
}

/** Its upload may have ended after the state was saved. As a failed one, it would discredit that backup. */
function isOpenBackup(resource: Resource): boolean {
  if (resource.kind !== volumeOperations.kind) return false;
  const operation = volumeOperations.of(resource);
  return operation.kind === VolumeOperationKind.BACKUP && isOpen(operation);
}

/** The former swarm had been rebuilt itself. */
function isEarlierRebuild(resource: Resource): boolean {
  if (resource.kind !== rebuilds.kind) return false;
  const { phase, isRehearsal } = rebuilds.of(resource);
  return phase === RebuildPhase.FINISHED && !isRehearsal;
}

/** Takes the blocks from the nodes that would hide this machine's networks: they get new ones. */
function nodesClearOf({ nodes, networks }: StoreSnapshot, hostNetworks: readonly string[]): Node[] {
  const range = requireIpv4Block(gatewayRangeOf({ network: { all: () => networks } }));
  const own = networksWithin(range, ipv4Blocks(hostNetworks));
  const hides = ({ gatewaySubnet }: Node): boolean =>
    ipv4Blocks([gatewaySubnet]).some((block) => own.some((one) => ipBlocksOverlap(one, block)));
  return nodes.map((node) => (hides(node) ? { ...node, gatewaySubnet: '' } : node));
}

/** The state of a backup, plus a new manager node for this machine, which has `joinNetworks`. */
export function restoredState(
  snapshot: StoreSnapshot,
  nodeId: string,
  nowMs: number,
  random: Random,
  joinNetworks: readonly string[] = [],
  savedMs = 0,
): Restored {
  const cluster = clusterOf(snapshot);
  const { material, certificate } = identityIn(cluster, nodeId, nowMs, random);
  const { version } = snapshot;
  const now = timestampOfMs(nowMs);
  const node = Node.create({
    id: nodeId,
    meta: Meta.create({
      version: Version.create({ index: version }),
      createdAt: now,
      updatedAt: now,
    }),
    role: NodeRole.MANAGER,
    certificate,
    joinNetworks,
    spec: NodeSpec.create({
      desiredRole: NodeRole.MANAGER,
      membership: NodeSpecMembership.ACCEPTED,
      availability: NodeSpecAvailability.ACTIVE,
    }),
  });
  const formers = nodesClearOf(snapshot, joinNetworks).map((one) => ({
    ...one,
    isFromBackup: true,
  }));
  const nodes = [...formers, node];
  const resources = snapshot.resources
    .filter((resource) => !isOpenBackup(resource) && !isEarlierRebuild(resource))
    .map((resource) => withoutAccess(resource, random))
    .map((resource) => withPause(withoutHolder(withLineage(resource, nodeId, savedMs))));
  const isRehearsal = resources.some(
    (resource) => resource.kind === rebuilds.kind && rebuilds.of(resource).isRehearsal,
  );
  return { cluster, material, state: { ...snapshot, nodes, resources }, isRehearsal };
}

function decode(state: Uint8Array): StoreSnapshot {
  try {
    return StoreSnapshot.decode(state);
  } catch (cause) {
    throw new ShoalError('invalid_argument', 'the state is not a snapshot of a store', { cause });
  }
}

/** The converted state of a Docker Swarm, in which this machine stays the manager that it is. */
export function takenOverState(
  state: Uint8Array,
  { nodeId, clusterId }: Pick<Material, 'nodeId' | 'clusterId'>,
  nowMs: number,
  random: Random,
): Restored {
  const snapshot = decode(state);
  const [cluster] = snapshot.clusters;
  const own = snapshot.nodes.find(({ id }) => id === nodeId);
  const isManager = own?.role === NodeRole.MANAGER && own.spec?.desiredRole === NodeRole.MANAGER;
  if (cluster?.id !== clusterId || !isManager) {
    const message = `the state does not have node ${nodeId} as a manager of swarm ${clusterId}`;
    throw new ShoalError('invalid_argument', message);
  }
  const { material, certificate } = identityIn(cluster, nodeId, nowMs, random);
  const nodes = snapshot.nodes.map((node) => (node === own ? { ...node, certificate } : node));
  return { cluster, material, state: { ...snapshot, nodes } };
}
