/** Connects the user with a process in a container: keys, input, output, size of the terminal. */
import type { Talk } from '#services/shared/client/client';
import { readFrames } from '#services/shared/client/frames';
import type { Console, TerminalSize } from '../../terminal/console.ts';

export interface SessionOptions {
  readonly hasTerminal: boolean;
  readonly hasInput: boolean;
  /** Tells the daemon the size of the user's terminal. */
  resize(size: TerminalSize): Promise<unknown>;
}

export function sizeQuery({ rows, columns }: TerminalSize): Readonly<Record<string, string>> {
  return { h: String(rows), w: String(columns) };
}

/** Sends new sizes one at a time, so that the last one arrives last. Returns a function that ends this. */
export function followSize(
  console: Console,
  { hasTerminal, resize }: Pick<SessionOptions, 'hasTerminal' | 'resize'>,
): () => void {
  if (!hasTerminal) return () => undefined;
  const send = async (): Promise<void> => {
    const size = console.size();
    // The process may have ended in the meantime.
    if (size !== undefined) await resize(size).catch(() => undefined);
  };
  let sending = Promise.resolve();
  return console.onResize(() => {
    sending = sending.then(send);
  });
}

/** Resolves when the process has ended or the user has left it with the detach keys. */
export async function connectUser(
  console: Console,
  { input, output }: Talk,
  { hasTerminal, hasInput }: SessionOptions,
): Promise<void> {
  const giveKeysBack =
    hasTerminal && hasInput && console.hasKeyboard ? console.takeKeys() : () => undefined;
  // The daemon learns the end of the input from the end of this direction.
  if (hasInput && input !== undefined) console.input.pipe(input);
  else input?.end();
  try {
    if (hasTerminal) {
      for await (const bytes of output) await console.write('stdout', bytes);
    } else {
      for await (const { isError, bytes } of readFrames(output)) {
        await console.write(isError ? 'stderr' : 'stdout', bytes);
      }
    }
  } finally {
    if (hasInput && input !== undefined) console.input.unpipe(input);
    // Input that is still open would keep this program alive.
    console.input.pause();
    giveKeysBack();
  }
}

/** Refuses `-t` if the keys do not come from a terminal, as Docker does. */
export function requireKeyboard(console: Console, isInteractive: boolean, tty: boolean): void {
  if (!isInteractive || !tty || console.hasKeyboard) return;
  throw new Error('the input device is not a TTY: leave out -t');
}
