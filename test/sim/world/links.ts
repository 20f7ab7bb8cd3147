/**
 * The state of the links between all addresses: cut in one or both directions, slow, or clogged.
 * The network consults it for every message.
 */
import type { Random } from '#lib/random';

/** Delay within one site without faults. */
const calmMs = { least: 0.2, most: 2 } as const;
/** One message in so many is much later: its packet was lost and TCP retransmits it. */
const lateOneIn = 50;
const lateMsMax = 60;

export class Links {
  readonly #random: Random;
  readonly #cut = new Set<string>();
  /** Additional delay by direction. */
  readonly #clogged = new Map<string, number>();
  /** Addresses of machines without power. */
  readonly dark = new Set<string>();
  /** Multiplies all delays. */
  slowness = 1;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Blocks messages from `from` to `to`; the sender does not notice. */
  cut(from: string, to: string): void {
    this.#cut.add(`${from} ${to}`);
  }

  /** Opens one direction again. */
  mend(from: string, to: string): void {
    this.#cut.delete(`${from} ${to}`);
  }

  /** Opens both directions again; messages that were held up arrive. */
  open(a: string, b: string): void {
    this.#cut.delete(`${a} ${b}`);
    this.#cut.delete(`${b} ${a}`);
  }

  clog(from: string, to: string, extraMs: number): void {
    this.#clogged.set(`${from} ${to}`, extraMs);
  }

  heal(): void {
    this.#cut.clear();
    this.#clogged.clear();
    this.slowness = 1;
  }

  isCut(from: string, to: string): boolean {
    if (this.dark.has(from) || this.dark.has(to)) return true;
    return this.#cut.size > 0 && this.#cut.has(`${from} ${to}`);
  }

  get isCalm(): boolean {
    return this.#cut.size === 0 && this.#clogged.size === 0;
  }

  /** Whether messages in this direction take only the usual few milliseconds. */
  isFast(from: string, to: string): boolean {
    if (this.slowness > 1 || this.isCut(from, to)) return false;
    return this.#clogged.size === 0 || !this.#clogged.get(`${from} ${to}`);
  }

  /** Draws the delay of the next message. */
  delayMs(from: string, to: string): number {
    const { least, most } = calmMs;
    const plain = least + this.#random.fraction() * (most - least);
    const late = this.#random.integer(lateOneIn) === 0 ? this.#random.fraction() * lateMsMax : 0;
    const clogMs = this.#clogged.size === 0 ? 0 : (this.#clogged.get(`${from} ${to}`) ?? 0);
    return (plain + late) * this.slowness + clogMs;
  }
}
