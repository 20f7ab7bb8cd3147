/** The standard streams, and what a command can do with them. */

import { visibleLines } from '#lib/text/visible';
import type { Live, Stream } from './screen/live.ts';
import type { Paint } from './screen/text.ts';

export interface Streams {
  readonly stdout: Stream;
  readonly stderr: Stream;
  readonly env: Readonly<Record<string, string | undefined>>;
}

export interface Table {
  readonly heads: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** The same rows in fewer words, for a terminal that is too narrow. */
  readonly brief?: Table;
}

export interface Style {
  readonly paint: Paint;
  /** Breaks a text into lines that fit beside a margin of this width. */
  wrap(text: string, margin: number): string[];
}

/** Makes a text with colours. It must escape the control characters of what it quotes. */
export type Styled = (style: Style) => string;

export interface Output {
  /**
   * Prints results to standard output. On a terminal, control characters in strings are escaped.
   */
  print(text: string | Uint8Array): void;
  /** Prints progress, warnings and errors to standard error; strings as for `print`. */
  note(text: string | Uint8Array): void;
  /** Exists if standard output is a terminal. Commands use `printTable` or `printList`. */
  readonly printFitted?: ((table: Table) => void) | undefined;
  /** Exists if standard output is a terminal. Commands use the function of this name. */
  readonly printStyled?: ((render: Styled) => void) | undefined;
  /** Exists if standard error is a terminal. */
  readonly live?: Live | undefined;
}

/** Outside a terminal, the text has no colours and its lines are not broken. */
export function printStyled(output: Output, render: Styled): void {
  if (output.printStyled !== undefined) output.printStyled(render);
  else output.print(render({ paint: (_tone, text) => text, wrap: (text) => [text] }));
}

/** Escapes control characters on a terminal only; files and pipes get the text unchanged. */
export function forStream(
  text: string | Uint8Array,
  { isTTY }: { readonly isTTY?: boolean },
): string | Uint8Array {
  return typeof text === 'string' && isTTY === true ? visibleLines(text) : text;
}

/** Whether the stream is a terminal that moves its cursor and has a size. Those of CI may not. */
export function isScreen({ isTTY, rows, columns }: Stream, env: Streams['env']): boolean {
  return isTTY === true && rows > 0 && columns > 0 && env.TERM !== 'dumb';
}
