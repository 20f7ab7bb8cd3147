/**
 * Makes untrusted text (from registries, nodes, files) safe to quote in a message: a single line of
 * limited length that cannot move the terminal's cursor or hide the text beside it.
 */
import { visible } from './visible.ts';

/** Escapes control characters (`\u001b`) and cuts the text after `lengthMax` characters. */
export function printable(text: string, lengthMax = 1_000): string {
  const cut = text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
  return visible(cut.trim());
}

/**
 * Limits the length of a message that may quote huge input. It leaves out the middle, because the
 * reason and the advice stand before and after the quote.
 */
export function shortened(message: string, lengthMax = 2_000): string {
  if (message.length <= lengthMax) return message;
  const half = lengthMax >> 1;
  // `join` copies the parts. A slice would keep the whole message in memory.
  return [message.slice(0, half), message.slice(-half)].join('…');
}
