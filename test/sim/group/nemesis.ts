/**
 * Injects faults. Each seed decides which kinds occur and how often, so that some runs see a single
 * kind and others all of them together.
 */
import type { Random } from '#lib/random';
import { pick, type World } from '../world/world.ts';
import { AimedCrashes } from './aimed-crashes.ts';
import { flipBit } from './bit-rot.ts';
import type { Member } from './member.ts';
import type { Operator } from './operator.ts';
import type { RaftGroup } from './raft-group.ts';

interface Fault {
  readonly name: string;
  readonly strike: (target: Member) => void;
}

/** Each kind of fault occurs in one run of so many. */
const kindOneIn = 2;
const pauseMsMin = 150;
const pauseMsMax = 2_500;
const outageMsMax = 2_500;
/** Long enough for the others to compact the log entries that the absent member needs. */
const absenceMsMax = 12_000;
/** Enough time for a few batches of the WAL. */
const secondCrashMsMax = 300;
const linkFaultMsMax = 4_000;
const freezeMsMax = 6_000;
const clogMsMax = 1_500;
const slownessMax = 40;
/** Members are added and removed one by one, so the sizes in between occur as well. */
const sizes = [1, 2, 3, 3, 5, 5, 7];

export class Nemesis {
  readonly #world: World;
  readonly #group: RaftGroup;
  readonly #operator: Operator;
  readonly #random: Random;
  readonly #aimed: AimedCrashes;
  readonly #faults: readonly Fault[];
  readonly #meanPauseMs: number;
  #isStopped = false;

  /** Leaves out the kinds of faults in `without`. */
  constructor(world: World, group: RaftGroup, operator: Operator, without: readonly string[]) {
    this.#world = world;
    this.#group = group;
    this.#operator = operator;
    this.#random = world.fork();
    this.#aimed = new AimedCrashes(world, group, (target, how) => this.#crash(target, how));
    const random = this.#random;
    this.#faults = this.#kinds()
      .filter(() => random.integer(kindOneIn) === 0)
      .filter(({ name }) => !without.includes(name));
    this.#meanPauseMs = pauseMsMin + random.integer(pauseMsMax - pauseMsMin);
    operator.transferOneIn = random.integer(2) * 20;
    world.note(`faults: ${this.#faults.map(({ name }) => name).join(', ') || 'none'}`);
  }

