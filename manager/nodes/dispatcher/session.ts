/**
 * An agent's registration with the leader. Sessions exist only in the leader's memory: after a
 * leader change agents register again, and old session ids are invalid.
 */

import { StreamWaiter } from '#lib/rpc/stream-waiter';
import { allowedBy } from '#model/host-access/policy';
import { rulesLabelOf } from '#model/images/signatures';
import { logPolicyOf } from '#model/logging/log-policy';
import { isPrivateByDefault } from '#model/userns/mode';
import type { Cluster, Node, SessionMessage, WeightedPeer } from '#proto/gen/swarm';
import { SessionMessage as SessionMessageType } from '#proto/gen/swarm';
import { AssignmentSet } from './assignment-set.ts';

/** One of a session's streams. A node may open it again, which ends the previous one. */
class ActiveStream {
  #current: StreamWaiter | undefined;

  open(call: AbortSignal): StreamWaiter {
    this.#current?.end();
    this.#current = new StreamWaiter(call);
    return this.#current;
  }

  isCurrent(stream: StreamWaiter): boolean {
    return this.#current === stream;
  }

  wake(): void {
    this.#current?.wake();
  }

  end(reason: Error): void {
    this.#current?.end(reason);
  }
}

export class Session {
  readonly id: string;
  readonly nodeId: string;
  /** The IP address of the node, taken from its connection. */
  readonly address: string;
  readonly assignments: AssignmentSet;
  /** The stream that sends session messages, and the one that sends assignments. */
  readonly messageStream = new ActiveStream();
  readonly assignmentsStream = new ActiveStream();
  /** How many the node has sent in this session. */
  heartbeats = 0;
  #isEnded = false;
  #isProbed = false;

  constructor(id: string, nodeId: string, address: string) {
    this.id = id;
    this.nodeId = nodeId;
    this.address = address;
    this.assignments = new AssignmentSet(nodeId);
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  /** Both streams fail with the reason. */
  end(reason: Error): void {
    this.#isEnded = true;
    this.messageStream.end(reason);
    this.assignmentsStream.end(reason);
  }

  /** Sends the session message again even if it has not changed. */
  probe(): void {
    this.#isProbed = true;
    this.messageStream.wake();
  }

  /** Returns whether a probe was requested since the last call. */
  takeProbe(): boolean {
    const isProbed = this.#isProbed;
    this.#isProbed = false;
    return isProbed;
  }
}

/** Builds the message that tells an agent about its node, the managers and the policy. */
export function sessionMessage(
  session: Session,
  node: Node,
  managers: readonly WeightedPeer[],
  cluster: Cluster | undefined,
): SessionMessage {
  const rootCa = cluster?.rootCa?.caCert ?? new Uint8Array(0);
  const policy = { allowed: allowedBy(cluster?.spec?.annotations?.labels) };
  const rules = { policy, signatures: { rules: rulesLabelOf(cluster) } };
  const isUsernsPrivate = isPrivateByDefault(cluster);
  return SessionMessageType.create({
    sessionId: session.id,
    node,
    managers,
    rootCa,
    ...rules,
    isUsernsPrivate,
    logPolicy: cluster && logPolicyOf(cluster),
  });
}

/** The parts of a session message that an agent acts on, which exclude the node's own status. */
export function fingerprint(message: SessionMessage): string {
  const { node, managers, rootCa, policy, signatures, isUsernsPrivate, logPolicy } = message;
  const info = {
    spec: node?.spec,
    role: node?.role,
    certificate: node?.certificate?.status,
    gatewaySubnet: node?.gatewaySubnet,
    managers: managers.map(({ peer, weight }) => [peer?.nodeId, peer?.addr, weight]),
    rootCa: Buffer.from(rootCa).toString('base64'),
    policy,
    signatures,
    isUsernsPrivate,
    logPolicy,
  };
  return JSON.stringify(info);
}
