/** The output of a command for people. This code loads only if a standard stream is a terminal. */
import type { Clock } from '#lib/clock';
import { forStream, isScreen, type Output, type Streams } from '../streams.ts';
import { fitTable } from './fit.ts';
import { Live } from './live.ts';
import { type Paint, paragraph, withColour, withoutColour, wrapped } from './text.ts';

/** Wraps a message, and colours the word that begins an error or a warning. */
function marked(text: string, width: number, paint: Paint): string {
  return text
    .replace(/.+/g, (line) => paragraph(line, width))
    .replace(/^Error( response from daemon)?:/gm, (word) => paint('bad', word))
    .replace(/(?<=^(\S+: )?)warning[:!]/gim, (word) => paint('doubtful', word));
}

export function terminalOutput(streams: Streams, clock: Clock): Output {
  const { stdout, stderr, env } = streams;
  const paint = env.NO_COLOR ? withoutColour : withColour;
  const live = isScreen(stderr, env) ? new Live(stderr, clock, paint) : undefined;
  const print = (text: string | Uint8Array): void => {
    if (live === undefined) stdout.write(text);
    else live.writeAbove(stdout, text);
  };
  return {
    print: (text) => print(forStream(text, stdout)),
    note: (text) => {
      const safe = forStream(text, stderr);
      if (live === undefined) stderr.write(safe);
      else
        live.writeAbove(
          stderr,
          typeof safe === 'string' ? marked(safe, stderr.columns, paint) : safe,
        );
    },
    printFitted: isScreen(stdout, env)
      ? (table) => print(fitTable(table, stdout.columns, paint))
      : undefined,
    printStyled: isScreen(stdout, env)
      ? (render) =>
          print(render({ paint, wrap: (text, margin) => wrapped(text, stdout.columns - margin) }))
      : undefined,
    live,
  };
}
