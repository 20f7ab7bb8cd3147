/** Renders the table of `--against`: a row per metric with the values of both builds. */
import { type Better, changeOf } from './regression.ts';
import { type Column, formatNumber, type Metric, spread } from './report.ts';
import { summarize } from './summary.ts';
import { renderTable } from './table.ts';

export interface ComparisonInput {
  readonly metrics: readonly Metric[];
  readonly own: Column;
  readonly old: Column;
}

const worseMark = 'WORSE';

/** A goal names the direction. Otherwise more is better only for rates, and `ms/s` is a load. */
export function betterOf({ goal, unit }: Metric): Better {
  if (goal !== undefined) return goal.bound === 'at least' ? 'higher' : 'lower';
  return /\/(CPU )?s$/.test(unit) && unit !== 'ms/s' ? 'higher' : 'lower';
}

function markOf(metric: Metric, { own, old }: ComparisonInput): string {
  const ownValues = own.samples.get(metric.id);
  const oldValues = old.samples.get(metric.id);
  if (ownValues === undefined) return `only ${old.title}`;
  if (oldValues === undefined) return `only ${own.title}`;
  if (metric.isControl) return 'control';
  const change = changeOf(ownValues, oldValues, betterOf(metric));
  return change === 'worse' ? worseMark : change;
}

function row(metric: Metric, input: ComparisonInput): string[] {
  const own = summarize(input.own.samples.get(metric.id) ?? []);
  const old = summarize(input.old.samples.get(metric.id) ?? []);
  const hasRatio = own !== undefined && old !== undefined && old.median !== 0;
  const ratio = hasRatio ? `${formatNumber(own.median / old.median)}×` : '';
  return [metric.what, metric.unit, spread(own), spread(old), ratio, markOf(metric, input)];
}

/** The last line names the rows that got worse. */
export function renderComparison(input: ComparisonInput): string {
  const { metrics, own, old } = input;
  const measured = metrics.filter(({ id }) => own.samples.has(id) || old.samples.has(id));
  const table = renderTable(
    ['what', 'unit', own.title, old.title, 'ratio', ''],
    measured.map((metric) => row(metric, input)),
    2,
  );
  const marked = (mark: string): string[] =>
    measured.filter((metric) => markOf(metric, input) === mark).map(({ id }) => id);
  const undecided = marked('too few rounds').length;
  const worse = marked(worseMark).join(', ') || 'no row';
  const doubt = undecided === 0 ? '' : `; too few rounds to tell for ${undecided}`;
  const single = marked(`only ${own.title}`).length + marked(`only ${old.title}`).length;
  const gaps = single === 0 ? '' : `; only one build has ${single}`;
  return `${table}\nworse than ${old.title} beyond noise: ${worse}${doubt}${gaps}\n`;
}
