/**
 * Determines the API host of a registry and whether its certificate is verified. Loopback addresses
 * and registries that are configured as insecure may use plain HTTP or any certificate.
 */
import { BlockList, isIP } from 'node:net';
import { ShoalError } from '#lib/errors';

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

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127\.\d+\.\d+\.\d+$/.test(host);
}

/** As in Docker's option, the entries are `host[:port]` or, for addresses, CIDR blocks. */
function isListed(domain: string, insecureRegistries: readonly string[]): boolean {
  const host = hostOf(domain);
  const family = isIP(host);
  return insecureRegistries.some((entry) => {
    const slash = entry.indexOf('/');
    if (slash < 0) return entry === domain;
    if (family === 0) return false;
    const [network = '', bits = ''] = entry.split('/');
    if (isIP(network) === 0 || !/^\d+$/.test(bits)) {
      throw new ShoalError('invalid_argument', `insecure registry ${entry} is not a CIDR block`);
    }
    const block = new BlockList();
    block.addSubnet(network, Number(bits), isIP(network) === 6 ? 'ipv6' : 'ipv4');
    return block.check(host, family === 6 ? 'ipv6' : 'ipv4');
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
