/** What a proxy costs for each request, and which requests it loses in updates. */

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

const clientsPerProxy = 4;

/**
 * The processor time of the proxy on m1 for one HTTPS request with an answer of 1 KiB, in µs. That
 * of the edge includes the daemon, which stores the access log.
 */
export async function cpuPerRequest(
  lab: EdgeLab,
  { program, port }: Frontend,
  flags: readonly string[],
  requests: number,
  site: string = host,
): Promise<number> {
  const daemon = program === 'haproxy' ? recordedPid(lab.path('m1', 'shoald.proc')) : undefined;
  const pids = [...pidsOf(lab, 'm1', program), ...(daemon === undefined ? [] : [daemon])];
  const beforeMs = cpuMs(pids);
  const target = [`--connect-to=${lab.address('m1')}:${port}`, `https://${site}:${port}/1k`];
  const output = await lab.mustExec('switch', 'h2load', `-n${requests}`, ...flags, ...target);
  if (!output.includes(`status codes: ${requests} 2xx`)) throw new Error(`${program}:\n${output}`);
  return ((cpuMs(pids) - beforeMs) * 1000) / requests;
}

/** Updates the service again and again, while all proxies get keep-alive POST requests. */
export async function updateUnderLoad(
  lab: EdgeLab,
  proxies: readonly Frontend[],
  updates: number,
): Promise<Tally[]> {
  const loads = proxies.map(({ ask }) => {
    const client = { ...ask, path: '/?ms=20', body: 'order' };
    return new Load(Array.from({ length: clientsPerProxy }, () => client));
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
