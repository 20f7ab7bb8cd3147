/** The flags of `logs` and `service logs`, and the stream that both print. */
import type { Command } from 'commander';
import { type CallOptions, chunksOf } from '#services/shared/client/api';
import { readFrames } from '#services/shared/client/frames';
import { parseTimeFlag } from '#services/shared/parse/timestamp';
import type { Context } from '../context.ts';

export interface LogFlags {
  readonly follow?: boolean;
  readonly tail: string;
  readonly since?: string;
  readonly until?: string;
  readonly timestamps?: boolean;
  readonly details?: boolean;
}

/** Adds the flags that select lines by their time and number. */
export function addRangeFlags(command: Command): void {
  command
    .option('-f, --follow', 'Keep printing new lines as they arrive')
    .option('-n, --tail <string>', 'Start with this many of the latest lines', 'all')
    .option('--since <string>', 'Show logs since a timestamp or relative time (10m, 3d)')
    .option('--until <string>', 'Show logs before a timestamp or relative time (10m, 3d)');
}

export function addLogFlags(command: Command): void {
  addRangeFlags(command);
  command
    .option('-t, --timestamps', 'Show timestamps')
    .option('--details', 'Also print the labels and variables that the log options select');
}

export function rangeQuery(flags: LogFlags, nowMs: number): NonNullable<CallOptions['query']> {
  const timeOf = (text: string | undefined): string | undefined =>
    text === undefined ? undefined : parseTimeFlag(text, nowMs);
  const { follow, tail } = flags;
  const [since, until] = [timeOf(flags.since), timeOf(flags.until)];
  if (Number(since) > Number(until) && Number(until) > 0)
    throw new Error('--since is later than --until');
  return { follow, tail, since, until };
}

export function logQuery(flags: LogFlags, nowMs: number): NonNullable<CallOptions['query']> {
  const { follow, timestamps, details } = flags;
  return { stdout: '1', stderr: '1', follow, timestamps, details, ...rangeQuery(flags, nowMs) };
}

const multiplexedType = 'application/vnd.docker.multiplexed-stream';

/** A part of a line shows at once. */
export async function printLogs(
  context: Context,
  path: string,
  query: NonNullable<CallOptions['query']>,
): Promise<void> {
  const answer = await context.client().open('GET', path, { query });
  if (answer.headers['content-type'] !== multiplexedType) {
    for await (const chunk of chunksOf(answer)) context.print(chunk);
    return;
  }
  for await (const { isError, bytes } of readFrames(chunksOf(answer))) {
    if (isError) context.note(bytes);
    else context.print(bytes);
  }
}
