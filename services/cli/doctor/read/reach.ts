/**
 * Connects to addresses that the operator configured or named: registries, mirrors, and managers of
 * the swarm. Sends nothing.
 */

import { tryConnection } from '#lib/ip/reach';
import { proxyFor } from '#machine/images/registry-client/transport/proxy';
import { parseHostPort } from '#services/shared/host/address';
import type { DaemonInfo, Reached } from '../types.ts';

const deadlineMs = 3_000;
const httpPort = 80;
const httpsPort = 443;

/** Resolves to the reason why the address cannot be reached, or to undefined. */
export type Reach = (host: string, port: number) => Promise<string | undefined>;

export const reach: Reach = async (host, port) =>
  (await tryConnection(host, port, deadlineMs))?.reason;

/** The URLs at which a registry may answer: one without TLS uses either port. */
function urlsOf(registry: string): readonly URL[] {
  if (registry.includes('://')) return [new URL(registry)];
  return [new URL(`https://${registry}`), new URL(`http://${registry}`)];
}

/** Connects to the proxy instead, if the daemon uses one for the URL. */
async function reachUrl(url: URL, info: DaemonInfo, connectTo: Reach): Promise<string | undefined> {
  const { HttpProxy: http, HttpsProxy: https, NoProxy: none } = info;
  const proxy = proxyFor(url, { http, https, none });
  const target = proxy === '' ? url : new URL(proxy);
  const port = Number(target.port) || (target.protocol === 'https:' ? httpsPort : httpPort);
  const problem = await connectTo(target.hostname.replace(/^\[|\]$/g, ''), port);
  return problem === undefined || proxy === '' ? problem : `proxy ${target.host}: ${problem}`;
}

/** The registries and mirrors in the daemon's configuration. Docker Hub is not configured. */
export function reachRegistries(info: DaemonInfo, connectTo: Reach): Promise<readonly Reached[]> {
  const { IndexConfigs } = info.RegistryConfig;
  const hosts = Object.keys(IndexConfigs).filter((name) => name !== 'docker.io');
  const mirrors = Object.values(IndexConfigs).flatMap(({ Mirrors }) => Mirrors);
  return Promise.all(
    [...hosts, ...mirrors].map(async (address) => {
      const problems = await Promise.all(
        urlsOf(address).map((url) => reachUrl(url, info, connectTo)),
      );
      const isReached = problems.includes(undefined);
      return { address, problem: isReached ? undefined : problems[0] };
    }),
  );
}

/** `addresses` are `host[:port]` of managers. */
export function reachPeers(
  addresses: readonly string[],
  connectTo: Reach,
): Promise<readonly Reached[]> {
  return Promise.all(
    addresses.map(async (address) => {
      const { host, port } = parseHostPort(address);
      return { address, problem: await connectTo(host, port) };
    }),
  );
}
