/**
 * The addresses of the node on which a published port answers: one, all of a family (`0.0.0.0` or
 * `::`), or all of both families, which has no `hostIp`.
 */
import { isIPv6 } from 'node:net';
import type { PublishedPort } from './types.ts';

export const everyIpv4 = '0.0.0.0';
export const everyIpv6 = '::';

export function isWholeFamily(hostIp: string | undefined): boolean {
  return hostIp === everyIpv4 || hostIp === everyIpv6;
}

/** Whether the two have an address in common. Both must be in canonical form. */
export function hostsOverlap(a: string | undefined, b: string | undefined): boolean {
  if (a === undefined || b === undefined || a === b) return true;
  return (isWholeFamily(a) || isWholeFamily(b)) && isIPv6(a) === isIPv6(b);
}

/**
 * Makes one port without an address of one that is listed for each family of the node. It then gets
 * the same free number in both, and has the form in which it is read back from the kernel.
 */
export function mergeFamilies<Port extends PublishedPort>(
  ports: readonly Port[],
  hasIpv6: boolean,
): Port[] {
  const keyOf = ({ protocol, publishedPort, targetPort }: Port): string =>
    `${publishedPort}:${targetPort}/${protocol}`;
  const keysOn = (address: string): ReadonlySet<string> =>
    new Set(ports.filter(({ hostIp }) => (hostIp ?? address) === address).map(keyOf));
  const [onIpv4, onIpv6] = [keysOn(everyIpv4), keysOn(everyIpv6)];
  const merged = new Set<string>();
  return ports.flatMap((port) => {
    const key = keyOf(port);
    const { hostIp, ...everywhere } = port;
    const isOnAll = onIpv4.has(key) && (onIpv6.has(key) || !hasIpv6);
    if (!isOnAll || (hostIp !== undefined && !isWholeFamily(hostIp))) return [port];
    if (merged.has(key)) return [];
    merged.add(key);
    return [everywhere as Port];
  });
}
