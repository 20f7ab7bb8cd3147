/** One simulated machine: a core, its disk, and the write that a crash may lose. */
import { assert } from '#lib/assert';
import type { Random } from '#lib/random';
import { Consensus } from '#manager/state/raft/consensus/consensus';
import {
  noBytes,
  type Settings,
  type Snapshot,
  type Write,
} from '#manager/state/raft/consensus/types';
import { encodeMessage } from '#manager/state/raft/consensus/wire';
import type { Message } from '#proto/gen/raft';
import type { World } from '../world/world.ts';
import type { Judged, Rules } from './rules.ts';
import { StoredState } from './stored-state.ts';

export interface MemberDeps {
  readonly world: World;
  readonly random: Random;
  readonly rules: Rules;
  readonly transmit: (sender: Member, message: Message) => void;
}

export class Member implements Judged {
  readonly id: number;
  readonly disk = new StoredState();
  /** Undefined while the member is down. */
  core: Consensus | undefined;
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

  start(): void {
    const { hardState, snapshot, entries, base } = this.disk;
    this.applied = base;
    const stored = { hardState, snapshot, entries: [...entries] };
    this.core = new Consensus(this.#settings, stored, this.#deps.random);
  }

  /** The write under way arrives whole, or not at all, or only with its snapshot's file. */
  crash(): void {
    const { random, rules, world } = this.#deps;
    const write = this.#write;
    this.core = undefined;
    this.#write = undefined;
    if (write === undefined) return;
    const fate = random.integer(3);
    if (fate === 0) rules.store(this, write);
    else if (fate === 1 && write.snapshot !== undefined) this.disk.keepSnapshot(write.snapshot);
    else world.count('writes lost');
  }

  /** Lets the disk, the clock and the state machine move, each by chance, and ends the turn. */
  step(snapshotOneIn: number): void {
    const { core, stalls } = this;
    const { random, rules } = this.#deps;
    if (core === undefined || stalls.process-- > 0) return;
    if (stalls.disk-- <= 0 && random.integer(3) > 0) this.#endWrite(core);
    if (random.integer(3) === 0) core.tick();
    rules.observe(this, core);
    if (random.integer(2) === 0) this.#takeEffects(core);
    if (stalls.applying-- <= 0) this.#apply(core);
    rules.observe(this, core);
    if (this.#isSnapshotWanted || random.integer(snapshotOneIn) === 0) this.#makeSnapshot(core);
    this.#takeEffects(core);
    rules.observe(this, core);
  }

  #endWrite(core: Consensus): void {
    const { rules, world } = this.#deps;
    const write = this.#write;
    if (write === undefined) return;
    this.#write = undefined;
    rules.store(this, write);
    core.written();
    if (write.snapshot === undefined) return;
    rules.holds(this.id, write.snapshot, write.snapshot.configuration);
    this.applied = write.snapshot.index;
    world.note(`${this.id} has installed the snapshot at ${this.applied}`);
    world.count('snapshots received');
  }

  /** Describes the applied state. */
  snapshotOf({ configuration }: Consensus): Snapshot {
    const { applied: index, disk } = this;
    return { index, term: disk.termAt(index) ?? 0, configuration, data: noBytes };
  }

  #makeSnapshot(core: Consensus): void {
    const { applied: index, disk } = this;
    if (core.isInstalling || index <= disk.base) return;
    const snapshot = this.snapshotOf(core);
    this.#deps.rules.holds(this.id, snapshot, snapshot.configuration);
    this.#isSnapshotWanted = false;
    disk.keepSnapshot(snapshot);
    core.snapshotSaved(snapshot);
    core.compact(index - this.#deps.random.integer(6));
  }

  #apply(core: Consensus): void {
    for (let count = 0; count < 8; count++) {
      const entry = core.applyNext();
      if (entry === undefined) return;
      this.#deps.rules.applies(this, entry);
      this.applied = entry.index;
    }
  }

  #takeEffects(core: Consensus): void {
    const { rules, transmit } = this.#deps;
    for (const effect of core.takeEffects()) {
      assert(effect.kind !== 'entries-lost', 'no heartbeat commits beyond the log');
      assert(effect.kind !== 'diverged', 'logs diverge only after a disk has gone back');
      if (effect.kind === 'send') {
        const message = encodeMessage(effect.message);
        rules.sent(this, message);
        transmit(this, message);
      } else if (effect.kind === 'write') {
        assert(this.#write === undefined, 'one write is under way at a time');
        this.#write = effect.write;
      } else if (effect.kind === 'read') {
        rules.served(this.id, effect.name, effect.index);
        this.servedReads++;
      } else if (effect.kind === 'make-snapshot') this.#isSnapshotWanted = true;
    }
  }
}
