/** Asks the user: before a command removes things, or for a secret. */
import { createInterface, type Interface } from 'node:readline';
import { Writable } from 'node:stream';
import type { ReadStream } from 'node:tty';
import type { TerminalContext } from './context.ts';

/** Shows the warning and reads the answer from standard input. Anything but yes means no. */
export async function confirms(context: TerminalContext, warning: string): Promise<boolean> {
  context.note(`WARNING! ${warning}\nAre you sure you want to continue? [y/N] `);
  return /^y(es)?$/i.test(await firstLine(createInterface({ input: context.input() })));
}

/** Whether the input comes from a terminal. Messages may be redirected at the same time. */
export function isTyped(context: TerminalContext): boolean {
  const { isTTY }: { readonly isTTY?: boolean } = context.input() as Partial<ReadStream>;
  return isTTY === true;
}

/** Reads one line, without echo on a terminal. */
export async function readSecret(context: TerminalContext, prompt: string): Promise<string> {
  context.note(prompt);
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({
    input: context.input(),
    output: nowhere,
    terminal: isTyped(context),
  });
  return firstLine(lines).finally(() => context.note('\n'));
}

async function firstLine(lines: Interface): Promise<string> {
  try {
    for await (const line of lines) return line.trim();
    return '';
  } finally {
    lines.close();
  }
}
