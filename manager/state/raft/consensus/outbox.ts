/**
 * Gathers the effects for the caller, and keeps the rule that a promise leaves only when it is on
 * disk. One write is under way at a time; whatever changes meanwhile becomes the next one.
 */
import { must } from '#lib/assert';
import type { Log } from './log.ts';
import type { Effect, HardState, Message, Write } from './types.ts';

/** Only a disk that hangs gathers more. They are dropped, and their receivers ask again. */
const promisesMax = 1024;

export class Outbox {
  readonly #log: Log;
  #effects: Effect[] = [];
  /** Messages that wait for the disk, and belong to no write yet. */
  #promises: Message[] = [];
  #underWay: { readonly write: Write; readonly promises: Message[] } | undefined;
  /** That of the latest write. */
  #hardState: HardState;
  #isStopped = false;

  constructor(log: Log, hardState: HardState) {
    this.#log = log;
    this.#hardState = hardState;
  }

  get isWriting(): boolean {
    return this.#underWay !== undefined;
  }

  add(effect: Effect): void {
    if (!this.#isStopped) this.#effects.push(effect);
  }

  /** Makes this the last effect: nothing is written or sent after it. */
  stop(effect: Effect): void {
    if (!this.#isStopped) this.#effects = [effect];
    this.#isStopped = true;
  }

  send(message: Message): void {
    this.add({ kind: 'send', message });
  }

  /** Sends the message when the present term, vote and log are on disk. */
  promise(message: Message): void {
    if (this.#promises.length + (this.#underWay?.promises.length ?? 0) >= promisesMax) return;
    this.#promises.push(message);
  }

  /** Ends the write under way, and returns it. */
  written(): Write {
    const { write, promises } = must(this.#underWay, 'a write is under way');
    this.#underWay = undefined;
    this.#log.written(write.snapshot);
    for (const message of promises) this.send(message);
    return write;
  }

  /** A new commit index alone causes no write: a member can learn it again. */
  take(term: number, vote: number): Effect[] {
    const isVoteNew = term !== this.#hardState.term || vote !== this.#hardState.vote;
    if (!isVoteNew && !this.#log.hasUnwritten) this.#releasePromises();
    else if (this.#underWay === undefined) this.#startWrite(term, vote);
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  /** Nothing more has to be written for them, but the write under way has to end. */
  #releasePromises(): void {
    for (const message of this.#promises) {
      if (this.#underWay === undefined) this.send(message);
      else this.#underWay.promises.push(message);
    }
    this.#promises.length = 0;
  }

  #startWrite(term: number, vote: number): void {
    const { snapshot, entries } = this.#log.takeUnwritten();
    this.#hardState = { term, vote, commit: this.#log.commit };
    const write = { hardState: this.#hardState, snapshot, entries };
    this.#underWay = { write, promises: this.#promises };
    this.#promises = [];
    this.add({ kind: 'write', write });
  }
}
