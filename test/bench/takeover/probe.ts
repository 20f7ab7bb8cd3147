/**
 * `probe.ts STOP_FILE URL...`: requests each URL again and again until the file exists, and prints
 * what failed as JSON. It runs in the lab's switch.
 */
import { existsSync } from 'node:fs';
import { get } from 'node:http';
import { text } from 'node:stream/consumers';
import { pause } from '../until.ts';

export interface Probed {
  readonly requests: number;
  readonly failures: number;
  /** The longest time between two answers that had a failure between them. */
  readonly outageMs: number;
}

const periodMs = 50;
/** Short, so that a request whose packets were dropped does not hide the end of an outage. */
const timeoutMs = 900;

function isAnswered(url: string): Promise<boolean> {
  return new Promise((resolve) => {
    get(url, { agent: false, signal: AbortSignal.timeout(timeoutMs) }, (answer) => {
      text(answer).then(
        (body) => resolve(body === 'ok\n'),
        () => resolve(false),
      );
    }).on('error', () => resolve(false));
  });
}

async function probe(url: string, stopFile: string): Promise<Probed> {
  let [requests, failures, outageMs, answeredAt, isDown] = [0, 0, 0, performance.now(), false];
  while (isDown || !existsSync(stopFile)) {
    const isUp = await isAnswered(url);
    requests++;
    if (!isUp) failures++;
    if (isUp && isDown) outageMs = Math.max(outageMs, performance.now() - answeredAt);
    if (isUp) answeredAt = performance.now();
    isDown = !isUp;
    await pause(periodMs);
  }
  return { requests, failures, outageMs };
}

const [stopFile = '', ...urls] = process.argv.slice(2);
process.stdout.write('probing\n');
process.stdout.write(JSON.stringify(await Promise.all(urls.map((url) => probe(url, stopFile)))));
