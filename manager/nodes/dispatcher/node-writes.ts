/** Changes that the dispatcher makes to stored objects, as functions on a transaction. */
import { ShoalError } from '#lib/errors';
import type { Peer } from '#lib/rpc/types';
import { validateNodeDescription } from '#manager/model/node-description';
import { orphan } from '#manager/model/task-batch';
import { tooOldCause } from '#manager/model/too-old';
import type { WriteTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { restartMsMax } from '#model/base/limits';
import { durationOfMs, msOfDuration, rfc3339, timestampOfMs } from '#model/base/time';
import { isDockerEngine, runsShoald } from '#model/levels/nodes';
import { isOnNode } from '#model/volumes/drain';
import {
  type Cluster,
  type Node,
  type NodeDescription,
  NodeRole,
  NodeStatus,
  NodeStatusState,
  type SessionRequest,
} from '#proto/gen/swarm';
import { engineReturnMs, workerReturnMs } from './limits.ts';
import { withUnconfirmed } from './unconfirmed.ts';

export function mustGetNode(tx: { node: { get(id: string): Node | undefined } }, id: string): Node {
  const node = tx.node.get(id);
  if (node === undefined) {
    throw new ShoalError('not_found', `node ${id} is not part of this swarm: it was removed`);
  }
  return node;
}

/**
 * After a takeover, the Docker Engine of a node has the same id as its shoald. If the Engine is
 * started again, it must not take the session and run a second copy of each task.
 */
function refuseReplacedEngine(node: Node, description: NodeDescription | undefined): void {
  if (!runsShoald(node) || !isDockerEngine({ description })) return;
  const message = `shoald has taken over node ${node.id}: stop and disable its Docker Engine`;
  throw new ShoalError('failed_precondition', message);
}

/** The agent of the leader connects locally. Other nodes reach it at the advertised address. */
export function addressOf(
  { nodeId, address }: Peer,
  leaderId: string,
  advertised?: string,
): string {
  if (nodeId !== leaderId || advertised === undefined) return address;
  return advertised.replace(/^\[|\]?:\d+$/g, '');
}

function storedForm(
  tx: WriteTx,
  node: Node,
  sent: NodeDescription | undefined,
): NodeDescription | undefined {
  return sent && withUnconfirmed(tx, node, sent);
}

/** Whether the node is ready at this address, and with this description. */
export function isRegistered(
  tx: WriteTx,
  nodeId: string,
  description: NodeDescription | undefined,
  addr: string,
): boolean {
  const node = mustGetNode(tx, nodeId);
  const status = NodeStatus.create({ state: NodeStatusState.READY, addr });
  return (
    !node.isFromBackup &&
    deepEqual(node.status, status) &&
    deepEqual(node.description, storedForm(tx, node, description))
  );
}

/** Marks the node as ready at this address and stores its description. */
export function registerNode(
  tx: WriteTx,
  nodeId: string,
  sent: NodeDescription | undefined,
  addr: string,
): void {
  const node = mustGetNode(tx, nodeId);
  const description = storedForm(tx, node, sent);
  validateNodeDescription(description, node.description);
  refuseReplacedEngine(node, description);
  const status = NodeStatus.create({ state: NodeStatusState.READY, addr });
  const described = description === undefined ? {} : { description, joinNetworks: [] };
  tx.update('node', { ...node, ...described, status, isFromBackup: false });
}

/** A restored state says nothing about what the machine does now. */
export function isRefused({ status, isFromBackup }: Node): boolean {
  return status?.isRefused === true && !isFromBackup;
}

/** Stores that the node's version is too old. It gets no new tasks, and keeps its present ones. */
export function setRefused(tx: WriteTx, nodeId: string, sent: NodeDescription, addr: string): void {
  registerNode(tx, nodeId, sent, addr);
  const state = NodeStatusState.DISCONNECTED;
  const status = NodeStatus.create({ state, message: `it ${tooOldCause}`, addr, isRefused: true });
  tx.update('node', { ...mustGetNode(tx, nodeId), status });
}

/**
 * The tasks whose containers run on a node that registers; undefined if that is not known. If the
 * node does not say, and its machine has shut down, none runs.
 */
export function runningTasksOf(
  { running }: SessionRequest,
  node: Node | undefined,
): ReadonlySet<string> | undefined {
  const isKnown = running !== undefined || node?.status?.shutdownAt !== undefined;
  return isKnown ? new Set(running?.ids) : undefined;
}

/** Sets a node's state. Returns false if the node already has that state or no longer exists. */
export function setNodeState(
  tx: WriteTx,
  nodeId: string,
  state: NodeStatusState,
  message: string,
): boolean {
  const node = tx.node.get(nodeId);
  if (node === undefined || node.status?.state === state) return false;
  const status = NodeStatus.create({ state, message, addr: node.status?.addr ?? '' });
  tx.update('node', { ...node, status });
  return true;
}

/**
 * Marks the node as down because its machine shuts down. Its tasks are replaced once its containers
 * have had time to stop.
 */
export function setShutDown(tx: WriteTx, nodeId: string, nowMs: number): void {
  const node = tx.node.get(nodeId);
  if (node === undefined) return;
  const status = NodeStatus.create({
    state: NodeStatusState.DOWN,
    message: 'the machine shuts down',
    addr: node.status?.addr ?? '',
    shutdownAt: timestampOfMs(nowMs),
  });
  tx.update('node', { ...node, status });
}

/** How long a new leader waits for a node at least, by what the state says about it. */
export function awayMsOf(node: Node): number {
  const workerMs = node.role === NodeRole.WORKER ? workerReturnMs : 0;
  return Math.max(restartMsOf(node) ?? 0, isDockerEngine(node) ? engineReturnMs : workerMs);
}

/** Does nothing if the cluster has changed, because the period may have been shortened again. */
export function forgetFormerPeriod(tx: WriteTx, cluster: Cluster): void {
  if (tx.cluster.get(cluster.id)?.meta?.version?.index !== cluster.meta?.version?.index) return;
  tx.update('cluster', { ...cluster, formerHeartbeatPeriod: undefined });
}

/** Marks the node as down, and says whether it was the daemon or the machine that stayed away. */
export function setDown(tx: WriteTx, nodeId: string): void {
  const wasExpected = tx.node.get(nodeId)?.status?.returnWithin !== undefined;
  const message = wasExpected ? 'its daemon did not come back in time' : 'heartbeat failure';
  setNodeState(tx, nodeId, NodeStatusState.DOWN, message);
}

/** Marks the node as restarting: it gets no new tasks and keeps its present ones for `withinMs`. */
export function setRestarting(tx: WriteTx, nodeId: string, withinMs: number, nowMs: number): void {
  const due = rfc3339(timestampOfMs(nowMs + withinMs));
  setExpected(tx, nodeId, withinMs, `its daemon restarts: expected back by ${due}`);
}

/** Marks a node whose session ended without notice while its machine was up, or may have been. */
export function setDaemonGone(
  tx: WriteTx,
  nodeId: string,
  withinMs: number,
  isSurelyUp: boolean,
): void {
  const seconds = Math.round(withinMs / 1_000);
  const message = isSurelyUp
    ? `its session ended, but its machine is up: its tasks wait ${seconds} s`
    : 'its session ended: its tasks wait until it returns or counts as down';
  setExpected(tx, nodeId, withinMs, message);
}

function setExpected(tx: WriteTx, nodeId: string, withinMs: number, message: string): void {
  const node = tx.node.get(nodeId);
  if (node === undefined) return;
  const state = NodeStatusState.DISCONNECTED;
  const returnWithin = durationOfMs(withinMs);
  const status = { ...(node.status ?? NodeStatus.create()), state, message, returnWithin };
  tx.update('node', { ...node, status });
}

/** How long the node's daemon may take to restart; undefined if it is not restarting. */
export function restartMsOf({ status }: Node): number | undefined {
  if (status?.returnWithin === undefined) return undefined;
  if (status.state !== NodeStatusState.DISCONNECTED) return undefined;
  return Math.min(restartMsMax, msOfDuration(status.returnWithin));
}

/**
 * Marks tasks of a node that has been down too long as ORPHANED, so that their replacements can
 * start. Handles as many as fit into one transaction and returns whether more are left.
 */
export function orphanTasks(tx: WriteTx, nodeId: string, nowMs: number): boolean {
  const tasks = tx.task.where('node', nodeId).filter(isOnNode);
  return orphan(tx, tasks, 'node was down for too long', nowMs);
}
