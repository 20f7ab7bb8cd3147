/** Asks the user: before a command removes things, or for a secret. */
import { createInterface, type Interface } from 'node:readline';
import { type Readable, Writable } from 'node:stream';
import type { ReadStream } from 'node:tty';
import { Exit, interruptedCode } from '#lib/process/exit';
import { decodeLoosely } from '#lib/text/text-file';
import type { TerminalContext } from './context.ts';

/** Far more than a key or a passphrase has. */
const lineBytesMax = 65_536;

/** Shows the warning and reads the answer from standard input. Anything but yes means no. */
export async function confirms(context: TerminalContext, warning: string): Promise<boolean> {
  const question = `WARNING! ${warning}\nAre you sure you want to continue? [y/N] `;
  return /^y(es)?$/i.test(await readAnswer(context, question));
}

/** Whether the input comes from a terminal. Messages may be redirected at the same time. */
export function isTyped(context: TerminalContext): boolean {
  const { isTTY }: { readonly isTTY?: boolean } = context.input() as Partial<ReadStream>;
  return isTTY === true;
}

/** Reads one line that the terminal shows, without the spaces around it. */
export async function readAnswer(context: TerminalContext, prompt: string): Promise<string> {
  context.note(prompt);
  return (await firstLine(createInterface({ input: context.input() })))?.trim() ?? '';
}

/** Reads one line without echo, and without the spaces around it. */
export async function readSecret(context: TerminalContext, prompt: string): Promise<string> {
  return firstLineOf(await readSecretBytes(context, prompt)).trim();
}

/**
 * Reads at least one line without echo. A redirected file keeps its bytes, so that it can be
 * decoded like a file that a flag names.
 */
export async function readSecretBytes(context: TerminalContext, prompt: string): Promise<Buffer> {
  const input = context.input();
  // The echo is off before the prompt appears.
  const reading = isTyped(context) ? typedLine(input) : pipedLine(input);
  context.note(prompt);
  return reading.finally(() => context.note('\n'));
}

/** The first line of a file in any encoding. */
export function firstLineOf(bytes: Buffer): string {
  return decodeLoosely(bytes).split(/\r?\n/, 1)[0] ?? '';
}

/** Ctrl-C and Ctrl-D end the command. Without echo, the terminal sends no signal for Ctrl-C. */
async function typedLine(input: Readable): Promise<Buffer> {
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() });
  const line = await firstLine(createInterface({ input, output: nowhere, terminal: true }));
  if (line === undefined) throw new Exit(interruptedCode);
  return Buffer.from(line);
}

/** Does not wait for the end of the input, because the writer may keep it open. */
async function pipedLine(input: Readable): Promise<Buffer> {
  let bytes = Buffer.alloc(0);
  for await (const chunk of input) {
    bytes = Buffer.concat([bytes, Buffer.from(chunk)]);
    if (decodeLoosely(bytes).includes('\n')) break;
    if (bytes.length > lineBytesMax) {
      throw new Error(`the first line of the input is longer than ${lineBytesMax} bytes`);
    }
  }
  return bytes;
}

/** Undefined if the input ends first. */
async function firstLine(lines: Interface): Promise<string | undefined> {
  try {
    for await (const line of lines) return line;
    return undefined;
  } finally {
    lines.close();
  }
}
