/** Collects the log of a deployment from the answers of the API. */
import type { DeploymentLogJson } from '#services/shared/api-types/deployments';
import { plainLine, type TextLine } from './log-parser.ts';

export interface CollectedLog {
  readonly lines: readonly TextLine[];
  readonly chars: number;
  /** For the next request. At zero, its answer replaces the lines. */
  readonly offset: number;
  readonly isGrowing: boolean;
}

export const emptyLog: CollectedLog = { lines: [], chars: 0, offset: 0, isGrowing: true };

/** Twice what the managers keep. Beyond it, the page begins again with their shortened log. */
export const logCharsMax = 2_000_000;

export function extended(log: CollectedLog, answer: DeploymentLogJson): CollectedLog {
  const { Text, Offset, Growing: isGrowing } = answer;
  if (Text === '') return { ...log, isGrowing };
  const kept = log.offset === 0 ? emptyLog : log;
  const added = Text.replace(/\n$/, '')
    .split('\n')
    .map((text, at) => ({ number: kept.lines.length + at, text: plainLine(text) }));
  const chars = kept.chars + Text.length;
  const offset = chars > logCharsMax ? 0 : Offset;
  return { lines: kept.lines.concat(added), chars, offset, isGrowing };
}
