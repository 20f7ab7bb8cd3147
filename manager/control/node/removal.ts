/**
 * Removes a node: orphans its tasks, then blocks its certificate and deletes its object. A repeated
 * request continues where a failed one stopped.
 */
import { X509Certificate } from 'node:crypto';
import { ShoalError } from '#lib/errors';
import { recoveryAdvice } from '#manager/data/volumes/drain/unrecovered';
import { leaveNode } from '#manager/data/volumes/places';
import { orphan } from '#manager/model/task-batch';
import type { WriteTx } from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import { msOfDuration, msOfTimestamp, timestampOfMs } from '#model/base/time';
import { clusterName, defaultCertificateExpirySeconds } from '#model/cluster/defaults';
import { logPolicyOf, retentionOf } from '#model/logging/log-policy';
import {
  BlacklistedCertificate,
  type Cluster,
  type Node,
  NodeStatusState,
  type RemoveNodeRequest,
  type RemoveNodeResponse,
  TaskState,
} from '#proto/gen/swarm';
import { requireId, requireStored } from '../request.ts';
import type { ControlDeps } from '../types.ts';
import { passLabelsOn } from './labels.ts';

/** Clocks differ, and managers may learn late of a removal. A week covers both amply. */
const blacklistSlackMs = 7 * 24 * 60 * 60 * 1000;

export async function removeNode(
  deps: ControlDeps,
  request: RemoveNodeRequest,
): Promise<RemoveNodeResponse> {
  const id = requireId('node', request.nodeId);
  for (;;) {
    const warnings = await deps.store.update((tx) => {
      const node = requireStored(tx, 'node', id);
      refuseUnlessRemovable(deps, node, request.force);
      if (!request.force) refuseUnrecovered(tx, node);
      // The node goes with its last tasks. Otherwise a global service would replace its task there
      // between two transactions, again and again.
      const left = tx.task
        .where('node', id)
        .filter((task) => observedState(task) < TaskState.COMPLETE);
      if (orphan(tx, left, 'node was removed from the swarm', deps.clock.now())) return undefined;
      return dropNode(tx, node, deps.clock.now());
    });
    if (warnings !== undefined) return { warnings };
  }
}

/** Removes a node that has no tasks left. Returns the warnings for the user. */
export function dropNode(tx: WriteTx, node: Node, nowMs: number): string[] {
  // The labels come first, because the warnings about volumes check the constraints.
  const warnings = [...passLabelsOn(tx, node), ...leaveNode(tx, node)];
  blacklist(tx, node, nowMs);
  tx.remove('node', node.id);
  return warnings;
}

function refuseUnlessRemovable(deps: ControlDeps, node: Node, force: boolean): void {
  if (deps.membership().members.some(({ nodeId }) => nodeId === node.id)) {
    throw new ShoalError(
      'failed_precondition',
      `node ${node.id} is a cluster manager and is a member of the raft cluster. ` +
        'It must be demoted to worker before removal',
    );
  }
  if (force || node.status?.state !== NodeStatusState.READY) return;
  throw new ShoalError(
    'failed_precondition',
    `node ${node.id} is not down and can't be removed: ` +
      'let it leave the swarm first, or remove it with force',
  );
}

/** The replicas of a removed node would wait for it, although a backup has their data. */
function refuseUnrecovered(tx: WriteTx, node: Node): void {
  const advice = recoveryAdvice(tx, node.id);
  if (advice === undefined) return;
  throw new ShoalError(
    'failed_precondition',
    `node ${node.description?.hostname || node.id} has volumes of services that have backups: ` +
      `${advice}, or remove it with force to let the services wait for their data`,
  );
}

/**
 * Blocks the node's certificate. Also drops expired entries, so that the list stays short. An entry
 * stays as long as logs do, because a search and an erasure name the nodes that they cannot reach.
 */
function blacklist(tx: WriteTx, node: Node, nowMs: number): void {
  const cluster = tx.cluster.where('name', clusterName)[0];
  if (cluster === undefined) return;
  const { keepMs } = retentionOf(logPolicyOf(cluster));
  const kept = Object.entries(cluster.blacklistedCertificates).filter(
    ([, entry]) => Math.max(msOfTimestamp(entry.expiry), entry.removedAtMs + keepMs) > nowMs,
  );
  const expiry = timestampOfMs(certificateExpiryMs(node, cluster, nowMs) + blacklistSlackMs);
  const [hostname, removedAtMs] = [node.description?.hostname ?? '', Math.floor(nowMs)];
  const blacklistedCertificates = {
    ...Object.fromEntries(kept),
    [node.certificate?.cn || node.id]: BlacklistedCertificate.create({
      expiry,
      hostname,
      removedAtMs,
    }),
  };
  tx.update('cluster', { ...cluster, blacklistedCertificates });
}

/** When the node's certificate expires, or a new one issued now would. */
function certificateExpiryMs(node: Node, cluster: Cluster, nowMs: number): number {
  const configured = cluster.spec?.caConfig?.nodeCertExpiry;
  const lifeMs = configured ? msOfDuration(configured) : defaultCertificateExpirySeconds * 1000;
  const pem = node.certificate?.certificate;
  const ownMs = pem === undefined || pem.length === 0 ? Number.NaN : notAfterMs(pem);
  return Number.isNaN(ownMs) ? nowMs + lifeMs : ownMs;
}

/** NaN if the bytes are not a certificate, for example because the request was never signed. */
function notAfterMs(pem: Uint8Array): number {
  try {
    return Date.parse(new X509Certificate(pem).validTo);
  } catch (error) {
    if (error instanceof Error && 'code' in error) return Number.NaN;
    throw error;
  }
}
