import assert from 'node:assert/strict';
import { appendFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { wholeLog } from '../runtime/log-query.ts';
import { never } from '../runtime/testing/runtime-suite.ts';
import { logLimits } from './limits.ts';
import { LogCollector } from './log-collector.ts';

test('log collector: output that no event has reported yet → a reader gets it', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'shoal-logs-'));
  const logs = new LogCollector(
    { root, limits: logLimits },
    { clock: new FakeClock(), logger: nullLogger, watchFolder: () => ({ close: () => {} }) },
  );
  const stop = new AbortController();
  const running = logs.run(stop.signal);
  t.after(async () => {
    stop.abort();
    await running;
    await rm(root, { recursive: true });
  });
  const { stdout } = await logs.create('c');
  await logs.follow('c');
  for (let written = 1; written <= 3; written++) {
    await appendFile(stdout, 'line\n');
    let read = 0;
    for await (const lines of logs.read('c', wholeLog, never)) read += lines.length;
    assert.equal(read, written);
  }
});
