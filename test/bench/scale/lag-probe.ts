/**
 * Loaded into the measured daemon. Each request to its socket returns the samples of the event
 * loop's lag since the previous one; the daemon's own histogram is too coarse for a benchmark.
 */
import { rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { must } from '#lib/assert';
import { systemClock } from '#lib/clock';
import { watchLoopLag } from '#lib/metrics/loop-lag';

const periodMs = 10;
const path = must(process.env.SHOAL_LAG_SOCKET, 'the suite names the socket');
const samples: number[] = [];

watchLoopLag(systemClock, periodMs, (lagMs) => samples.push(lagMs));
rmSync(path, { force: true });
createServer((_, response) => response.end(JSON.stringify(samples.splice(0)))).listen(path);
