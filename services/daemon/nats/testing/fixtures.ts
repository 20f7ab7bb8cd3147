/** Options, tasks and messages for the tests of the archive. */
import { must } from '#lib/assert';
import type { ArchivedTask } from '#services/daemon/api/archive/types';
import type { Message } from '../broker.ts';
import { encodeBatch } from '../logs/log-message.ts';
import { type NatsOptions, natsOptionsOf } from '../options.ts';

/** The keys are the names of options without `nats-`. */
export function settingsOf(options: Readonly<Record<string, string>>): NatsOptions {
  return must(
    natsOptionsOf((name) => options[name.slice('nats-'.length)] ?? ''),
    'the options have a URL',
  );
}

export const webTask: ArchivedTask = {
  ...{ ID: 't1', Slot: 1, ServiceID: 's1', Service: 'web', Stack: '' },
  ...{ NodeID: 'n1', Node: 'w1', CreatedAt: '2026-01-01T00:00:00Z', TTY: false },
};

export function lineTime(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, -1)}000000Z`;
}

export function lineMessage(task: ArchivedTask, timeMs: number, text: string): Message {
  const run = { time: lineTime(timeMs), data: Buffer.from(text), moreLines: 0 };
  const runs = [{ ...run, stream: 'stdout' as const }];
  return encodeBatch({ task, attributes: {}, isAfterGap: false, runs });
}

export async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}
