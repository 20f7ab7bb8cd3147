/**
 * Regular expressions that take too long on some text. A pattern that backtracks holds up the only
 * thread of a daemon, so one wrong name in a request could stop a leader.
 */
import jsTokens from 'js-tokens';
import { analyse } from 'scslre';
import type { Finding, Source } from './source.ts';

/** What others send is read here, up to megabytes of it: the time must grow with the length only. */
const linearOnly = /^(lib|proto|model|manager|services\/daemon\/api)\//;

function slowness(literal: string, path: string): string | undefined {
  const end = literal.lastIndexOf('/');
  const pattern = new RegExp(literal.slice(1, end), literal.slice(end + 1));
  const { reports } = analyse(pattern);
  if (reports.some(({ exponential }) => exponential)) return 'takes exponential time';
  return linearOnly.test(path) && reports.length > 0 ? 'takes quadratic time' : undefined;
}

export function checkPatterns(source: Source): Finding[] {
  if (source.isTest) return [];
  const findings: Finding[] = [];
  let line = 1;
  for (const { type, value } of jsTokens(source.lines.join('\n'), {
    jsx: source.path.endsWith('.tsx'),
  })) {
    const slow = type === 'RegularExpressionLiteral' ? slowness(value, source.path) : undefined;
    if (slow !== undefined) {
      const message = `${value} ${slow} on some text: give each character one way to match`;
      findings.push({ path: source.path, line, message });
    }
    line += value.split('\n').length - 1;
  }
  return findings;
}
