/**
 * Crashes at critical moments: right after a disk operation, and right after a member has learned
 * that it was removed. Random crashes would hit these once in thousands of runs.
 */

import type { DiskOperation } from '#lib/disk/testing/memory-disk';
import type { Random } from '#lib/random';
import { pick, type World } from '../world/world.ts';
import type { Member } from './member.ts';
import type { RaftGroup } from './raft-group.ts';

/** Renames are rare but most likely to expose a bug, so they are listed twice. */
const operations: readonly DiskOperation[] = ['write', 'rename', 'rename', 'syncDirectory'];
/** Short enough that the next step has sometimes begun and sometimes not. */
const afterOperationMsMax = 1;
const afterRemovalMsMax = 8;
/** While more than two members are left, only one removal in so many triggers a crash. */
const earlierOneIn = 4;

export type Crash = (target: Member, how: 'process' | 'power') => void;

export class AimedCrashes {
  readonly #world: World;
  readonly #group: RaftGroup;
  readonly #random: Random;
  readonly #crash: Crash;
  #isStopped = false;

  constructor(world: World, group: RaftGroup, crash: Crash) {
    this.#world = world;
    this.#group = group;
    this.#random = world.fork();
    this.#crash = crash;
  }

  /** Cancels all pending crashes. */
  stop(): void {
    this.#isStopped = true;
  }

  /**
   * Crashes the current process of `target` just after its next disk operation of a random kind.
   */
  atDisk(target: Member): void {
    const { machine } = target;
    const operation = pick(this.#random, operations);
    machine.onDisk = (performed) => {
      if (performed !== operation) return;
      machine.onDisk = undefined;
      const { process } = machine;
      this.#world.scheduler.after(this.#random.fraction() * afterOperationMsMax, () => {
        if (this.#isStopped || machine.process !== process) return;
        this.#world.note(`at ${operation}:`);
        this.#crash(target, this.#how());
      });
    };
  }

  /**
   * Crashes the leader when a member learns that it was removed. Mostly when at most two members
   * are left, because the last one has no peer to ask.
   */
  atRemoval(): void {
    this.#group.onRemoved = () => {
      const { members = [] } = this.#group.leader()?.node?.status() ?? {};
      if (members.length > 2 && this.#random.integer(earlierOneIn) > 0) return;
      this.#group.onRemoved = undefined;
      this.#world.scheduler.after(this.#random.fraction() * afterRemovalMsMax, () => {
        const leader = this.#group.leader();
        if (!this.#isStopped && leader !== undefined) this.#crash(leader, this.#how());
      });
    };
  }

  #how(): 'process' | 'power' {
    return this.#random.integer(2) === 0 ? 'process' : 'power';
  }
}
