/** What a proxy costs for each request, and which requests it loses in updates. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Load, type Tally } from '../../e2e/edge/client.ts';
import type { EdgeLab } from '../../e2e/edge/edge-lab.ts';
import { recordedPid } from '../../e2e/support/lab-folder.ts';
import { cpuMs } from '../processes/process-usage.ts';
import { type Frontend, host, pidsOf } from './proxies.ts';

/** Flags of h2load for 32 requests at once. */
export const protocols = {
  'HTTP/1.1': ['--h1', '--clients=32'],
  'HTTP/2': ['--clients=4', '--max-concurrent-streams=8'],
} as const;

/** The flag for a POST with a small body. */
export function postFlag(lab: EdgeLab): string {
  const file = join(lab.directory, 'order');
  writeFileSync(file, 'order');
  return `--data=${file}`;
}

/** A number of requests, and their flags of h2load. */
export type Batch = readonly [requests: number, flags: readonly string[]];

/** Sends the batch to the proxy on m1, and returns the number of answers with a status of 2xx. */
export async function successesOf(
  lab: EdgeLab,
  { port }: Frontend,
  site: string,
  [requests, flags]: Batch,
): Promise<number> {
  const target = [`--connect-to=${lab.address('m1')}:${port}`, `https://${site}:${port}/1k`];
  const output = await lab.mustExec('switch', 'h2load', `-n${requests}`, ...flags, ...target);
  return Number(/status codes: (\d+) 2xx/.exec(output)?.[1]);
}

/**
 * The processor time of the proxy on m1 for one HTTPS request with an answer of 1 KiB, in µs. That
 * of the edge includes the daemon, which stores the access log. The batches start together.
 */
export async function cpuPerRequest(
  lab: EdgeLab,
  proxy: Frontend,
  batches: readonly Batch[],
  site: string = host,
): Promise<number> {
  const { program } = proxy;
  const daemon = program === 'haproxy' ? recordedPid(lab.path('m1', 'shoald.proc')) : undefined;
  const pids = [...pidsOf(lab, 'm1', program), ...(daemon === undefined ? [] : [daemon])];
  const beforeMs = cpuMs(pids);
  const send = async (batch: Batch): Promise<void> => {
    const failed = batch[0] - (await successesOf(lab, proxy, site, batch));
    if (failed !== 0) throw new Error(`${program} has failed ${failed} of ${batch[0]} requests`);
  };
  await Promise.all(batches.map(send));
  return ((cpuMs(pids) - beforeMs) * 1000) / batches.reduce((sum, [requests]) => sum + requests, 0);
}

/** Updates the service again and again, while all proxies get GETs and POSTs by both protocols. */
export async function updateUnderLoad(
  lab: EdgeLab,
  proxies: readonly Frontend[],
  updates: number,
): Promise<Tally[]> {
  const loads = proxies.map(({ ask }) => {
    const readers = [false, true].map((isHttp2) => ({ ...ask, path: '/?ms=20', isHttp2 }));
    return new Load(readers.flatMap((reader) => [reader, { ...reader, body: 'order' }]));
  });
  try {
    for (let version = 2; version < 2 + updates; version++) {
      const flags = `--env-add VERSION=${version} --env-add LISTEN_AFTER_MS=1000`;
      await lab.mustShoal('m1', `service update ${flags} --update-monitor 5s shop`);
    }
  } finally {
    await Promise.all(loads.map((load) => load.stop()));
  }
  return loads.map(({ tally }) => tally);
}
