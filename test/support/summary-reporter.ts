/**
 * Reporter for node:test: prints failed tests with their errors, a line per skipped test, and the
 * counts at the end. Passed tests are only counted. infra/test.sh collects the lines that start with
 * `FAILED:`, `skipped:` or the counts.
 */
import { join } from 'node:path';
import type { TestEvent } from 'node:test/reporters';
import { bundled } from './bundled.ts';
import { markerName } from './progress.ts';
import { SourcePositions } from './source-positions.ts';

interface Place {
  readonly file?: string;
  readonly line?: number;
  readonly column?: number;
}

function title({ name, file, line, column }: Place & { readonly name: string }): string {
  return file === undefined ? name : `${name} (${file}:${line}:${column})`;
}

/** node:test wraps the thrown error. */
function causeOf(error: Error): unknown {
  return error.cause ?? error;
}

function describe(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

/** Whether a test or suite has failed only because of another one, which is reported itself. */
function isConsequence(error: Error, type: string | undefined): boolean {
  if (type === 'suite' && 'failureType' in error && error.failureType === 'subtestsFailed')
    return true;
  return error.message === 'test did not finish before its parent and was cancelled';
}

export default async function* summary(source: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const positions = new SourcePositions(join(import.meta.dirname, bundled.tests));
  let passed = 0;
  let failed = 0;
  let skipped = 0;
  for await (const { type, data } of source) {
    if (type === 'test:pass') {
      if (data.skip !== undefined) {
        // A skipped suite counts as one, because it never declares its tests.
        skipped++;
        const reason = data.skip === true ? '' : data.skip;
        yield positions.translate(`skipped: ${title(data)}: ${reason}\n`);
      } else if (data.details.type !== 'suite' && data.name !== markerName) passed++;
    } else if (type === 'test:fail') {
      if (data.details.type !== 'suite') failed++;
      if (isConsequence(data.details.error, data.details.type)) continue;
      const error = describe(causeOf(data.details.error));
      yield positions.translate(`FAILED: ${title(data)}\n${error}\n\n`);
    } else if (type === 'test:diagnostic' && /^(Error|Warning):/.test(data.message)) {
      // An error that belongs to no test, or to one that had ended.
      failed++;
      yield positions.translate(`FAILED: ${data.message}\n\n`);
    } else if (type === 'test:stderr' || type === 'test:stdout') {
      yield positions.translate(data.message);
    }
  }
  yield `${passed} passed, ${failed} failed, ${skipped} skipped\n`;
}
