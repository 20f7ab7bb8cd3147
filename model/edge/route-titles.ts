/** How messages and lists name a route. The hosts of the fallback would mean nothing to a user. */
import { fallbackHosts } from './fallback.ts';

/** `key` is `HOST` or `HOST/PATH`. */
export function routeTitle(key: string): string {
  if (key === fallbackHosts.http) return 'fallback (HTTP)';
  return key === fallbackHosts.https ? 'fallback (HTTPS)' : key;
}
