/** Judges the conditions that nodes report about themselves. Pure. */
import { hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { usedFeatures } from '#model/network/features';
import {
  type Condition,
  type ConditionType,
  checkOf,
  conditionIdOf,
  conditionsOf,
  type FindingCode,
  isOfPath,
  peersIn,
} from '#model/node/conditions';
import { type Node, NodeStatusState, ProblemSeverity } from '#proto/gen/swarm';
import { ofNode, type Symptom, symptom, undecided } from './symptom.ts';

const { WARNING, CRITICAL } = ProblemSeverity;

/** The conditions of parts that fail when they cannot write. */
const needDisk: ReadonlySet<string> = new Set<FindingCode>([
  'containerd-hung',
  'edge',
  'manager-stopped',
  'runtime',
  'shim-hung',
]);

/** The id of the symptom of the node's disk, if that takes no writes. */
export function diskFaultOf(node: Node): string | undefined {
  const fault = conditionsOf(node, () => false).find(
    ({ code, refusesTasks }) => checkOf(code) === 'disk' && refusesTasks,
  );
  return fault && conditionIdOf(node.id, fault);
}

function impairedBy(view: ReadTx, node: Node, condition: Condition): readonly Node[] {
  const { code, refusesTasks } = condition;
  if (code === 'other-family') return [node, ...peersIn(view, condition)];
  return refusesTasks || code === 'containerd-hung' || code === 'closed-paths' ? [node] : [];
}

function judgeCondition(view: ReadTx, node: Node, condition: Condition): Symptom[] {
  const { type, code, message, refusesTasks } = condition;
  if (type === 'reboot-required') return [];
  const id = conditionIdOf(node.id, condition);
  if (node.status?.state !== NodeStatusState.READY) return [undecided(id)];
  return [
    symptom(id, ofNode(node), {
      kind: type as ConditionType,
      severity: refusesTasks ? CRITICAL : WARNING,
      cause: message,
      hints: [hint('On that node, run', 'doctor')],
      rootId: needDisk.has(code) ? diskFaultOf(node) : undefined,
      impairs: impairedBy(view, node, condition).map((one) => one.id),
    }),
  ];
}

export function judgeConditions(view: ReadTx, nodes: readonly Node[]): Symptom[] {
  const isUsed = usedFeatures(view);
  return nodes.flatMap((node) => {
    const reported = conditionsOf(node, isUsed).filter((one) => !isOfPath(one));
    const unconfirmed = node.description?.unconfirmed.filter((one) => !isOfPath(one)) ?? [];
    return [
      ...reported.flatMap((one) => judgeCondition(view, node, one)),
      ...unconfirmed.map((one) => undecided(conditionIdOf(node.id, one))),
    ];
  });
}
