/**
 * Warnings in `docker info` about the swarm's root certificate: that it expires soon, or that its
 * rotation waits for nodes.
 */
import { certificateInfo } from '#lib/tls/certificate';
import { textOf } from '#manager/nodes/ca/cluster-signer';
import { planRotation } from '#manager/nodes/ca/rotation/plan';
import { type Cluster, type Node, NodeStatusState } from '#proto/gen/swarm';

const dayMs = 86_400_000;
/** The default validity of node certificates, which cannot outlive the root. */
const noticeMs = 90 * dayMs;
const namesMax = 5;
/** When each root certificate ends: managers ask for warnings every second. */
const ends = new WeakMap<Uint8Array, number>();

/** Returns complete sentences. */
export function rootWarnings(
  cluster: Cluster | undefined,
  nodes: readonly Node[],
  nowMs: number,
): readonly string[] {
  const rootCa = cluster?.rootCa;
  if (rootCa === undefined) return [];
  if (rootCa.rootRotation !== undefined) {
    const { waiting } = planRotation(rootCa, rootCa.rootRotation, nodes, nowMs);
    const isHere = ({ status }: Node): boolean => status?.state === NodeStatusState.READY;
    return aboutAbsent(waiting.filter((node) => !isHere(node)));
  }
  const notAfterMs = endOf(rootCa.caCert);
  if (notAfterMs - nowMs > noticeMs) return [];
  const date = new Date(notAfterMs).toISOString();
  const advice = 'replace it with "docker swarm ca --rotate"';
  return [`WARNING: the root certificate of the swarm ends on ${date}: ${advice}`];
}

function endOf(root: Uint8Array): number {
  const notAfterMs = ends.get(root) ?? certificateInfo(textOf(root)).notAfterMs;
  ends.set(root, notAfterMs);
  return notAfterMs;
}

function aboutAbsent(nodes: readonly Node[]): readonly string[] {
  if (nodes.length === 0) return [];
  const names = nodes.slice(0, namesMax).map(({ id, description }) => description?.hostname || id);
  const more = nodes.length > namesMax ? ` and ${nodes.length - namesMax} more` : '';
  return [
    'WARNING: the old root certificate is trusted until these nodes are back, for 24 hours at most: ' +
      `${names.join(', ')}${more}; start them, or remove them with "docker node rm"`,
  ];
}
