/** One simulated machine: a core, its disk, and the write that a crash may lose. */
import { assert } from '#lib/assert';
import type { Random } from '#lib/random';
import {
  type Entry,
  noBytes,
  type Settings,
  type Snapshot,
  type Write,
} from '#manager/raft/consensus/types';
import type { Message } from '#proto/gen/raft';
import type { World } from '../world/world.ts';
import type { Engine, Host, StartEngine } from './engine.ts';
import type { Judged, Rules } from './rules.ts';
import { StoredState } from './stored-state.ts';

export interface MemberDeps {
  readonly world: World;
  readonly random: Random;
  readonly rules: Rules;
  readonly transmit: (sender: Member, message: Message) => void;
}

export class Member implements Host, Judged {
  readonly id: number;
  readonly disk = new StoredState();
  /** Undefined while the member is down. */
  engine: Engine | undefined;
  applied = 0;
  servedReads = 0;
  /** For so many steps the process, its disk, or its state machine does nothing. */
  readonly stalls = { process: 0, disk: 0, applying: 0 };
  readonly #settings: Settings;
  readonly #deps: MemberDeps;
  #write: Write | undefined;
  #isSnapshotWanted = false;

  constructor(settings: Settings, deps: MemberDeps) {
    this.id = settings.id;
    this.#settings = settings;
    this.#deps = deps;
    deps.rules.watch(this);
  }

  start(startEngine: StartEngine): void {
    const { hardState, snapshot, entries, base } = this.disk;
    this.applied = base;
    const stored = { hardState, snapshot, entries: [...entries] };
    this.engine = startEngine(this.#settings, stored, this, this.#deps.random);
  }

  /** The write under way arrives whole, or not at all, or only with its snapshot's file. */
  crash(): void {
    const { random, rules, world } = this.#deps;
    const write = this.#write;
    this.engine = undefined;
    this.#write = undefined;
    if (write === undefined) return;
    const fate = random.integer(3);
    if (fate === 0) rules.store(this, write);
    else if (fate === 1 && write.snapshot !== undefined) this.disk.keepSnapshot(write.snapshot);
    else world.count('writes lost');
  }

  /** Lets the disk, the clock and the state machine move, each by chance, and ends the turn. */
  step(snapshotOneIn: number): void {
    const { engine, stalls } = this;
    const { random, rules } = this.#deps;
    if (engine === undefined || stalls.process-- > 0) return;
    if (stalls.disk-- <= 0 && random.integer(3) > 0) this.#endWrite(engine);
    if (random.integer(3) === 0) engine.tick();
    rules.observe(this, engine);
    if (random.integer(2) === 0) engine.flush();
    if (stalls.applying-- <= 0) engine.apply();
    rules.observe(this, engine);
    if (this.#isSnapshotWanted || random.integer(snapshotOneIn) === 0) this.#makeSnapshot(engine);
    engine.flush();
    rules.observe(this, engine);
  }

  #endWrite(engine: Engine): void {
    const { rules, world } = this.#deps;
    const write = this.#write;
    if (write === undefined) return;
    this.#write = undefined;
    rules.store(this, write);
    engine.written();
    if (write.snapshot === undefined) return;
    rules.holds(this.id, write.snapshot, write.snapshot.configuration);
    this.applied = write.snapshot.index;
    world.note(`${this.id} has installed the snapshot at ${this.applied}`);
    world.count('snapshots received');
  }

  /** Describes the applied state. */
  snapshotOf({ configuration }: Engine): Snapshot {
    const { applied: index, disk } = this;
    return { index, term: disk.termAt(index) ?? 0, configuration, data: noBytes };
  }

  #makeSnapshot(engine: Engine): void {
    const { applied: index, disk } = this;
    if (engine.isInstalling || index <= disk.base) return;
    const snapshot = this.snapshotOf(engine);
    this.#deps.rules.holds(this.id, snapshot, snapshot.configuration);
    this.#isSnapshotWanted = false;
    disk.keepSnapshot(snapshot);
    engine.snapshotSaved(snapshot, index - this.#deps.random.integer(6));
  }

  send(message: Message): void {
    this.#deps.rules.sent(this, message);
    this.#deps.transmit(this, message);
  }

  write(write: Write): void {
    assert(this.#write === undefined, 'one write is under way at a time');
    this.#write = write;
  }

  apply(entry: Entry): void {
    this.#deps.rules.applies(this, entry);
    this.applied = entry.index;
  }

  serveRead(name: Uint8Array, index: number): void {
    this.#deps.rules.served(this.id, name, index);
    this.servedReads++;
  }

  wantSnapshot(): void {
    this.#isSnapshotWanted = true;
  }
}
