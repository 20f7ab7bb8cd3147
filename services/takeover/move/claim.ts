/**
 * A command's hold on the record of one group. The command that wrote the record last owns the
 * group; every other command stops at its next write.
 */

import { isDeepStrictEqual } from 'node:util';
import type { GroupRecord, Versioned } from '../record.ts';
import type { Service, Systems } from './systems.ts';
import { awaitGroup, forEach, Halt, interruption, retried } from './waiting.ts';

/** How soon a command that only waits notices another one. */
const confirmEveryMs = 2_000;

export class Claim {
  readonly systems: Systems;
  #stored: Versioned<GroupRecord>;
  /** A value whose write has failed, but may have taken effect. */
  #doubtful: GroupRecord | undefined;

  private constructor(systems: Systems, stored: Versioned<GroupRecord>) {
    this.systems = systems;
    this.#stored = stored;
  }

  /** Writes the record, which has the version 0 if it is new. */
  static async take(systems: Systems, stored: Versioned<GroupRecord>): Promise<Claim> {
    const claim = new Claim(systems, stored);
    await claim.save({});
    return claim;
  }

  get record(): GroupRecord {
    return this.#stored.value;
  }

  get name(): string {
    return this.record.group.name;
  }

  say(line: string): void {
    this.systems.say(`${this.name}: ${line}`);
  }

  async save(change: Partial<GroupRecord>): Promise<void> {
    const value = { ...this.record, ...change };
    await retried(this.systems, async () => {
      if (this.#doubtful !== undefined) await this.confirm();
      if (this.record === value) return;
      this.#doubtful = value;
      const { version } = await this.systems.records.saveGroup(value, this.#stored.version);
      this.#stored = { value, version };
      this.#doubtful = undefined;
    });
  }

  async remove(): Promise<void> {
    await retried(this.systems, async () => {
      try {
        await this.systems.records.removeGroup(this.name, this.#stored.version);
      } catch (error) {
        const now = await this.#read();
        if (now === undefined) return;
        throw now.version === this.#stored.version ? error : this.#superseded();
      }
    });
  }

  /** Learns the outcome of a write that has failed. Throws if another command has the group. */
  async confirm(): Promise<void> {
    const [known, doubtful] = [this.#stored, this.#doubtful];
    const now = await this.#read();
    // The services and the containers of a group are moved side by side.
    if ((now?.version ?? 0) === known.version || this.#stored !== known) return;
    const value = doubtful ?? this.#doubtful;
    if (now === undefined || value === undefined || !isDeepStrictEqual(now.value, value)) {
      throw this.#superseded();
    }
    this.#stored = { value, version: now.version };
  }

  /**
   * Updates services in Docker. They were read before the claim is confirmed, and a command that
   * takes the group writes each of them later, so Docker refuses a write that comes too late.
   */
  async update(writes: readonly { service: Service; specJson: string }[]): Promise<void> {
    if (writes.length === 0) return;
    await this.confirm();
    await forEach(writes, ({ service, specJson }) => this.systems.docker.update(service, specJson));
  }

  /** See `awaitGroup`. Also ends when `interrupted` aborts, or another command takes the group. */
  until(
    limitMs: number,
    look: () => Promise<string | undefined>,
    interrupted?: AbortSignal,
  ): Promise<void> {
    let confirmedMs = this.systems.monotonicMs();
    return awaitGroup(this.systems, { limitMs, subject: this.name }, async () => {
      if (interrupted?.aborted) throw interruption();
      if (this.systems.monotonicMs() - confirmedMs >= confirmEveryMs) {
        await this.confirm();
        confirmedMs = this.systems.monotonicMs();
      }
      return look();
    });
  }

  /** Runs a step for the stand-alone containers, on all their nodes. */
  async containers(step: `${'park' | 'start' | 'remove' | 'resume'}Containers`): Promise<void> {
    await forEach(Object.entries(this.record.containers), ([nodeId, containers]) =>
      retried(this.systems, async () => {
        await this.confirm();
        await this.systems.node(nodeId)[step]({ containers });
      }),
    );
  }

  async #read(): Promise<Versioned<GroupRecord> | undefined> {
    const { groups } = await this.systems.records.read();
    return groups.find(({ value }) => value.group.name === this.name);
  }

  #superseded(): Halt {
    const what = `another command is now moving group ${this.name}`;
    return new Halt('superseded', `${what}: "shoal takeover status" shows where it runs`);
  }
}
