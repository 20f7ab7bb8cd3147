/** Judges the conditions that nodes report. Pure. */
import { hint } from '#manager/explain/finding';
import type { ReadTx } from '#manager/store/types';
import { type Node, type NodeCondition, NodeStatusState, ProblemSeverity } from '#proto/gen/swarm';
import { conditionsOf, silentAmong, unreadyNodes } from '#proto/model/node/conditions';
import { usedFeatures } from '#proto/model/node/features';
import { minuteMs, ofNode, type Symptom, symptom, undecided } from './symptom.ts';

const { WARNING, CRITICAL } = ProblemSeverity;

/**
 * A node reports every 20 s which others are silent, and one that has returned needs time for its
 * tunnels. Until then, a report may be about an outage that is over.
 */
const silenceMs = minuteMs;

function judgeCondition(node: Node, condition: NodeCondition, unready: readonly Node[]): Symptom[] {
  const { type, summary, message, refusesTasks } = condition;
  if (type === 'reboot-required') return [];
  // A node may have several conditions of its network, and a disk fills before it is full.
  const aspect = type === 'network' ? summary : type.replace(/^disk-.*/, 'disk');
  const id = `condition/${node.id}/${aspect}`;
  const silent = silentAmong(unready, condition);
  // Silence points to a firewall only while both nodes are up.
  if (
    silent !== undefined &&
    [node, ...silent].some(({ status }) => status?.state === NodeStatusState.DOWN)
  )
    return [];
  if (node.status?.state !== NodeStatusState.READY || silent?.length) return [undecided(id)];
  const hints = [hint('On that node, run', 'doctor')];
  const severity = refusesTasks ? CRITICAL : WARNING;
  const patienceMs = silent === undefined ? undefined : silenceMs;
  return [symptom(id, ofNode(node), { kind: type, severity, cause: message, hints, patienceMs })];
}

/** Judges `judged`, whose conditions may name any of `nodes`. */
export function judgeConditions(
  view: ReadTx,
  nodes: readonly Node[],
  judged: readonly Node[],
): Symptom[] {
  const unready = unreadyNodes(nodes);
  const isUsed = usedFeatures(view);
  return judged.flatMap((node) =>
    conditionsOf(node, isUsed).flatMap((one) => judgeCondition(node, one, unready)),
  );
}
