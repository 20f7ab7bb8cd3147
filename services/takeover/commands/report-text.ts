/** Texts that `check` and `plan` share. Names from Docker are escaped, because anyone may set them. */

import { Exit } from '#lib/process/exit';
import { counted } from '#lib/text/human';
import { compareNatural } from '#lib/text/natural';
import { visible } from '#lib/text/visible';
import type { Finding } from '#services/daemon/takeover/finding';
import type { TakeoverContext } from '../context.ts';
import { listed } from '../listed.ts';
import type { Survey } from './survey.ts';

export interface Report {
  readonly text: string;
  readonly isBlocked: boolean;
}

/** Ends the command with exit code 1 if anything blocks. */
export function printReport(context: TakeoverContext, { text, isBlocked }: Report): void {
  context.print(text);
  if (isBlocked) throw new Exit(1);
}

const lineLength = 100;

/** Escapes and wraps one paragraph. Its later lines are indented as far as `head` is long. */
export function paragraph(head: string, text: string): string {
  const lines = [''];
  // A command in backquotes stays on one line, so that it can be copied.
  for (const word of visible(text).match(/(?:`[^`]*`|\S)+/g) ?? []) {
    const line = lines.pop() ?? '';
    if (line === '') lines.push(word);
    else if (head.length + line.length + word.length < lineLength) lines.push(`${line} ${word}`);
    else lines.push(line, word);
  }
  return `${head}${lines.join(`\n${' '.repeat(head.length)}`)}\n`;
}

function sentence(text: string): string {
  const capital = /^[a-z]+ /.test(text) ? text.charAt(0).toUpperCase() + text.slice(1) : text;
  return /[.?]$/.test(capital) ? capital : `${capital}.`;
}

/** For example `web`, or `db on w1`. */
export function placeOf({ Kind: kind, Name: name, Node: node }: Finding): string {
  const isOnNode = node !== undefined && kind !== 'node' && kind !== 'service';
  return isOnNode ? `${name} on ${node}` : name;
}

function renderEqual(equal: readonly [Finding, ...Finding[]]): string {
  const [{ Kind: kind, Text: problem, Remedy: remedy }] = equal;
  const names = [...new Set(equal.map(placeOf))].sort(compareNatural);
  const head = names.length === 1 ? kind : `${counted(names.length, kind)}:`;
  const subject = `${head} ${listed(names)}`;
  return [
    paragraph('  ', kind === 'swarm' ? 'the swarm' : subject),
    paragraph('    ', sentence(problem)),
    remedy === '' ? '' : paragraph('    Remedy: ', sentence(remedy)),
  ].join('');
}

/** Findings that differ only in their object become one entry. */
export function renderFindings(findings: readonly Finding[]): string {
  const byKind = [...Map.groupBy(findings, ({ Kind }) => Kind).values()].flat();
  const equal = Map.groupBy(byKind, ({ Kind, Text, Remedy }) => [Kind, Text, Remedy].join('\n'));
  return [...equal.values()]
    .flatMap(([first, ...rest]) => (first === undefined ? [] : renderEqual([first, ...rest])))
    .join('\n');
}

/** Empty if all nodes were examined. */
export function renderUnexamined({ unexamined, records }: Survey): string {
  if (unexamined.length === 0) return '';
  const reasons = [...Map.groupBy(unexamined, ({ reason }) => reason)].map(([reason, nodes]) => {
    const names = listed(nodes.map(({ hostname }) => hostname));
    return paragraph('  ', records === undefined ? names : `${names}: ${reason}`);
  });
  const when = records === undefined ? 'after `shoal takeover start`' : 'when all nodes answer';
  const unknown = 'Stand-alone containers, volumes, images and daemon.json are not known there.';
  const advice = paragraph('  ', `${unknown} Run this command again ${when}.`);
  return `Not examined (${counted(unexamined.length, 'node')}):\n${reasons.join('')}${advice}`;
}

/** Separates the parts that are not empty by blank lines. */
export function sections(parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('\n');
}

/** JSON leaves some characters as they are that a terminal would act on. */
export function renderJson(value: unknown): string {
  return `${JSON.stringify(value, null, 2).split('\n').map(visible).join('\n')}\n`;
}
