/**
 * Loaded into each manager's daemon. Each request to its socket returns the samples of the event
 * loop's lag since the previous one; the daemon's own histogram is too coarse for a benchmark.
 */
import { rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { must } from '#lib/assert';
import { systemClock } from '#lib/clock';
import { watchLoopLag } from '#lib/metrics/loop-lag';

const periodMs = 10;
const folder = must(process.env.SHOAL_LAG_SOCKETS, 'the suite names the folder of the sockets');
const path = join(folder, `${hostname()}.sock`);
const samples: number[] = [];

watchLoopLag(systemClock, periodMs, (lagMs) => samples.push(lagMs));
rmSync(path, { force: true });
createServer((_, response) => response.end(JSON.stringify(samples.splice(0)))).listen(path);
