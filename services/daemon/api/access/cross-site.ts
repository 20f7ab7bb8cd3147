/**
 * Recognizes requests that another site has caused. A browser adds its client certificate to them,
 * as it would add a cookie.
 */
import type { IncomingHttpHeaders } from 'node:http';

/** `isPage` allows a link that the user follows, but no frame. */
export function isCrossSite(headers: IncomingHttpHeaders, isPage: boolean): boolean {
  const { origin, host, 'sec-fetch-site': site = 'none', 'sec-fetch-dest': target } = headers;
  if (origin !== undefined && origin !== `https://${host}`) return true;
  // `same-site` includes the ports that services publish on this node.
  if (site === 'none' || site === 'same-origin') return false;
  return !(isPage && target === 'document');
}
