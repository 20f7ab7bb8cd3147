/**
 * Decides the next step of a root rotation from the state alone: which nodes must renew their
 * certificates, which ones the rotation waits for, and whether it can finish.
 */
import { chainProblem } from '#lib/tls/verify';
import { msOfTimestamp } from '#model/base/time';
import { expectedTlsInfo, isSameIssuer } from '#model/cluster/tls-info';
import {
  IssuanceStatusState,
  type Node,
  NodeStatusState,
  type NodeTLSInfo,
  type RootCA,
  type RootRotation,
} from '#proto/gen/swarm';
import { textOf } from '../cluster-signer.ts';

/** Limits the load: each renewal costs the leader a handshake, a signature and a transaction. */
export const renewalsPerRound = 50;
/**
 * A rotation does not wait for nodes that have been down this long. Their tasks are given up after
 * the same time (Swarm's 24 h).
 */
export const absenceMaxMs = 24 * 60 * 60_000;
/** A node reports a new certificate at once. If it has not after this time, it never got it. */
export const reportDelayMaxMs = 30_000;

export interface RotationPlan {
  /** Nodes to ask for a renewal now. */
  readonly renew: readonly Node[];
  /** Nodes that do not use a certificate of the new root yet. */
  readonly waiting: readonly Node[];
  /** Nodes that were away too long. They must join again after the rotation. */
  readonly absent: readonly Node[];
}

const renewalStates: ReadonlySet<IssuanceStatusState> = new Set([
  IssuanceStatusState.ROTATE,
  IssuanceStatusState.RENEW,
  IssuanceStatusState.PENDING,
]);

/**
 * Checks whether the new root signed a node's certificate. The result is cached, because the plan
 * is made every second, perhaps for weeks and for thousands of nodes.
 */
export class IssuerCheck {
  readonly #known = new WeakMap<Uint8Array, { rootPem: string; isIssued: boolean }>();
  readonly #problemOf: typeof chainProblem;

  constructor(problemOf = chainProblem) {
    this.#problemOf = problemOf;
  }

  isIssuedBy(rootPem: string, node: Node): boolean {
    const chain = node.certificate?.certificate;
    if (chain === undefined) return false;
    const known = this.#known.get(chain);
    if (known?.rootPem === rootPem) return known.isIssued;
    const isIssued = this.#problemOf(textOf(chain), rootPem) === undefined;
    this.#known.set(chain, { rootPem, isIssued });
    return isIssued;
  }
}

/** The rotation can finish once `waiting` is empty. */
export function planRotation(
  rootCa: RootCA,
  rotation: RootRotation,
  nodes: readonly Node[],
  nowMs: number,
  check = new IssuerCheck(),
): RotationPlan {
  const wanted = expectedTlsInfo(rootCa);
  const newRootPem = textOf(rotation.caCert);
  const isIssued = (node: Node): boolean => check.isIssuedBy(newRootPem, node);
  const pending = nodes.filter((node) => !usesNewRoot(node, wanted, isIssued));
  const absent = pending.filter((node) => isAbsent(node, nowMs));
  const waiting = pending.filter((node) => !isAbsent(node, nowMs));
  const renew = waiting
    .filter((node) => mustRenew(node, isIssued, nowMs))
    .slice(0, renewalsPerRound);
  return { renew, waiting, absent };
}

/** Nodes report their root. For a node that has not, the issued certificate counts. */
function usesNewRoot(node: Node, wanted: NodeTLSInfo, isIssued: (node: Node) => boolean): boolean {
  const reported = node.description?.tlsInfo;
  if (reported === undefined || reported.certIssuerPublicKey.length === 0) {
    return isIssued(node);
  }
  return isSameIssuer(reported, wanted);
}

function sinceUpdateMs({ meta }: Node, nowMs: number): number {
  return nowMs - msOfTimestamp(meta?.updatedAt);
}

function isAbsent(node: Node, nowMs: number): boolean {
  const isHere = node.status?.state === NodeStatusState.READY;
  return !isHere && sinceUpdateMs(node, nowMs) >= absenceMaxMs;
}

function mustRenew(node: Node, isIssued: (node: Node) => boolean, nowMs: number): boolean {
  if (renewalStates.has(node.certificate?.status?.state ?? IssuanceStatusState.UNKNOWN))
    return false;
  return !isIssued(node) || sinceUpdateMs(node, nowMs) >= reportDelayMaxMs;
}
