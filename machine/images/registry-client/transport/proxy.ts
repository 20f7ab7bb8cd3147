/**
 * Chooses the proxy for a request. Like dockerd, it follows Go's rules for HTTP_PROXY, HTTPS_PROXY
 * and NO_PROXY.
 */

import { isIP } from 'node:net';
import { ShoalError } from '#lib/errors';
import { parseSubnet } from '#lib/ip/ip-address';
import { isLoopback } from '../endpoint.ts';

export interface ProxySettings {
  /** A URL such as `http://user:password@proxy.example:3128`; empty for no proxy. */
  readonly http: string;
  readonly https: string;
  /** Hosts that need no proxy, separated by commas. */
  readonly none: string;
}

const protocols = ['http:', 'https:'];

/** Returns the full URL of a proxy. A bare `host:port` means HTTP. Errors: invalid_argument. */
export function proxyUrl(text: string): string {
  const full = text.includes('://') ? text : `http://${text}`;
  if (URL.canParse(full) && protocols.includes(new URL(full).protocol)) return full;
  const message = `proxy ${maskPassword(text)} is not usable: want http://host:port or https://host:port`;
  throw new ShoalError('invalid_argument', message);
}

/** For messages. Like Docker, it also masks the user name. */
export function maskPassword(text: string): string {
  return text.replace(/^([a-z0-9+.-]{1,16}:\/\/)?[^/@]*@/i, '$1xxxxx:xxxxx@');
}

/** `example.com` matches the domain and its subdomains, `.example.com` only the subdomains. */
function isExcepted(host: string, port: string, entry: string): boolean {
  const [, named = entry, wantedPort] = /^(.*[^:]):(\d+)$/.exec(entry) ?? [];
  const isAddress = isIP(entry.replace(/^\[|\]$/g, '')) !== 0;
  const name = (isAddress ? entry : named).replace(/^\[|\]$/g, '').toLowerCase();
  if (name === '' || (!isAddress && wantedPort !== undefined && wantedPort !== port)) return false;
  if (isIP(host) !== 0) return parseSubnet(name)?.contains(host) ?? false;
  const domain = name.replace(/^\*?\./, '');
  return host.endsWith(`.${domain}`) || (host === domain && domain === name);
}

/** Returns the proxy's URL, or an empty string for a direct connection. */
export function proxyFor(url: URL, proxies: ProxySettings): string {
  const proxy = url.protocol === 'https:' ? proxies.https : proxies.http;
  const host = url.hostname.replace(/^\[|\]$/g, '').toLowerCase();
  if (proxy === '' || isLoopback(host)) return '';
  const port = url.port || (url.protocol === 'https:' ? '443' : '80');
  const exceptions = proxies.none.split(',').map((entry) => entry.trim());
  const isDirect = exceptions.some((entry) => entry === '*' || isExcepted(host, port, entry));
  return isDirect ? '' : proxyUrl(proxy);
}
