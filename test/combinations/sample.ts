/** The combinations that the tests run. Those for the triples begin with those for the pairs. */
import { must } from '#lib/assert';
import { Cover } from './cover.ts';
import { type Combination, isAccepted, table } from './table.ts';

export interface Sample {
  readonly rows: readonly Combination[];
  /** The number of pairs or triples of values that admission accepts. */
  readonly tuples: number;
}

const cover = new Cover(table, isAccepted);
let pairs: Sample | undefined;
let triples: Sample | undefined;

function extended(size: number): Sample {
  const tuples = cover.extend(size);
  return { rows: cover.rows, tuples };
}

export function sample(of: 'pairs' | 'triples'): Sample {
  pairs ??= extended(2);
  if (of === 'pairs') return pairs;
  triples ??= extended(3);
  return triples;
}

/** Counts from 1. Numbers beyond the last row begin again at the first one. */
export function rowAt(number: number): Combination {
  const { rows } = sample(
    number >= 1 && number <= sample('pairs').rows.length ? 'pairs' : 'triples',
  );
  return must(rows.at((number - 1) % rows.length), 'the sample has rows');
}
