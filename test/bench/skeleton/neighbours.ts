/** Keeps the labs that wait for their turn from slowing down the one that is measured. */
import { formatNumber } from '../../measure/report.ts';
import type { Hosts } from '../cluster/cluster.ts';
import { say } from '../output.ts';
import { pause } from '../until.ts';

/** A lab is calm if it uses less than this share of a core during one window. */
const calmShare = 0.15;
const calmWindowMs = 300;
const calmWindowsMax = 40;
/** Waiting labs that together use more than this share of a core are named in the output. */
const disturbingShare = 0.25;

function usedMs(labs: readonly Hosts[]): Promise<readonly number[]> {
  return Promise.all(labs.map((lab) => lab.cpuMs()));
}

async function totalMs(labs: readonly Hosts[]): Promise<number> {
  return (await usedMs(labs)).reduce((sum, ms) => sum + ms, 0);
}

function percent(share: number): string {
  return `${formatNumber(share * 100)}% of a core`;
}

/** Waits until no lab works on the remains of a measurement. */
export async function awaitCalm(labs: readonly Hosts[]): Promise<void> {
  let busy = labs;
  for (let window = 0; window < calmWindowsMax; window++) {
    const before = await usedMs(labs);
    await pause(calmWindowMs);
    const after = await usedMs(labs);
    busy = labs.filter((_, at) => (after[at] ?? 0) - (before[at] ?? 0) > calmShare * calmWindowMs);
    if (busy.length === 0) return;
  }
  say(
    `still busy, and may slow the next measurement: ${busy.map(({ title }) => title).join(', ')}`,
  );
}

/** Counts the processor time that waiting labs take during measurements. */
export class Disturbance {
  #usedMs = 0;
  #measuredMs = 0;

  async during(waiting: readonly Hosts[], measure: () => Promise<void>): Promise<void> {
    const [before, began] = [await totalMs(waiting), performance.now()];
    await measure();
    const [used, took] = [(await totalMs(waiting)) - before, performance.now() - began];
    this.#usedMs += used;
    this.#measuredMs += took;
    if (used > disturbingShare * took) say(`  the other labs used ${percent(used / took)}`);
  }

  /** Empty if no lab has waited. */
  get text(): string {
    if (this.#usedMs === 0) return '';
    return `labs that waited for their turn used ${percent(this.#usedMs / this.#measuredMs)}\n`;
  }
}
