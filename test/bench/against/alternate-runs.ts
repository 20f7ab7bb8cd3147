/**
 * `--against` for suites that contain the measured code. Both commits run their own suite in turn,
 * one round at a time, and rows are matched by the ids of their metrics.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { renderComparison } from '../../measure/comparison.ts';
import { mergeMetrics, mergeReports } from '../../measure/merge-reports.ts';
import type { BenchOptions, Build } from '../../measure/options.ts';
import { type ReportInput, renderReport } from '../../measure/report.ts';
import { rotated } from '../../measure/rotation.ts';
import { checkout } from '../checkout.ts';
import { say } from '../output.ts';
import { readRecords, recordsVariable } from './records.ts';

const signals = ['SIGHUP', 'SIGINT', 'SIGTERM'] as const;
const recorder = new URL('record.ts', import.meta.url).href;

function startRound(
  suite: string,
  { root }: Build,
  { quick, alone, chosen }: BenchOptions,
  records: string,
): ChildProcess {
  const args = [
    ...['--conditions=source', '--import', recorder],
    ...['test/bench/main.ts', suite, '--rounds=1'],
    ...(quick ? ['--quick'] : []),
    ...(alone ? ['--alone'] : []),
    ...chosen.map((text) => `--only=${text}`),
  ];
  const env = { ...process.env, [recordsVariable]: records };
  return spawn(process.execPath, args, { cwd: root, env, stdio: ['ignore', 'inherit', 'inherit'] });
}

function report(current: ReportInput, old: ReportInput): string {
  const metrics = mergeMetrics([current.metrics, old.metrics]);
  const comparison = renderComparison({ metrics, own: current.own, old: old.own });
  return `${renderReport(current)}\n${comparison}`;
}

/** Returns whether everything could be measured. A signal ends the rounds, but not the report. */
export async function alternateRuns(
  suite: string,
  old: Build,
  options: BenchOptions,
): Promise<boolean> {
  const directory = mkdtempSync(join(tmpdir(), 'shoal-bench-'));
  const recordsOf = (build: Build): string => join(directory, build.title);
  const turns = Array.from({ length: options.rounds }, (_, round) =>
    rotated([checkout, old], round).map((build) => ({
      build,
      title: `${build.title}, round ${round + 1}`,
    })),
  ).flat();
  const failures: string[] = [];
  let child: ChildProcess | undefined;
  let isInterrupted = false;
  // The suite removes what it has started when it gets the signal.
  const interrupt = (signal: NodeJS.Signals): void => {
    isInterrupted = true;
    child?.kill(signal);
  };
  for (const signal of signals) process.on(signal, interrupt);
  try {
    for (const { build, title } of turns) {
      if (isInterrupted) break;
      say(`==> ${title}`);
      child = startRound(suite, build, options, recordsOf(build));
      const [code] = await once(child, 'exit');
      if (code !== 0) failures.push(title);
    }
    const merged = (build: Build): ReportInput =>
      mergeReports(build.title, readRecords(recordsOf(build)));
    say(report(merged(checkout), merged(old)));
    for (const failure of failures) say(`incomplete, see above: ${failure}`);
    return failures.length === 0 && !isInterrupted;
  } finally {
    for (const signal of signals) process.removeListener(signal, interrupt);
    rmSync(directory, { recursive: true, force: true });
  }
}
