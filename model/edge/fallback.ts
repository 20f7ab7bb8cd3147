/**
 * The fallback gets the hosts that have no route. It counts as two routes, one for each port, so
 * that its tasks start, drain and are listed like those of other routes.
 */

/** No request and no other route can have these hosts. */
export const fallbackHosts = { http: '*:80', https: '*:443' } as const;

export function isFallback({ host }: { readonly host: string }): boolean {
  return host === fallbackHosts.http || host === fallbackHosts.https;
}
