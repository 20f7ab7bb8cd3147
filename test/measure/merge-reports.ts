/** Joins the reports of several runs of a suite as if they were the rounds of one run. */
import type { Column, Metric, ReportInput } from './report.ts';

function mergeColumns(columns: readonly Column[]): Column | undefined {
  const [first] = columns;
  if (first === undefined) return undefined;
  const samples = new Map<string, readonly number[]>();
  for (const [id, values] of columns.flatMap((column) => [...column.samples])) {
    samples.set(id, [...(samples.get(id) ?? []), ...values]);
  }
  return { title: first.title, samples };
}

/** Keeps the first metric of each id. */
export function mergeMetrics(lists: readonly (readonly Metric[])[]): readonly Metric[] {
  const all = lists.flat();
  return all.filter(({ id }, at) => all.findIndex((other) => other.id === id) === at);
}

export function mergeReports(title: string, reports: readonly ReportInput[]): ReportInput {
  const samples = mergeColumns(reports.map(({ own }) => own))?.samples ?? new Map();
  const peer = mergeColumns(reports.flatMap((report) => report.peer ?? []));
  return {
    metrics: mergeMetrics(reports.map(({ metrics }) => metrics)),
    own: { title, samples },
    ...(peer === undefined ? {} : { peer }),
  };
}
