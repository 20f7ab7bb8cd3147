/**
 * The core of `manager/raft/core` as a member of the simulation, called as `manager/raft/driver`
 * calls it. This file is deleted with that core.
 */
import type { Clock } from '#lib/clock';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import type {
  Change,
  Configuration,
  Entry,
  HardState,
  RoleName,
  Settings,
  Snapshot,
  Stored,
} from '#manager/raft/consensus/types';
import { encodeChange } from '#manager/raft/consensus/wire';
import { MemoryStorage } from '#manager/raft/core/log/memory-storage';
import { RawNode } from '#manager/raft/core/raw-node';
import * as old from '#manager/raft/core/types';
import { Applier } from '#manager/raft/driver/applier';
import { coreConfig } from '#manager/raft/driver/core-config';
import { LogStorage } from '#manager/raft/driver/log-storage';
import { fromWire, toWire } from '#manager/raft/transport/wire';
import type { StateMachine } from '#manager/raft/types';
import { ConfChangeV2, type Message } from '#proto/gen/raft';
import type { Engine, Host } from './engine.ts';

const ignore = (): void => undefined;
const log = { debug: ignore, warn: ignore, error: ignore } as unknown as Logger;
const stateMachine = { apply: ignore } as unknown as StateMachine;
const clock = { monotonic: () => 0 } as Clock;

function toOld({ index, term, configuration, data }: Snapshot): old.Snapshot {
  return {
    data,
    metadata: { index, term, confState: { ...old.emptyConfState, ...configuration } },
  };
}

function fromOld({ data, metadata: { index, term, confState } }: old.Snapshot): Snapshot {
  const { voters, learners } = confState;
  return { index, term, data, configuration: { voters, learners } };
}

export class OldEngine implements Engine {
  readonly #core: RawNode;
  readonly #memory = new MemoryStorage();
  readonly #applier: Applier;
  readonly #host: Host;
  readonly #toWrite: old.Message[] = [];
  #writing: old.Message[] | undefined;
  #hardState: HardState;
  #saved: HardState;

  constructor(settings: Settings, stored: Stored, host: Host, random: Random) {
    const { hardState, snapshot, entries } = stored;
    const at = snapshot ?? { index: 0, term: 0 };
    this.#host = host;
    this.#hardState = hardState;
    this.#saved = hardState;
    if (snapshot !== undefined) this.#memory.applySnapshot(toOld(snapshot));
    this.#memory.append(entries);
    this.#memory.setHardState(hardState);
    const storage = new LogStorage(this.#memory);
    const config = {
      ...coreConfig({ ...settings, raftId: settings.id, applied: at.index }, random, log),
      maxSizePerMsg: settings.appendBytesMax,
      maxInflightMsgs: settings.unansweredAppendsMax,
      maxInflightBytes: settings.unansweredBytesMax,
    };
    this.#core = new RawNode(config, storage);
    storage.watchMembers({
      present: () => this.#core.raft.tracker.confState(),
      onStale: () => host.wantSnapshot(),
    });
    this.#applier = new Applier(
      this.#core,
      at,
      { stateMachine, clock },
      {
        onConfChange: (change, index) => this.#core.applyConfChange(change, index),
        onApplied: (entry) => host.apply(entry),
      },
    );
  }

  get term(): number {
    return this.#core.raft.term;
  }

  get role(): RoleName {
    return this.#core.raft.role;
  }

  get leader(): number {
    return this.#core.raft.leader;
  }

  get commit(): number {
    return this.#core.raft.log.committed;
  }

  get configuration(): Configuration {
    const { voters, learners } = this.#core.raft.tracker.confState();
    return { voters, learners };
  }

  get isInstalling(): boolean {
    return this.#core.raft.log.hasUnstableSnapshot();
  }

  tick(): void {
    this.#core.tick();
  }

  receive(message: Message): void {
    this.#core.step(fromWire(message, message.from, message.to));
  }

  propose(proposals: readonly Uint8Array[]): void {
    this.#core.proposeBatch([...proposals]);
  }

  proposeChange(change: Change): void {
    this.#core.proposeConfChange(ConfChangeV2.decode(encodeChange(change)));
  }

  read(name: Uint8Array): void {
    this.#core.readIndex(name);
  }

  transferTo(id: number): void {
    this.#core.transferLeader(id);
  }

  loseLeader(isFirst: boolean): void {
    this.#core.forgetLeader();
    if (isFirst && this.#core.raft.isPromotable()) this.#core.campaign();
  }

  unreachable(id: number): void {
    this.#core.reportUnreachable(id);
  }

  snapshotSent(id: number, isDelivered: boolean): void {
    this.#core.reportSnapshot(id, isDelivered ? 'finished' : 'failed');
  }

  snapshotSaved(snapshot: Snapshot, compactTo: number): void {
    this.#memory.createSnapshot(snapshot.index, toOld(snapshot).metadata.confState, snapshot.data);
    this.#memory.compact(Math.max(compactTo, this.#memory.firstIndex() - 1));
  }

  apply(): void {
    this.#applier.runAll();
  }

  flush(): void {
    do {
      while (this.#core.hasReady()) {
        const { messages, readStates } = this.#core.ready();
        for (const message of messages) {
          if (message.to === old.localAppendThread) this.#toWrite.push(message);
          else if (message.to === old.localApplyThread) this.#applier.enqueue(message);
          else this.#host.send(toWire(message));
        }
        for (const { context, index } of readStates) this.#host.serveRead(context, index);
      }
      while (this.#writing === undefined && this.#toWrite.length > 0) this.#startWrite();
    } while (this.#core.hasReady());
  }

  /** A snapshot is written alone, and other requests together. */
  #startWrite(): void {
    const end = this.#toWrite.findIndex(({ snapshot }) => snapshot !== undefined);
    const group = this.#toWrite.splice(0, end === -1 ? this.#toWrite.length : Math.max(1, end));
    let entries: readonly Entry[] = [];
    for (const { term, vote, commit, entries: more } of group) {
      if (term + vote + commit > 0) this.#hardState = { term, vote, commit };
      const from = more[0]?.index ?? Number.POSITIVE_INFINITY;
      entries = [...entries.filter(({ index }) => index < from), ...more];
    }
    this.#writing = group;
    const hardState = this.#hardState;
    const snapshot = group[0]?.snapshot && fromOld(group[0].snapshot);
    const isSame = hardState.term === this.#saved.term && hardState.vote === this.#saved.vote;
    if (isSame && entries.length === 0 && snapshot === undefined) {
      this.written();
      return;
    }
    this.#saved = hardState;
    this.#host.write({ hardState, snapshot, entries });
  }

  written(): void {
    const group = this.#writing ?? [];
    this.#writing = undefined;
    for (const { snapshot, entries } of group) {
      if (snapshot !== undefined) this.#memory.applySnapshot(snapshot);
      this.#memory.append(entries);
      if (snapshot === undefined) continue;
      this.#applier.runAll();
      this.#applier.jumpTo(snapshot.metadata.index, snapshot.metadata.term);
    }
    for (const response of group.flatMap(({ responses }) => responses)) {
      if (response.to === this.#core.raft.id) this.#core.step(response);
      else this.#host.send(toWire(response));
    }
  }
}
