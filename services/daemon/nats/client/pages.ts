/** Reads the messages of a stream with a temporary consumer, only as fast as the caller takes them. */
import {
  AckPolicy,
  type ConsumerConfig,
  type ConsumerInfo,
  DeliverPolicy,
  type JetStreamManager,
  type JsMsg,
} from '@nats-io/jetstream';
import { nanos } from '@nats-io/transport-node';
import type { Clock } from '#lib/clock';
import { ignoreRejection } from '#lib/signal';
import type { ReadStart } from '../broker.ts';
import { requestTimeoutMs } from '../limits.ts';

/** The server removes an unused consumer after this time, also that of a daemon that crashed. */
export const consumerIdleMs = 60_000;
/** A page is sized by the largest message of the page before it. */
const pageBytes = 256 * 1024;
const pageMessagesMin = 4;
const pageMessagesMax = 256;
/** The server counts nanoseconds in 64 bits, which end in the year 2262. */
const timeMsMax = 9e12;

export interface PageQuery {
  readonly stream: string;
  readonly filter: string;
  readonly start: ReadStart;
}

export interface PageDeps {
  readonly manager: JetStreamManager;
  readonly clock: Clock;
}

function policyOf(start: ReadStart): Partial<ConsumerConfig> {
  if (start === 'last-of-each') return { deliver_policy: DeliverPolicy.LastPerSubject };
  if ('sequence' in start) {
    return { deliver_policy: DeliverPolicy.StartSequence, opt_start_seq: start.sequence };
  }
  const time = new Date(Math.min(start.timeMs, timeMsMax)).toISOString();
  return { deliver_policy: DeliverPolicy.StartTime, opt_start_time: time };
}

function open(manager: JetStreamManager, query: PageQuery): Promise<ConsumerInfo> {
  return manager.consumers.add(query.stream, {
    ...policyOf(query.start),
    filter_subject: query.filter,
    ack_policy: AckPolicy.None,
    inactive_threshold: nanos(consumerIdleMs),
    mem_storage: true,
    num_replicas: 1,
  });
}

async function fetchPage(
  manager: JetStreamManager,
  info: ConsumerInfo,
  count: number,
): Promise<readonly JsMsg[]> {
  const consumer = manager.jetstream().consumers.getConsumerFromInfo(info);
  const messages = await consumer.fetch({ max_messages: count, expires: requestTimeoutMs });
  const page: JsMsg[] = [];
  for await (const message of messages) {
    page.push(message);
    if (message.info.pending === 0) break;
  }
  // A lost connection also ends the page without an error. The question for the rest fails then.
  if (page.length === 0 && (await consumer.info()).num_pending > 0) throw new Error('timeout');
  return page;
}

export async function* readPages(
  query: PageQuery,
  { manager, clock }: PageDeps,
  signal: AbortSignal,
): AsyncGenerator<readonly JsMsg[]> {
  let info = await open(manager, query);
  let left = info.num_pending;
  let count = pageMessagesMin;
  let delivered = 0;
  try {
    while (left > 0 && !signal.aborted) {
      const page = await fetchPage(manager, info, Math.min(count, left));
      const last = page.at(-1);
      if (last === undefined) return;
      delivered += page.length;
      if (last.info.deliverySequence !== delivered)
        throw new Error('messages were lost in transit');
      left = Math.min(left - page.length, last.info.pending);
      const largest = Math.max(1, ...page.map(({ data }) => data.length));
      count = Math.min(pageMessagesMax, Math.max(pageMessagesMin, Math.floor(pageBytes / largest)));
      const fetchedAtMs = clock.monotonic();
      yield page;
      const mayBeGone = clock.monotonic() - fetchedAtMs > consumerIdleMs / 2;
      if (!mayBeGone || query.start === 'last-of-each') continue;
      // The caller has paused, as a pager does.
      ignoreRejection(manager.consumers.delete(query.stream, info.name));
      info = await open(manager, { ...query, start: { sequence: last.seq + 1 } });
      delivered = 0;
    }
  } finally {
    ignoreRejection(manager.consumers.delete(query.stream, info.name));
  }
}
