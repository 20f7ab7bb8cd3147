/**
 * Determines the API host of a registry and whether its certificate is verified. Loopback addresses
 * and registries that are configured as insecure may use plain HTTP or any certificate.
 */

import { isIP } from 'node:net';
import { ShoalError } from '#lib/errors';
import { parseSubnet } from '#lib/ip/ip-address';

export type Scheme = 'https' | 'http';

export interface RegistryEndpoint {
  /** The name in image names and in the node's configuration: `HOST[:PORT]`. */
  readonly registry: string;
  /** `host:port` for URLs. */
  readonly host: string;
  /** Tried in this order until one works. */
  readonly schemes: readonly Scheme[];
  /** Whether to accept any certificate. */
  readonly insecure: boolean;
}

/** Docker Hub's API is not at the host in its image names. */
export const hubDomain = 'docker.io';
const hubHost = 'registry-1.docker.io';

function hostOf(domain: string): string {
  return domain.replace(/:\d+$/, '').replace(/^\[|\]$/g, '');
}

export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127\.\d+\.\d+\.\d+$/.test(host);
}

/** As in Docker's option, the entries are `host[:port]` or, for addresses, CIDR blocks. */
function isListed(domain: string, insecureRegistries: readonly string[]): boolean {
  const host = hostOf(domain);
  return insecureRegistries.some((entry) => {
    if (!entry.includes('/')) return entry === domain;
    if (isIP(host) === 0) return false;
    const block = parseSubnet(entry);
    if (block !== undefined) return block.contains(host);
    throw new ShoalError('invalid_argument', `insecure registry ${entry} is not a CIDR block`);
  });
}

export function resolveEndpoint(
  domain: string,
  insecureRegistries: readonly string[],
): RegistryEndpoint {
  if (domain === hubDomain) {
    return { registry: domain, host: hubHost, schemes: ['https'], insecure: false };
  }
  const insecure = isLoopback(hostOf(domain)) || isListed(domain, insecureRegistries);
  const schemes: readonly Scheme[] = insecure ? ['https', 'http'] : ['https'];
  return { registry: domain, host: domain, schemes, insecure };
}

/** `url` is an origin, such as `https://mirror.example:5000`. */
export function mirrorEndpoint(
  url: string,
  insecureRegistries: readonly string[],
): RegistryEndpoint {
  const { host, protocol } = new URL(url);
  const scheme = protocol === 'http:' ? 'http' : 'https';
  return { ...resolveEndpoint(host, insecureRegistries), schemes: [scheme] };
}
