/**
 * Renders the results of a benchmark: a row per metric with Shoal's value, the peer's value, their
 * ratio and the goal. If the peer was not measured, a quoted value from another machine is used.
 */
import { type Goal, goalText, judge, type Verdict } from './goal.ts';
import { type Summary, summarize } from './summary.ts';
import { renderTable } from './table.ts';

export interface Metric {
  readonly id: string;
  readonly what: string;
  readonly unit: string;
  readonly goal?: Goal;
  /** The value of the peer on another machine. */
  readonly quotedPeer?: number;
  /** No code of Shoal takes part, so a difference between two builds is the machine's. */
  readonly isControl?: true;
}

/** Values by metric id. */
export type Samples = ReadonlyMap<string, readonly number[]>;

export interface Column {
  readonly title: string;
  readonly samples: Samples;
}

export interface ReportInput {
  readonly metrics: readonly Metric[];
  readonly own: Column;
  /** Absent if the peer was not measured in this run. */
  readonly peer?: Column;
}

/** Formats a number with three significant digits and at most four decimals. */
export function formatNumber(value: number): string {
  if (value === 0) return '0';
  const digits = Math.max(0, 2 - Math.floor(Math.log10(Math.abs(value))));
  return value.toFixed(Math.min(digits, 4));
}

export function spread(summary: Summary | undefined): string {
  if (summary === undefined) return '-';
  const { count, min, median, max } = summary;
  if (count === 1) return formatNumber(median);
  return `${formatNumber(median)} [${formatNumber(min)}-${formatNumber(max)}] k=${count}`;
}

function row(metric: Metric, input: ReportInput): string[] {
  const own = summarize(input.own.samples.get(metric.id) ?? []);
  const peer = summarize(input.peer?.samples.get(metric.id) ?? []);
  const against = peer?.median ?? metric.quotedPeer;
  const ratio =
    own === undefined || against === undefined || against === 0 ? undefined : own.median / against;
  const quoted = peer === undefined && metric.quotedPeer !== undefined;
  const peerText = quoted ? `(${formatNumber(metric.quotedPeer)})` : spread(peer);
  const verdict: Verdict = judge(metric.goal, own?.median, ratio);
  return [
    metric.what,
    metric.unit,
    spread(own),
    peerText,
    ratio === undefined ? '' : `${formatNumber(ratio)}×`,
    goalText(metric.goal, metric.unit),
    verdict,
  ];
}

/** Renders the table without metrics that were not measured. */
export function renderReport(input: ReportInput): string {
  const measured = input.metrics.filter(
    ({ id }) => input.own.samples.has(id) || input.peer?.samples.has(id) === true,
  );
  const peerTitle = input.peer?.title ?? '(measured elsewhere)';
  return renderTable(
    ['what', 'unit', input.own.title, peerTitle, 'ratio', 'goal', ''],
    measured.map((metric) => row(metric, input)),
    2,
  );
}