  /** Injects faults until `stop`. */
  async run(): Promise<void> {
    while (!this.#isStopped) {
      await this.#world.scheduler.sleep(this.#random.fraction() * 2 * this.#meanPauseMs);
      const members = this.#group.all.filter(({ condition }) => condition !== 'absent');
      if (this.#isStopped || this.#faults.length === 0 || members.length === 0) continue;
      const fault = pick(this.#random, this.#faults);
      const leader = this.#group.leader();
      // Faults on the leader find the most bugs.
      const target =
        leader !== undefined && this.#random.integer(3) === 0
          ? leader
          : pick(this.#random, members);
      this.#world.note(`nemesis: ${fault.name} at ${target.name}`);
      this.#world.count(fault.name);
      fault.strike(target);
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#aimed.stop();
  }

  #kinds(): Fault[] {
    return [
      { name: 'process crash', strike: (target) => this.#crash(target, 'process') },
      { name: 'power failure', strike: (target) => this.#crash(target, 'power') },
      { name: 'crash, then power failure', strike: (target) => this.#crashTwice(target) },
      { name: 'crash at a disk operation', strike: (target) => this.#aimed.atDisk(target) },
      { name: 'crash at a removal', strike: () => this.#crashAtRemoval() },
      { name: 'blackout of all', strike: () => this.#blackout() },
      { name: 'partition', strike: () => this.#partition() },
      { name: 'isolation', strike: (target) => this.#isolate(target, true) },
      { name: 'one-way cut', strike: (target) => this.#isolate(target, false) },
      { name: 'swizzle', strike: () => this.#swizzle() },
      { name: 'clogged link', strike: (target) => this.#clog(target) },
      { name: 'slow network', strike: () => this.#slowNetwork() },
      { name: 'broken connection', strike: (target) => this.#breakConnection(target) },
      { name: 'frozen process', strike: (target) => this.#freeze(target) },
      { name: 'slow disk', strike: (target) => this.#slowDisk(target) },
      { name: 'hung disk', strike: (target) => this.#hangDisk(target) },
      { name: 'disk error', strike: (target) => this.#diskError(target) },
      { name: 'full disk', strike: (target) => this.#fullDisk(target) },
      { name: 'bit rot', strike: (target) => this.#rot(target) },
      { name: 'membership change', strike: () => this.#resize() },
    ];
  }

  #crash(target: Member, how: 'process' | 'power'): void {
    if (!target.machine.isUp) return;
    target.kill(how);
    const mostMs = this.#random.integer(4) === 0 ? absenceMsMax : outageMsMax;
    this.#later(mostMs, () => revive(target));
  }

  /** The last member must work without the one that was removed before. */
  #crashAtRemoval(): void {
    this.#aimed.atRemoval();
    if (this.#random.integer(2) === 0) this.#resize();
    else this.#requested(1);
  }

  /**
   * The restarted process reads writes that were never synced; the power cut then destroys them.
   */
  #crashTwice(target: Member): void {
    if (!target.machine.isUp) return;
    target.kill('process');
    revive(target);
    this.#later(secondCrashMsMax, () => this.#crash(target, 'power'));
  }

  #blackout(): void {
    for (const member of this.#group.all) {
      if (member.machine.isUp) this.#crash(member, 'power');
    }
  }

  #partition(): void {
    const { links } = this.#world;
    const sides = new Map(this.#group.all.map((each) => [each, this.#random.integer(2)]));
    for (const [a, sideOfA] of sides) {
      for (const [b, sideOfB] of sides) {
        if (sideOfA !== sideOfB) links.cut(a.machine.address, b.machine.address);
      }
    }
    this.#later(linkFaultMsMax, () => links.heal());
  }

  #isolate(target: Member, isBothWays: boolean): void {
    const { links } = this.#world;
    const isOutward = this.#random.integer(2) === 0;
    for (const other of this.#group.all) {
      if (other === target) continue;
      const [here, there] = [target.machine.address, other.machine.address];
      if (isBothWays || isOutward) links.cut(here, there);
      if (isBothWays || !isOutward) links.cut(there, here);
    }
    this.#later(linkFaultMsMax, () => links.heal());
  }

  /** Cuts some members off one after another and reconnects them in another order. */
  #swizzle(): void {
    for (const member of this.#group.all) {
      if (this.#random.integer(2) === 0) continue;
      this.#later(linkFaultMsMax / 2, () => {
        for (const other of this.#group.all) this.#cutBoth(member, other);
        this.#later(linkFaultMsMax, () => {
          for (const other of this.#group.all) {
            this.#world.links.open(member.machine.address, other.machine.address);
          }
        });
      });
    }
  }

  #cutBoth(member: Member, other: Member): void {
    if (member === other) return;
    const { links } = this.#world;
    links.cut(member.machine.address, other.machine.address);
    links.cut(other.machine.address, member.machine.address);
  }

  #clog(target: Member): void {
    const { links } = this.#world;
    const other = pick(this.#random, this.#group.all);
    const extraMs = this.#random.integer(clogMsMax);
    links.clog(target.machine.address, other.machine.address, extraMs);
    if (this.#random.integer(2) === 0) {
      links.clog(other.machine.address, target.machine.address, extraMs);
    }
    this.#later(linkFaultMsMax, () => links.heal());
  }

  #slowNetwork(): void {
    const { links } = this.#world;
    links.slowness = 1 + this.#random.integer(slownessMax);
    this.#later(linkFaultMsMax, () => links.heal());
  }

  #breakConnection(target: Member): void {
    const other = pick(this.#random, this.#group.all);
    this.#world.network.breakBetween(target.machine.address, other.machine.address);
  }

  #freeze(target: Member): void {
    target.process?.freeze(this.#random.fraction() * freezeMsMax);
  }

  #slowDisk(target: Member): void {
    target.machine.diskSlowness = 1 + this.#random.integer(slownessMax);
    this.#later(linkFaultMsMax, () => {
      target.machine.diskSlowness = 1;
    });
  }

  #hangDisk({ machine }: Member): void {
    machine.diskHangsUntilMs = this.#world.nowMs + this.#random.fraction() * absenceMsMax;
  }

  #diskError(target: Member): void {
    if (!target.machine.isUp) return;
    target.mayFail = true;
    const operation = pick(this.#random, [
      'write',
      'sync',
      'syncDirectory',
      'rename',
      'open',
    ] as const);
    target.machine.disk.failNext(operation, /^\/raft\//);
    this.#replaceLater(target);
  }

  #fullDisk(target: Member): void {
    if (!target.machine.isUp) return;
    target.mayFail = true;
    target.machine.disk.capacityBytes = 0;
    this.#replaceLater(target);
  }

  /** A failed node does nothing until it is restarted; the restart also ends its disk faults. */
  #replaceLater(target: Member): void {
    const { process } = target;
    this.#later(outageMsMax, () => {
      if (target.process !== process || process === undefined) return;
      target.kill('power');
      revive(target);
    });
  }

  /**
   * Damages a disk only where the group can repair it: one member at a time, with at least three
   * voters, and never the newest batch, where damage looks like a torn write.
   */
  #rot(target: Member): void {
    const voters = this.#group.voters();
    const isSpare = voters !== undefined && voters.length >= 3 && this.#operator.isSettled;
    const isFirst = this.#group.all.every((each) => !each.isRotten);
    if (!isSpare || !isFirst || target.condition !== 'up') return;
    target.kill('power');
    target.isRotten = true;
    this.#world.count('bits flipped');
    flipBit(target.machine.disk, this.#random);
    this.#later(outageMsMax, () => revive(target));
  }

  #resize(): void {
    this.#requested(pick(this.#random, sizes));
  }

  #requested(size: number): void {
    if (this.#group.all.some(({ isRotten }) => isRotten)) return;
    this.#operator.targetSize = size;
  }

  #later(mostMs: number, run: () => void): void {
    this.#world.scheduler.after(this.#random.fraction() * mostMs, () => {
      if (!this.#isStopped) run();
    });
  }
}

/** Restarts the process of a member that is down. */
export function revive(member: Member): void {
  if (member.condition === 'down') member.start({ mode: 'restart' });
}
