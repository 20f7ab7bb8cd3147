/** Stands in for report.ts of the tree in the working directory. Records tables, and prints none. */
import { pathToFileURL } from 'node:url';
import type * as Report from '../../measure/report.ts';
import { appendRecord } from './records.ts';

const report: typeof Report = await import(pathToFileURL('test/measure/report.ts').href);

export const { formatNumber, spread } = report;

export function renderReport(input: Report.ReportInput): string {
  appendRecord(input);
  return '';
}
