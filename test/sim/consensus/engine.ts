/** A Raft core as the simulation drives it: messages in their wire form, and one write at a time. */
import type { Random } from '#lib/random';
import { Consensus } from '#manager/raft/consensus/consensus';
import type {
  Change,
  Configuration,
  Entry,
  RoleName,
  Settings,
  Snapshot,
  Stored,
  Write,
} from '#manager/raft/consensus/types';
import { decodeMessage, encodeMessage } from '#manager/raft/consensus/wire';
import type { Message } from '#proto/gen/raft';

/** What a core asks of its machine. */
export interface Host {
  send(message: Message): void;
  write(write: Write): void;
  apply(entry: Entry): void;
  serveRead(name: Uint8Array, index: number): void;
  wantSnapshot(): void;
}

export interface Engine {
  readonly term: number;
  readonly role: RoleName;
  readonly leader: number;
  readonly commit: number;
  readonly configuration: Configuration;
  readonly isInstalling: boolean;
  tick(): void;
  receive(message: Message): void;
  propose(proposals: readonly Uint8Array[]): void;
  proposeChange(change: Change): void;
  read(name: Uint8Array): void;
  transferTo(id: number): void;
  /** The fast failover: forgets the leader, and campaigns if `isFirst`. */
  loseLeader(isFirst: boolean): void;
  unreachable(id: number): void;
  snapshotSent(id: number, isDelivered: boolean): void;
  snapshotSaved(snapshot: Snapshot, compactTo: number): void;
  written(): void;
  /** Applies some of the committed entries. */
  apply(): void;
  /** Passes the pending effects to the host. */
  flush(): void;
}

export type StartEngine = (
  settings: Settings,
  stored: Stored,
  host: Host,
  random: Random,
) => Engine;

export class ConsensusEngine implements Engine {
  readonly #core: Consensus;
  readonly #host: Host;

  constructor(settings: Settings, stored: Stored, host: Host, random: Random) {
    this.#core = new Consensus(settings, stored, random);
    this.#host = host;
  }

  get term(): number {
    return this.#core.term;
  }

  get role(): RoleName {
    return this.#core.role;
  }

  get leader(): number {
    return this.#core.leader;
  }

  get commit(): number {
    return this.#core.log.commit;
  }

  get configuration(): Configuration {
    return this.#core.configuration;
  }

  get isInstalling(): boolean {
    return this.#core.isInstalling;
  }

  tick(): void {
    this.#core.tick();
  }

  receive(wire: Message): void {
    const message = decodeMessage(wire);
    if (message === undefined) throw new Error(`a message of type ${wire.type} is not understood`);
    this.#core.receive(message);
  }

  propose(proposals: readonly Uint8Array[]): void {
    this.#core.propose(proposals);
  }

  proposeChange(change: Change): void {
    this.#core.proposeChange(change);
  }

  read(name: Uint8Array): void {
    this.#core.read(name);
  }

  transferTo(id: number): void {
    this.#core.transferTo(id);
  }

  loseLeader(isFirst: boolean): void {
    this.#core.forgetLeader();
    if (isFirst) this.#core.campaign();
  }

  unreachable(id: number): void {
    this.#core.unreachable(id);
  }

  snapshotSent(id: number): void {
    this.#core.snapshotSent(id);
  }

  snapshotSaved(snapshot: Snapshot, compactTo: number): void {
    this.#core.snapshotSaved(snapshot);
    this.#core.compact(compactTo);
  }

  written(): void {
    this.#core.written();
  }

  apply(): void {
    for (let count = 0; count < 8; count++) {
      const entry = this.#core.applyNext();
      if (entry === undefined) return;
      this.#host.apply(entry);
    }
  }

  flush(): void {
    const host = this.#host;
    for (const effect of this.#core.takeEffects()) {
      if (effect.kind === 'send') host.send(encodeMessage(effect.message));
      else if (effect.kind === 'write') host.write(effect.write);
      else if (effect.kind === 'read') host.serveRead(effect.name, effect.index);
      else if (effect.kind === 'make-snapshot') host.wantSnapshot();
      else if (effect.kind === 'entries-lost')
        throw new Error('a heartbeat commits beyond the log');
    }
  }
}
