import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { wholeLog } from '../runtime/log-query.ts';
import { never } from '../runtime/testing/runtime-suite.ts';
import { ContainerLog } from './container-log.ts';
import { logLimits } from './limits.ts';
import { readLog } from './log-reader.ts';
import { createBlock } from './raw-copier.ts';

async function withLog(story: (log: ContainerLog) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-piped-'));
  const deps = { clock: new FakeClock(), logger: nullLogger, block: createBlock(logLimits) };
  try {
    await story(await ContainerLog.open(folder, logLimits, deps, true));
  } finally {
    await rm(folder, { recursive: true });
  }
}

async function linesOf(log: ContainerLog): Promise<readonly string[]> {
  const lines: string[] = [];
  for await (const batch of readLog(log.folder, wholeLog, undefined, never)) {
    lines.push(...batch.map(({ data }) => Buffer.from(data).toString()));
  }
  return lines;
}

test('piped output: cut anywhere → whole lines in the log, and the last one at the end', () =>
  fc.assert(
    fc.property(fc.array(fc.constantFrom('a', 'bc', '\n', 'd\ne'), { maxLength: 30 }), (parts) =>
      withLog(async (log) => {
        for (const part of parts) await log.append({ stream: 'stdout', data: Buffer.from(part) });
        await log.close();
        const expected = parts
          .join('')
          .split(/(?<=\n)/)
          .filter((line) => line !== '');
        assert.deepEqual(await linesOf(log), expected);
      }),
    ),
    { seed: 1, numRuns: 30 },
  ));

test('mark: a client attaches in the middle of a line → log, unfinished line and rest fit', () =>
  withLog(async (log) => {
    await log.append({ stream: 'stdout', data: Buffer.from('one\ntw') });
    const mark = await log.mark((at) => at);
    await log.append({ stream: 'stdout', data: Buffer.from('o\nthree\n') });
    await log.close();
    const before: string[] = [];
    for await (const batch of readLog(log.folder, wholeLog, undefined, never)) {
      const earlier = batch.filter(({ timestamp }) => timestamp < mark.timestamp);
      before.push(...earlier.map(({ data }) => Buffer.from(data).toString()));
    }
    const unfinished = mark.unfinished.map(({ data }) => Buffer.from(data).toString());
    assert.deepEqual([...before, ...unfinished], ['one\n', 'tw']);
  }));
