/** The part of a Docker Engine that publishes logs, with the behaviour of SwarmKit's agent. */
import type { Clock } from '#lib/clock';
import type { Client } from '#lib/rpc/types';
import { ignoreRejection, Wakeup } from '#lib/signal';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import {
  ListenSubscriptionsRequest,
  LogAttr,
  type LogBrokerService,
  LogContext,
  LogMessage,
  LogStream,
  LogSubscriptionOptions,
  PublishLogsMessage,
  type SubscriptionMessage,
} from '#proto/gen/swarm';

type Broker = Client<typeof LogBrokerService>;

export class FakeEngine {
  /** The subscriptions that the leader has not closed, by id. */
  readonly subscriptions = new Map<string, AbortController>();
  /** Whether it takes subscriptions without ever publishing. */
  isStuck = false;
  /** The number of lines that its connections have taken. */
  sentCount = 0;
  readonly #clock: Clock;
  readonly #logs = new Map<string, LogMessage[]>();
  readonly #followers = new Set<Wakeup>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  write(taskId: string, text: string, stream: LogStream = LogStream.LOG_STREAM_STDOUT): void {
    const message = LogMessage.create({
      context: LogContext.create({ taskId }),
      timestamp: timestampOfMs(this.#clock.now()),
      stream,
      data: Buffer.from(text),
      attrs: [LogAttr.create({ key: 'tag', value: taskId })],
    });
    this.#logOf(taskId).push(message);
    for (const follower of this.#followers) follower.signal();
  }

  /** Serves subscriptions until the stream ends. */
  async listen(broker: Broker): Promise<void> {
    for await (const notice of broker.listenSubscriptions(ListenSubscriptionsRequest.create())) {
      if (notice.close) {
        this.subscriptions.get(notice.id)?.abort();
        this.subscriptions.delete(notice.id);
        continue;
      }
      const closed = new AbortController();
      this.subscriptions.set(notice.id, closed);
      if (!this.isStuck) ignoreRejection(this.#publish(broker, notice, closed.signal));
    }
  }

  #logOf(taskId: string): LogMessage[] {
    const log = this.#logs.get(taskId) ?? [];
    this.#logs.set(taskId, log);
    return log;
  }

  async #publish(broker: Broker, notice: SubscriptionMessage, signal: AbortSignal): Promise<void> {
    const { id: subscriptionId, selector, options = LogSubscriptionOptions.create() } = notice;
    const log = this.#logOf(selector?.taskIds[0] ?? '');
    const call = broker.publishLogs({ signal });
    ignoreRejection(call.response);
    const written = new Wakeup();
    this.#followers.add(written);
    let next = options.tail < 0 ? Math.max(0, log.length + options.tail + 1) : 0;
    while (!signal.aborted && (next < log.length || options.follow)) {
      const message = log[next];
      if (message === undefined) {
        await written.wait(signal);
        continue;
      }
      next++;
      if (msOfTimestamp(message.timestamp) < msOfTimestamp(options.since)) continue;
      await call.send(PublishLogsMessage.create({ subscriptionId, messages: [message] }));
      this.sentCount++;
    }
    await call.send(PublishLogsMessage.create({ subscriptionId, close: true }));
    call.end();
  }
}
