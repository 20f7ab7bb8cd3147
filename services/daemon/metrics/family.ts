/**
 * Metrics that are read from state at each scrape. Nothing is kept between scrapes, so the series
 * of an object end when the object does.
 */
import { Counter, Gauge, Registry } from 'prom-client';

export type Labels = Readonly<Record<string, string>>;
/** A sample without a value is left out. */
export type Value = number | boolean | undefined;
export type Sample = readonly [Labels, Value];

export interface Family<State> {
  /** The name of a counter ends in `_total`. All others are gauges. */
  readonly name: string;
  readonly help: string;
  /** Samples with equal labels are added up. */
  readonly read: (state: State) => Value | readonly Sample[];
}

export function family<State>(
  name: string,
  help: string,
  read: Family<State>['read'],
): Family<State> {
  return { name, help, read };
}

/** Returns a function like `family`, for families that have one sample for each item. */
export function perItem<State, Item>(
  itemsOf: (state: State) => readonly Item[],
  labelsOf: (item: Item) => Labels,
): (name: string, help: string, read: (item: Item) => Value) => Family<State> {
  return (name, help, read) =>
    family(name, help, (state) => itemsOf(state).map((item) => [labelsOf(item), read(item)]));
}

/** The lower-case name of a value of a protobuf enum. */
export function enumLabel(names: Readonly<Record<string, number>>, value = 0): string {
  const name = Object.keys(names).find((key) => names[key] === value);
  return name?.toLowerCase() ?? 'unknown';
}

/** The family in the text format of Prometheus; empty if it has no samples. */
export async function renderFamily<State>(
  { name, help, read }: Family<State>,
  state: State,
): Promise<string> {
  const result = read(state);
  const all: readonly Sample[] = typeof result === 'object' ? result : [[{}, result]];
  const samples = all.filter(([, value]) => value !== undefined);
  const [first] = samples;
  if (first === undefined) return '';
  const registry = new Registry();
  const options = { name, help, labelNames: Object.keys(first[0]), registers: [registry] };
  const metric = name.endsWith('_total') ? new Counter(options) : new Gauge(options);
  for (const [labels, value] of samples) metric.inc(labels, Number(value));
  return registry.metrics();
}
