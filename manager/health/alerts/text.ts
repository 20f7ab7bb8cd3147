/** Words a message as plain text, and fits it into a receiver's limit. Pure. */
import { counted } from '#lib/text/human';
import { humanDuration } from '#lib/text/human-duration';
import { objectWords, problemWords } from '#lib/text/problem-text';
import { visible } from '#lib/text/visible';
import { msOfTimestamp } from '#model/base/time';
import { severityText } from '#model/problems/open';
import type { AlertMessage, Problem } from '#proto/gen/swarm';

/** Tells swarms apart that share a receiver. */
export interface Sender {
  readonly swarmId: string;
  /** The host name of the leader. */
  readonly manager: string;
}

export interface Wording {
  readonly title: string;
  /** Without control characters. Each begins with words of our own. */
  readonly lines: readonly string[];
  readonly footer: string;
  readonly isCritical: boolean;
}

const titleCharsMax = 150;
const lineCharsMax = 500;
/** Further followers of a root are only named. */
const explainedMax = 3;

/** Splits no surrogate pair, which receivers would refuse as invalid text. */
export function cut(text: string, charsMax: number): string {
  if (text.length <= charsMax) return text;
  return `${text.slice(0, charsMax - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}

function objectText({ objectType, objectName }: Problem): string {
  return objectWords(objectType, objectName);
}

function problemText(problem: Problem): string {
  return problemWords(objectText(problem), problem.cause);
}

/** The worst of the problems gives the label. */
function labelOf(problems: readonly Problem[]): string {
  const severity = Math.max(...problems.map((problem) => problem.severity));
  return severityText({ severity } as Problem).toUpperCase();
}

function helpLines({ remedy, command }: Problem): string[] {
  return remedy || command ? [`  ${[remedy, command].filter(Boolean).join(': ')}`] : [];
}

function groupLines(group: readonly Problem[]): string[] {
  const [root, ...followers] = group;
  if (root === undefined) return [];
  // One of each kind comes first, so that many services do not hide a route that fails.
  const ofKinds = [...Map.groupBy(followers, ({ kind }) => kind).values()];
  const ranked = [...new Set([...ofKinds.flatMap((same) => same.slice(0, 1)), ...followers])];
  const named = ranked.slice(explainedMax);
  return [
    `${labelOf(group)}: ${problemText(root)}`,
    ...helpLines(root),
    ...ranked.slice(0, explainedMax).map((one) => `  ↳ ${problemText(one)}`),
    ...(named.length > 0
      ? [`  ↳ and ${named.length} more: ${named.map(objectText).join(', ')}`]
      : []),
  ];
}

function titleOf({ begun, lasting, ended }: AlertMessage): string {
  const roots = begun.filter(({ rootId }) => rootId === '');
  const [label, problems] =
    roots.length > 0
      ? [labelOf(begun), roots]
      : lasting.length > 0
        ? [`STILL ${labelOf(lasting)}`, lasting]
        : ['ENDED', ended];
  const [first] = problems;
  if (first === undefined) return 'TEST: alerts of this swarm arrive here';
  return `${label}: ${problems.length > 1 ? `${counted(problems.length, 'problem')}, such as ` : ''}${problemText(first)}`;
}

function timeBetween(from: Problem['since'], to: Problem['since']): string {
  return humanDuration(msOfTimestamp(to) - msOfTimestamp(from)).toLowerCase();
}

export function wordingOf(message: AlertMessage, { swarmId, manager }: Sender): Wording {
  const { begun, ended, lasting, open, isTest } = message;
  const age = ({ since }: Problem): string => timeBetween(since, message.createdAt);
  // A fault that comes and goes is known to be over only long after it has last shown.
  const ending = ({ since, calmSince }: Problem): string =>
    calmSince === undefined
      ? `after ${timeBetween(since, message.createdAt)}`
      : `${timeBetween(calmSince, message.createdAt)} ago, after ${timeBetween(since, calmSince)}`;
  const title = titleOf(message);
  const lines = [
    ...(isTest ? [title] : []),
    ...[...Map.groupBy(begun, ({ id, rootId }) => rootId || id).values()].flatMap(groupLines),
    ...lasting.flatMap((one) => [
      `STILL ${labelOf([one])} after ${age(one)}: ${problemText(one)}`,
      ...helpLines(one),
    ]),
    ...ended.map((one) => `ENDED ${ending(one)}: ${problemText(one)}`),
  ];
  const state = open === 0 ? 'no problems' : counted(open, 'problem');
  return {
    title: cut(visible(title), titleCharsMax),
    lines: lines.map((line) => cut(visible(line), lineCharsMax)),
    footer: `Swarm ${swarmId.slice(0, 12)}, led by ${cut(visible(manager), 64)}, has ${state}.`,
    isCritical: [...begun, ...lasting].some((one) => severityText(one) === 'critical'),
  };
}

/** Leaves out the last lines if the text would have over `bytesMax` bytes after `escaped`. */
export function fitted(
  { lines, footer }: Wording,
  bytesMax: number,
  escaped: (text: string) => string = (text) => text,
): string {
  const more = (left: number): string => escaped(`… and ${left} more lines: run shoal status`);
  const kept: string[] = [];
  let leftBytes = bytesMax - Buffer.byteLength(`${more(lines.length)}\n${escaped(footer)}`);
  for (const line of lines) {
    let text = escaped(line);
    // The first line is shortened, never left out.
    for (let chars = line.length; kept.length === 0 && Buffer.byteLength(text) >= leftBytes;) {
      chars >>= 1;
      text = escaped(cut(line, chars));
    }
    leftBytes -= Buffer.byteLength(text) + 1;
    if (leftBytes < 0) break;
    kept.push(text);
  }
  const left = lines.length - kept.length;
  return [...kept, ...(left > 0 ? [more(left)] : []), escaped(footer)].join('\n');
}
