/** The codes of the daemon's warnings. */

import { type CodedWarning, otherLack } from '#model/reasons/lacks';
import { slowRuntimeCode } from '#model/service/runtimes';
import type { DaemonInfo } from './types.ts';

/**
 * Each warning once, although the API has those of the swarm in two lists. A node that runs runc
 * lacks only speed, so that warning is left out.
 */
export function warningsOf(info: DaemonInfo | undefined): CodedWarning[] {
  const texts = [...(info?.Warnings ?? []), ...(info?.Swarm.Warnings ?? [])];
  const messages = new Set(texts.map((text) => text.replace(/^WARNING: /, '')));
  return [...messages].flatMap((message) => {
    const coded = info?.ShoalWarnings?.find(({ Message }) => Message === message);
    if (coded?.Code === slowRuntimeCode) return [];
    return coded ? { code: coded.Code, subject: coded.Subject, message } : otherLack(message);
  });
}
