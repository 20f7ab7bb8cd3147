/** JetStream in memory, with faults. `nats/jetstream.slow.test.ts` holds it to the real server. */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { Broker, Message, ReadStart, StoredMessage, StreamKind } from '../broker.ts';

/** What happens to a write. A `late` one takes effect just before the next write. */
export const faults = ['none', 'lost-request', 'lost-answer', 'late'] as const;
export type Fault = (typeof faults)[number];

type Kept = StoredMessage & { readonly kind: StreamKind; readonly timeMs: number };

function matches(filter: string, subject: string): boolean {
  const tokens = subject.split('.');
  return filter.split('.').every((part, index) => ['*', '>', tokens[index]].includes(part));
}

export class MemoryServer {
  /** For the next writes. */
  readonly faults: Fault[] = [];
  readonly #clock: Clock;
  readonly #heads = new Map<StreamKind, number>();
  readonly #brokers = new Set<Broker>();
  readonly #late: (() => unknown)[] = [];
  #kept: Kept[] = [];
  #isUp = true;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  setUp(isUp: boolean): void {
    this.#isUp = isUp;
    if (!isUp) for (const broker of this.#brokers) broker.close();
  }

  /** All messages reach the age limit. */
  expire(): void {
    this.#kept = [];
  }

  /** The server loses its disk. */
  wipe(): void {
    this.expire();
    this.#heads.clear();
  }

  messages(kind: StreamKind, filter = '>'): readonly Kept[] {
    return this.#kept.filter((kept) => kept.kind === kind && matches(filter, kept.subject));
  }

  store(kind: StreamKind, message: Message): number {
    const sequence = (this.#heads.get(kind) ?? 0) + 1;
    this.#heads.set(kind, sequence);
    this.#kept.push({ ...message, kind, sequence, timeMs: this.#clock.now() });
    return sequence;
  }

  connect(): Broker {
    if (!this.#isUp) throw new ShoalError('unavailable', 'connection refused');
    const closing = new AbortController();
    const ask = async <T>(answer: () => T): Promise<T> => {
      closing.signal.throwIfAborted();
      return answer();
    };
    const write = <T>(apply: () => T): Promise<T> => ask(() => this.#write(broker, apply));
    const broker: Broker = {
      closed: closing.signal,
      close: () => closing.abort(new ShoalError('unavailable', 'the connection was lost')),
      prepare: () => ask(() => undefined),
      last: (kind, filter) => ask(() => this.messages(kind, filter).at(-1)),
      subjects: (kind, filter) =>
        ask(() => [...new Set(this.messages(kind, filter).map(({ subject }) => subject))]),
      purge: (kind, filter) =>
        ask(() => {
          const purged = new Set(this.messages(kind, filter));
          this.#kept = this.#kept.filter((kept) => !purged.has(kept));
        }),
      head: (kind) => ask(() => this.#heads.get(kind) ?? 0),
      read: (kind, filter, start) => this.#read(this.messages(kind, filter), start, broker),
      publish: (kind, message, after) =>
        write(() => {
          const last = (): number => this.messages(kind, message.subject).at(-1)?.sequence ?? 0;
          return after === undefined || after === last() ? this.store(kind, message) : undefined;
        }),
      append: async (kind, messages, after) => {
        for (const [index, message] of messages.entries()) {
          const isNext = (): boolean => (this.#heads.get(kind) ?? 0) === after + index;
          if (!(await write(() => isNext() && this.store(kind, message)))) return false;
        }
        return true;
      },
    };
    this.#brokers.add(broker);
    return broker;
  }

  #write<T>(broker: Broker, apply: () => T): T {
    for (const late of this.#late.splice(0)) late();
    const fault = this.faults.shift() ?? 'none';
    if (fault === 'none') return apply();
    if (fault === 'lost-answer') apply();
    if (fault === 'late') this.#late.push(apply);
    broker.close();
    throw broker.closed.reason;
  }

  async *#read(all: readonly Kept[], start: ReadStart, broker: Broker): AsyncGenerator<Kept[]> {
    const left = all.filter((kept) => {
      if (start === 'last-of-each') {
        return all.findLast(({ subject }) => subject === kept.subject) === kept;
      }
      return 'sequence' in start ? kept.sequence >= start.sequence : kept.timeMs >= start.timeMs;
    });
    while (left.length > 0) {
      broker.closed.throwIfAborted();
      yield left.splice(0, 3);
    }
  }
}
