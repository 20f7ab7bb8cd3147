/** Restores the cluster's state from a restic repository. A rebuild begins with that. */

import { humanDuration } from '#lib/text/human-duration';
import { visible } from '#lib/text/visible';
import type {
  TargetRestoredJson,
  TargetRestoreJson,
} from '#services/shared/api-types/target-restore';
import type { WorkflowContext } from '#services/workflows/context/context';

export interface AddressFlags {
  readonly advertiseAddr?: string;
  readonly listenAddr?: string;
}

export function postRestore(
  context: WorkflowContext,
  body: TargetRestoreJson,
  { advertiseAddr, listenAddr }: AddressFlags,
): Promise<TargetRestoredJson> {
  const query = { from: 'target', advertiseAddr, listenAddr };
  return context.client().post<TargetRestoredJson>('/shoal/v1/cluster/restore', { query, body });
}

export function ageOf(time: string, nowMs: number): string {
  return humanDuration(Math.max(0, nowMs - Date.parse(time))).toLowerCase();
}

export function noteSteps(
  context: WorkflowContext,
  heading: string,
  steps: readonly string[],
): void {
  const lines = steps.map((step, index) => `  ${index + 1}. ${visible(step)}\n`);
  if (lines.length > 0) context.note(`${heading}\n${lines.join('')}`);
}
