/** Plans and describes the changes of a namespace that belongs to one network. */
import type { NetworkStep } from '../../types.ts';
import { type DesiredSandbox, wholePart } from '../desired.ts';
import type { KeepLink } from '../difference.ts';
import type { NftTable } from '../nft-table.ts';
import { describePart, planPart } from '../plan.ts';
import type { SandboxState } from '../state.ts';

export interface ObservedSandbox {
  readonly state: SandboxState;
  readonly tables: readonly (NftTable | undefined)[];
}

export function planChanges(
  { state, tables }: ObservedSandbox,
  desired: DesiredSandbox,
  sandbox: string,
  keepLink: KeepLink,
): readonly NetworkStep[] {
  return planPart({ ...wholePart(sandbox, desired), keepLink }, { ...state, tables }).steps;
}

export function describeDifference(
  { state, tables }: ObservedSandbox,
  desired: DesiredSandbox,
  keepLink: KeepLink,
): string[] {
  return describePart({ ...wholePart('', desired), keepLink }, { ...state, tables });
}
