/** The file through which a run of a suite hands its tables to the program that started it. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { deserialize, serialize } from 'node:v8';
import type { ReportInput } from '../../measure/report.ts';

/** The environment variable with the path of the file. */
export const recordsVariable = 'BENCH_RECORDS';

export function readRecords(file: string): readonly ReportInput[] {
  return existsSync(file) ? deserialize(readFileSync(file)) : [];
}

export function appendRecord(input: ReportInput): void {
  const file = process.env[recordsVariable];
  if (file === undefined) throw new Error(`${recordsVariable} names no file`);
  writeFileSync(file, serialize([...readRecords(file), input]));
}
