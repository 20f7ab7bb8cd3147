/**
 * Sends audit records to the leader. Requests do not wait for it: a swarm without a leader must
 * still allow an exec or a backup. A record that cannot be delivered goes to the daemon's log.
 */
import type { Clock, Timer } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { printable } from '#lib/text/printable';
import type { StoreRecord } from '#proto/gen/swarm';
import type { Swarm } from '../backend.ts';

export interface AuditRecord {
  /** As in the request: undefined for the unix socket. */
  readonly actor: string | undefined;
  readonly type: string;
  readonly action: string;
  readonly id: string;
  readonly attributes?: Readonly<Record<string, string>>;
  readonly stack?: string;
}

export interface AuditQueueDeps {
  readonly swarm: Pick<Swarm, 'control' | 'membership'>;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Records that wait for a leader: a few megabytes at most. */
export const waitingRecordsMax = 1_000;
/** Keeps a transaction far below the size of a log entry. */
const batchRecordsMax = 50;
/** Clients choose these texts, and every manager keeps them. */
const textCharsMax = 256;
/** About the length of an election. */
export const auditRetryMs = 2_000;

interface Waiting {
  readonly actor: string | undefined;
  readonly atMs: number;
  readonly record: StoreRecord;
}

function shortened({ type, action, id, attributes = {}, stack = '' }: AuditRecord): StoreRecord {
  const cut = (text: string): string => printable(text, textCharsMax);
  const entries = Object.entries(attributes)
    .filter(([, value]) => value !== '')
    .map(([key, value]) => [key, cut(value)]);
  return { type, action, id: cut(id), attributes: Object.fromEntries(entries), stack: cut(stack) };
}

/** An event has the time of its commit, so a late one says when the request was made. */
function dated({ record, atMs }: Waiting, nowMs: number): StoreRecord {
  if (nowMs - atMs < auditRetryMs) return record;
  return { ...record, attributes: { ...record.attributes, at: new Date(atMs).toISOString() } };
}

export class AuditQueue {
  readonly #deps: AuditQueueDeps;
  readonly #waiting: Waiting[] = [];
  #retry: Timer | undefined;
  #isStopped = false;

  constructor(deps: AuditQueueDeps) {
    this.#deps = deps;
  }

  add(record: AuditRecord): void {
    const item = { actor: record.actor, atMs: this.#deps.clock.now(), record: shortened(record) };
    if (this.#isStopped) this.#log([item], 'the daemon stops');
    else if (!this.#deps.swarm.membership().controlAvailable)
      this.#log([item], 'this node is not a manager');
    else if (this.#waiting.length >= waitingRecordsMax)
      this.#log([item], `${waitingRecordsMax} records wait for the leader`);
    else if (this.#waiting.push(item) === 1) void this.#send();
  }

  stop(): void {
    this.#isStopped = true;
    this.#retry?.cancel();
    this.#log(this.#waiting.splice(0), 'the daemon stops');
  }

  /** Runs, or waits for its retry, as long as records wait. Never rejects. */
  async #send(): Promise<void> {
    const { swarm, clock } = this.#deps;
    while (this.#waiting.length > 0) {
      const actor = this.#waiting[0]?.actor;
      const end = this.#waiting.findIndex(
        (item, at) => item.actor !== actor || at === batchRecordsMax,
      );
      const batch = this.#waiting.slice(0, end < 0 ? undefined : end);
      try {
        const records = batch.map((item) => dated(item, clock.now()));
        await swarm.control().recordAudit({ records }, { actor });
      } catch (error) {
        if (this.#isStopped) return;
        // Also after an unknown outcome: a record that appears twice is better than a lost one.
        if (swarm.membership().controlAvailable) {
          this.#retry = clock.schedule(auditRetryMs, () => void this.#send());
          return;
        }
        this.#log(batch, explain(error));
      }
      this.#waiting.splice(0, batch.length);
    }
  }

  #log(items: readonly Waiting[], reason: string): void {
    for (const { actor = 'local', record } of items) {
      this.#deps.log.info('audit record kept only in this log', { actor, ...record, reason });
    }
  }
}
