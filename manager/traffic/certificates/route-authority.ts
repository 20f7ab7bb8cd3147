/**
 * Creates and renews the swarm's authority for routes. It is not the swarm's root, so the certificate
 * of a route means nothing between nodes, and a rotation of that root changes nothing for browsers.
 */
import { newId } from '#lib/ids';
import type { Random } from '#lib/random';
import { certificateInfo, createRoot } from '#lib/tls/certificate';
import { generateKey } from '#lib/tls/keys';
import { routeAuthorities, routeAuthorityOf } from '#model/edge/certificates';
import type { ResourceWriter } from '#model/stored/stored-kind';
import type { RouteAuthority } from '#proto/gen/swarm';

const dayMs = 86_400_000;
/** As long as the swarm's root. */
const validMs = 20 * 365 * dayMs;

/** Returns the authority. Creates it if the swarm has none. */
export function ensureRouteAuthority(
  tx: ResourceWriter,
  nowMs: number,
  random: Random,
): RouteAuthority {
  return routeAuthorityOf(tx) ?? renewRouteAuthority(tx, nowMs, random);
}

/**
 * Gives the authority a new root certificate, or creates it. The key and the name stay, so clients
 * accept the routes' certificates with the former root or the new one, and can change at any time.
 */
export function renewRouteAuthority(
  tx: ResourceWriter,
  nowMs: number,
  random: Random,
): RouteAuthority {
  const stored = routeAuthorityOf(tx);
  // Clients find a root by its name, and may trust those of several swarms.
  const commonName = stored
    ? certificateInfo(stored.certPem).commonName
    : `Shoal routes ${newId(random)}`;
  const validity = { notBeforeMs: nowMs - dayMs, notAfterMs: nowMs + validMs };
  const authority = createRoot(stored?.keyPem ?? generateKey(), { commonName }, validity, random);
  routeAuthorities.put(tx, routeAuthorities.kind, authority);
  return authority;
}
