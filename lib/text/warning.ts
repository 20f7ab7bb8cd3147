/** The one form in which the client prints a warning. */
import { visible } from './visible.ts';

/** One line without its end, for code that collects lines. */
export function warningLine(text: string): string {
  return `warning: ${visible(text)}`;
}

/** Returns whole lines: the warning, and its details below it. Empty details are left out. */
export function warningText(text: string, ...details: readonly string[]): string {
  const lines = details.filter((line) => line !== '').map((line) => `  ${visible(line)}\n`);
  return `${warningLine(text)}\n${lines.join('')}`;
}
