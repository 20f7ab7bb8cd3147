import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GCProfiler } from 'node:v8';
import { countSpentBuffer } from './collector.ts';

test('spent buffers: 20 MiB in chunks → the young generation is collected every 2 MiB', () => {
  const chunk = new Uint8Array(64 * 1024);
  const profiler = new GCProfiler();
  profiler.start();
  for (let count = 0; count < 320; count++) countSpentBuffer(chunk);
  const kinds = profiler.stop().statistics.map(({ gcType }) => gcType);
  // V8 may use one of the turns to finish a full collection that it began earlier.
  assert.ok(kinds.filter((kind) => kind === 'Scavenge').length >= 9, kinds.join());
});
