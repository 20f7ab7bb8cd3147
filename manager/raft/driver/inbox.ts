/**
 * Collects the inputs for the next turn of the driver. A turn processes them in a fixed order.
 */
import type { Message } from '../core/types.ts';
import type { ReceivedSnapshot } from '../transport/snapshot-receiver.ts';

export interface Batch {
  readonly durable: readonly Message[];
  readonly messages: readonly Message[];
  readonly snapshots: readonly ReceivedSnapshot[];
  readonly sentSnapshots: readonly { readonly raftId: number; readonly isDelivered: boolean }[];
  readonly unreachable: readonly number[];
  readonly lost: readonly number[];
}

export class Inbox {
  readonly #wake: () => void;
  #durable: Message[] = [];
  #messages: Message[] = [];
  #snapshots: ReceivedSnapshot[] = [];
  #sentSnapshots: { raftId: number; isDelivered: boolean }[] = [];
  #unreachable: number[] = [];
  #lost: number[] = [];

  /** `wake` schedules a turn of the driver. */
  constructor(wake: () => void) {
    this.#wake = wake;
  }

  addDurable(responses: readonly Message[]): void {
    for (const response of responses) this.#durable.push(response);
    this.#wake();
  }

  addMessages(messages: readonly Message[]): void {
    for (const message of messages) this.#messages.push(message);
    this.#wake();
  }

  addSnapshot(snapshot: ReceivedSnapshot): void {
    this.#snapshots.push(snapshot);
    this.#wake();
  }

  addSentSnapshot(raftId: number, isDelivered: boolean): void {
    this.#sentSnapshots.push({ raftId, isDelivered });
    this.#wake();
  }

  addUnreachable(raftId: number): void {
    this.#unreachable.push(raftId);
    this.#wake();
  }

  addLost(raftId: number): void {
    this.#lost.push(raftId);
    this.#wake();
  }

  take(): Batch {
    const batch: Batch = {
      durable: this.#durable,
      messages: this.#messages,
      snapshots: this.#snapshots,
      sentSnapshots: this.#sentSnapshots,
      unreachable: this.#unreachable,
      lost: this.#lost,
    };
    this.#durable = [];
    this.#messages = [];
    this.#snapshots = [];
    this.#sentSnapshots = [];
    this.#unreachable = [];
    this.#lost = [];
    return batch;
  }
}
