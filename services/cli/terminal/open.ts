/** Chooses between output for people and plain output. A pipe loads no code for terminals. */
import type { Clock } from '#lib/clock';
import { forStream, isScreen, type Output, type Streams } from './streams.ts';

export async function openOutput(streams: Streams, clock: Clock): Promise<Output> {
  const { stdout, stderr, env } = streams;
  if (isScreen(stdout, env) || isScreen(stderr, env)) {
    return (await import('./screen/terminal.ts')).terminalOutput(streams, clock);
  }
  return {
    print: (text) => void stdout.write(forStream(text, stdout)),
    note: (text) => void stderr.write(forStream(text, stderr)),
  };
}
