/** A few cores for scenarios. The test decides which messages arrive and which disks work. */

import { must } from '#lib/assert';
import { Consensus } from '../consensus.ts';
import {
  type Change,
  type Effect,
  type Entry,
  EntryType,
  type Message,
  noBytes,
  type Refusal,
  type Settings,
  type Snapshot,
  type Stored,
  type Write,
} from '../types.ts';
import { decodeMessage, encodeMessage } from '../wire.ts';

export const electionTicks = 10;
export const heartbeatTicks = 2;

export function bytes(text: string): Uint8Array {
  return Buffer.from(text);
}

/** A disk with a snapshot at entry 1 of term 1, and behind it one entry for each of `terms`. */
export function storedWith(voters: readonly number[], terms: readonly number[] = []): Stored {
  const entries = terms.map(
    (term, at): Entry => ({ type: EntryType.data, term, index: at + 2, data: noBytes }),
  );
  const snapshot = { index: 1, term: 1, configuration: { voters, learners: [] }, data: noBytes };
  return { hardState: { term: terms.at(-1) ?? 1, vote: 0, commit: 1 }, snapshot, entries };
}

export class TestMember {
  core: Consensus;
  disk: Stored;
  /** The write under way. */
  write: Write | undefined;
  isDiskHeld = false;
  isApplyingHeld = false;
  /** The proposals applied since the last start. */
  applied: string[] = [];
  /** All that are neither a message nor a write. */
  readonly effects: Effect[] = [];

  constructor(settings: Settings, disk: Stored) {
    this.disk = disk;
    this.core = new Consensus(settings, disk, { integer: () => 0 });
  }

  get terms(): number[] {
    return this.disk.entries.map(({ term }) => term);
  }

  get reads(): number[] {
    return this.effects.flatMap((effect) => (effect.kind === 'read' ? [effect.index] : []));
  }

  /** Loses the write under way. */
  restart(): void {
    this.write = undefined;
    this.applied = [];
    this.core = new Consensus(this.core.settings, this.disk, { integer: () => 0 });
  }

  endWrite(): void {
    const { hardState, snapshot, entries } = must(this.write, 'a write is under way');
    const from = snapshot === undefined ? (entries[0]?.index ?? Number.POSITIVE_INFINITY) : 0;
    const kept = this.disk.entries.filter(({ index }) => index < from);
    this.disk = {
      hardState,
      snapshot: snapshot ?? this.disk.snapshot,
      entries: [...kept, ...entries],
    };
    this.write = undefined;
    this.core.written();
  }

  /** Makes a snapshot of the applied state, and forgets the entries in it. */
  compact(): Snapshot {
    const { log, configuration } = this.core;
    const { applied: index } = log;
    const landmarks = log.landmarks.upTo(index);
    const snapshot = { ...log.positionAt(index), configuration, data: noBytes, landmarks };
    const entries = this.disk.entries.filter((entry) => entry.index > index);
    this.disk = { ...this.disk, snapshot, entries };
    this.core.snapshotSaved(snapshot);
    this.core.compact(index);
    return snapshot;
  }

  /** Works until only messages from others can change anything, and returns its own. */
  run(): Message[] {
    const sent: Message[] = [];
    for (;;) {
      while (!this.isApplyingHeld && this.core.canApply) {
        const { type, data } = must(this.core.applyNext(), 'an entry can be applied');
        if (type === EntryType.data && data.length > 0)
          this.applied.push(String(Buffer.from(data)));
      }
      for (const effect of this.core.takeEffects()) {
        if (effect.kind === 'send') sent.push(effect.message);
        else if (effect.kind === 'write') this.write = effect.write;
        else this.effects.push(effect);
      }
      if (this.write === undefined || this.isDiskHeld) return sent;
      this.endWrite();
    }
  }
}

export class Group {
  /** Every message that was sent, whether it arrived or not. */
  sent: Message[] = [];
  isDropped: (message: Message) => boolean = () => false;
  readonly #members = new Map<number, TestMember>();
  readonly #settings: Partial<Settings>;

  /** The voters 1, 2, …, with the terms of their entries. */
  constructor(logs: readonly (readonly number[])[], settings: Partial<Settings> = {}) {
    this.#settings = settings;
    const voters = logs.map((_, at) => at + 1);
    for (const id of voters) this.add(id, storedWith(voters, logs[id - 1]));
  }

  /** Member 1 leads term 2, and its first entry, at index 2, is applied everywhere. */
  static led(size: number, settings: Partial<Settings> = {}): Group {
    const group = new Group(
      Array.from({ length: size }, () => []),
      settings,
    );
    group.campaign(1);
    group.sent = [];
    return group;
  }

  add(id: number, disk?: Stored): void {
    const limits = { appendBytesMax: 1_000, unansweredAppendsMax: 8, unansweredBytesMax: 10_000 };
    const settings = { id, electionTicks, heartbeatTicks, ...limits, ...this.#settings };
    const empty = { hardState: { term: 0, vote: 0, commit: 0 }, snapshot: undefined, entries: [] };
    this.#members.set(id, new TestMember(settings, disk ?? empty));
  }

  at(id: number): TestMember {
    return must(this.#members.get(id), 'the member exists');
  }

  core(id: number): Consensus {
    return this.at(id).core;
  }

  /** Role and term of each member, such as `leader 2`. */
  get roles(): string[] {
    return [...this.#members.values()].map(({ core }) => `${core.role} ${core.term}`);
  }

  sentOf<Kind extends Message['kind']>(kind: Kind, to?: number): (Message & { kind: Kind })[] {
    return this.sent.filter(
      (each): each is Message & { kind: Kind } => each.kind === kind && each.to === (to ?? each.to),
    );
  }

  /** Cuts these members off from the others; without any, heals. */
  cutOff(...ids: readonly number[]): void {
    this.isDropped = ({ from, to }) => ids.includes(from) !== ids.includes(to);
  }

  /** Delivers messages, through their wire form, until there are none. */
  settle(): void {
    for (;;) {
      const messages = [...this.#members.values()].flatMap((member) => member.run());
      if (messages.length === 0) return;
      for (const message of messages) {
        this.sent.push(message);
        if (this.isDropped(message)) continue;
        const received = must(decodeMessage(encodeMessage(message)), 'the message is well-formed');
        this.#members.get(message.to)?.core.receive(received);
      }
    }
  }

  /** Lets time pass for the given members only. */
  tick(count: number, ...ids: readonly number[]): void {
    for (let tick = 0; tick < count; tick++) {
      for (const id of ids) this.core(id).tick();
      this.settle();
    }
  }

  /** All followers have lost their leader, and this one is the first to campaign. */
  campaign(id: number): void {
    for (const { core } of this.#members.values()) core.forgetLeader();
    this.core(id).campaign();
    this.settle();
  }

  propose(id: number, ...texts: readonly string[]): number | Refusal {
    const result = this.core(id).propose(texts.map(bytes));
    this.settle();
    return result;
  }

  change(id: number, kind: Change['kind'], member: number): number | Refusal {
    const result = this.core(id).proposeChange({ kind, member, context: noBytes });
    this.settle();
    return result;
  }

  read(id: number): void {
    this.core(id).read(bytes(`read ${this.sent.length}`));
    this.settle();
  }
}
