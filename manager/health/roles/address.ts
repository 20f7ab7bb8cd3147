/** Finds out from the nodes' reports where the floating address has moved, and why. Pure. */

import { isLeavingEdge } from '#model/edge/edge-settings';
import { type Floating, floatingReportOf } from '#model/edge/floating';
import type { RoleReason } from '#model/events/role-changes';
import { isDown } from '#model/node/basics';
import { faultsOf } from '#model/node/fitness';
import type { RoleChange } from '#proto/gen/swarm';

/** Includes the last claim of a node that is lost, so that its return does not look like a move. */
export function claimantIdsOf(floating: Floating): string[] {
  const { job, holders, nodes } = floating;
  const claimants = job ? holders : nodes.filter((it) => floatingReportOf(it, floating)?.isHolding);
  return claimants.map(({ id }) => id).sort();
}

/** Undefined if the address has not moved. Among several holders, the newest claim counts. */
export function newHolderId(floating: Floating, last: RoleChange | undefined): string | undefined {
  const formerId = last?.to?.nodeId ?? '';
  const others = floating.holders.filter((node) => node.id !== formerId && !isDown(node));
  const newcomer = others.find(({ id }) => !last?.claimantIds.includes(id));
  if (newcomer !== undefined) return newcomer.id;
  const former = floating.nodes.find(({ id }) => id === formerId);
  return claimantIdsOf(floating).includes(formerId) && !isDown(former) ? undefined : others[0]?.id;
}

export function whyAddressLeft(floating: Floating, formerId: string): RoleReason {
  const former = floating.nodes.find(({ id }) => id === formerId);
  if (former === undefined || isLeavingEdge(former)) return 'leaving';
  if (isDown(former)) return 'node-down';
  const [fault] = faultsOf(former);
  if (fault !== undefined) return fault;
  const report = floatingReportOf(former, floating);
  if (report?.isUnfit || report?.canHold === false) return 'unfit';
  if (former.fitness?.standsAside) return 'vrrp-blocked';
  return report?.isHolding ? 'unreachable' : 'released';
}
