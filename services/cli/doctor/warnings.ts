/** The codes of the daemon's warnings. */

import { type CodedWarning, otherLack } from '#model/reasons/lacks';
import type { DaemonInfo } from './types.ts';

/** Each warning once, although the API has those of the swarm in two lists. */
export function warningsOf(info: DaemonInfo | undefined): CodedWarning[] {
  const texts = [...(info?.Warnings ?? []), ...(info?.Swarm.Warnings ?? [])];
  const messages = new Set(texts.map((text) => text.replace(/^WARNING: /, '')));
  return [...messages].map((message) => {
    const coded = info?.ShoalWarnings?.find(({ Message }) => Message === message);
    return coded ? { code: coded.Code, subject: coded.Subject, message } : otherLack(message);
  });
}
