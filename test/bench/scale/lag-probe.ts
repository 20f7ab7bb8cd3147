/**
 * Loaded into each manager's daemon. Each request to its socket returns the samples of the event
 * loop's lag since the previous one; the daemon's own histogram is too coarse for a benchmark. A
 * request for /heap returns the bytes that are live instead.
 */
import { rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { getHeapCodeStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { must } from '#lib/assert';
import { systemClock } from '#lib/clock';
import { watchLoopLag } from '#lib/metrics/loop-lag';

const periodMs = 10;
const folder = must(process.env.SHOAL_LAG_SOCKETS, 'the suite names the folder of the sockets');
const path = join(folder, `${hostname()}.sock`);
const samples: number[] = [];

/** Objects and buffers. Compiled code is left out, because it grows with use and not with data. */
function liveBytes(): number {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  // The second collection waits until the buffers of the first are freed.
  collect();
  collect();
  const code = getHeapCodeStatistics();
  const codeBytes = code.code_and_metadata_size + code.bytecode_and_metadata_size;
  return getHeapStatistics().used_heap_size - codeBytes + process.memoryUsage().arrayBuffers;
}

watchLoopLag(systemClock, periodMs, (lagMs) => samples.push(lagMs));
rmSync(path, { force: true });
createServer(({ url }, response) => {
  const lagsMs = samples.splice(0);
  response.end(JSON.stringify(url?.endsWith('/heap') ? liveBytes() : lagsMs));
}).listen(path);
