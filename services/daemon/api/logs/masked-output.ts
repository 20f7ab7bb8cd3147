/** The output of a task as a deployment may quote it: whole lines, without secrets. */
import type { Mask } from '#lib/text/mask';
import type { LogEntry } from './types.ts';

const shownCharsMax = 64 * 1024;
/** Also holds the rest of a secret that begins in the shown part. */
const lineCharsMax = 2 * shownCharsMax;

function masked(lines: string, mask: Mask): string {
  if (lines.length <= shownCharsMax) return mask.apply(lines);
  const shown = (line: string): string =>
    line.length > shownCharsMax ? `${mask.headOf(line, shownCharsMax)}…` : mask.apply(line);
  return lines.split('\n').map(shown).join('\n');
}

/** A line may come in many entries, between those of the other stream. */
export async function* maskedOutput(
  batches: AsyncIterable<readonly LogEntry[]>,
  mask: Mask,
): AsyncGenerator<string> {
  const streams = {
    stdout: { decoder: new TextDecoder(), rest: '' },
    stderr: { decoder: new TextDecoder(), rest: '' },
  };
  for await (const entries of batches) {
    let lines = '';
    for (const { stream: name, data } of entries) {
      const stream = streams[name];
      const text = stream.rest + stream.decoder.decode(data, { stream: true });
      const end = text.lastIndexOf('\n') + 1;
      lines += text.slice(0, end);
      stream.rest = text.slice(end, end + lineCharsMax);
    }
    if (lines !== '') yield masked(lines, mask);
  }
  for (const { rest } of Object.values(streams)) if (rest !== '') yield masked(`${rest}\n`, mask);
}
