/** The syntax of a route: `HOST[/PATH][:PORT]`. */

export interface Route {
  /** In lower case and ASCII. It may begin with `*.`. */
  readonly host: string;
  /** Empty for the whole host; otherwise with a slash at the start and none at the end. */
  readonly path: string;
  /** Undefined if the user has not named one. */
  readonly port: number | undefined;
}

export const routeSyntax = 'HOST[/PATH][:PORT]';

/** Identifies a route in the cluster: `HOST` or `HOST/PATH`. */
export function routeKey({ host, path }: Pick<Route, 'host' | 'path'>): string {
  return host + path;
}

/** Throws an error that says what is wrong. */
export function parseRoute(text: string): Route {
  const [, host = '', path = '', port] = /^([^/:]*)(\/[^:]*)?(?::(\d+))?$/.exec(text) ?? [];
  if (host === '') throw new Error(`${JSON.stringify(text)} is not ${routeSyntax}`);
  return {
    host: host.toLowerCase(),
    path: path.endsWith('/') ? path.slice(0, -1) : path,
    port: port === undefined ? undefined : Number(port),
  };
}
