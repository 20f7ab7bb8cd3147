/** What `start` and `join` use of the other parts of a takeover, and how they print. */

import { type Clock, systemClock } from '#lib/clock';
import { visible } from '#lib/text/visible';
import { warningLine } from '#lib/text/warning';
import { adoptOptions } from '#services/daemon/takeover/daemon-json/adopt-options';
import { connectEngine } from '#services/daemon/takeover/engine';
import type { Finding } from '#services/daemon/takeover/finding';
import { readInventory } from '#services/daemon/takeover/inventory';
import type { Progress, UnsharedVolume } from '#services/daemon/takeover/steps';
import { renderFindings } from '../commands/report-text.ts';
import { readSource } from '../commands/source.ts';
import type { TakeoverContext } from '../context.ts';
import { convertState } from '../import/convert.ts';
import { remoteSteps } from '../remote-steps.ts';
import { isLocked, readDockerMember } from '../state/read-member.ts';

export const memberDeps = {
  ...{ readSource, connectEngine, isLocked, readDockerMember, readInventory },
  ...{ convertState, adoptOptions, remoteSteps },
  clock: systemClock as Clock,
};

export type MemberDeps = typeof memberDeps;

/** Several nodes report at once, so each line names its node. */
export function progressOf(context: TakeoverContext, hostname: string): Progress {
  return (text) => context.note(`${visible(`${hostname}: ${text}`)}\n`);
}

export function noteFindings(
  context: TakeoverContext,
  title: string,
  findings: readonly Finding[],
): void {
  if (findings.length === 0) return;
  context.note(`${title}\n${renderFindings(findings)}\n`);
}

export function warnOfUnshared(unshared: readonly UnsharedVolume[], progress: Progress): void {
  for (const { problem } of unshared) {
    progress(warningLine(`the group that uses this volume cannot move: ${problem}`));
  }
}
