/** A measurement runs on the test bed and returns one value for each of its metrics. */

import type { Filling } from './cluster-tables.ts';
import type { PathMeter } from './path-cpu.ts';
import type { TestBed } from './test-bed.ts';

export type Values = Readonly<Record<string, number>>;

export interface Run {
  readonly bed: TestBed;
  readonly meter: PathMeter;
  /** Duration of rate measurements. */
  readonly ms: number;
  /** Number of repetitions when measuring single changes. */
  readonly changes: number;
}

export interface Measurement {
  readonly name: string;
  /** What the overlay contains meanwhile, if not the usual. */
  readonly filling?: Filling;
  /** Values by metric id, see metrics.ts. */
  own(run: Run): Promise<Values>;
  /**
   * The baseline: the same without the measured feature or with another program, if there is one.
   */
  peer?(run: Run): Promise<Values>;
}
