/** The types of the values of the options of routes. */
import { portMax } from '../../base/limits.ts';
import type { ValueType } from '../values.ts';
import { isWildcard, parsePath, parseRoute } from './route.ts';

/** The proxy has rules for each of these, so the list is fixed. */
export const responseHeaders = [
  'Strict-Transport-Security',
  'Content-Security-Policy',
  'Content-Security-Policy-Report-Only',
  'X-Frame-Options',
  'X-Content-Type-Options',
  'X-XSS-Protection',
  'X-Robots-Tag',
  'Referrer-Policy',
  'Permissions-Policy',
  'Cross-Origin-Opener-Policy',
  'Cross-Origin-Embedder-Policy',
  'Cross-Origin-Resource-Policy',
  'Access-Control-Allow-Origin',
  'Cache-Control',
  'Server',
  'X-Powered-By',
] as const;

/** The proxy keeps room for this much in each answer. */
export const headersLengthMax = 8_192;
export const authHeadersMax = 20;
export const requestLimitMax = 1_000_000;
/** A limit per second holds as a mean over this time, because a page loads its files at once. */
export const burstSeconds = 10;
export const loginPathPattern = /^\/[\w.~/-]{0,200}(\?[\w.~/%&=+:,@-]{0,500})?$/;
export const headerNamePattern = /^[a-z][\w-]{0,63}$/i;
/** Printable ASCII without `|`, which separates headers. */
export const headerValuePattern = /^[ -{}~]*$/;

/** An unset variable in a stack file gives an empty value, which must not open a route. */
export function filled<T>(type: ValueType<T[]>): ValueType<T[]> {
  const parse = (text: string): T[] => {
    const entries = type.parse(text);
    if (entries.length > 0) return entries;
    throw new Error(`the value is empty: write ${type.syntax}, or remove the label`);
  };
  return { ...type, parse };
}

export const secretName: ValueType<string> = {
  syntax: 'the name of a secret',
  parse: (text) => {
    if (/^[\w.-]{1,255}$/.test(text.trim())) return text.trim();
    // People put the users themselves here, so the error must not repeat the value.
    throw new Error('write the name of a secret that has lines NAME:PASSWORD');
  },
};

export const deniedPath: ValueType<string> = { syntax: 'a path such as /admin', parse: parsePath };

function parseHost(text: string): string {
  const { host, path, port } = parseRoute(text);
  if (path === '' && port === undefined && !isWildcard(host)) return host;
  throw new Error(`${JSON.stringify(text)} is not one host: leave out the port, a path and *`);
}

export const canonicalHost: ValueType<string> = { syntax: 'a host', parse: parseHost };

export interface Login {
  readonly host: string;
  /** Begins with a slash, and may have a query. */
  readonly path: string;
}

export const login: ValueType<Login> = {
  syntax: 'HOST[/PATH][?QUERY]',
  parse: (text) => {
    const [name = ''] = text.trim().split(/[/?]/, 1);
    const rest = text.trim().slice(name.length);
    const path = rest.startsWith('/') ? rest : `/${rest}`;
    if (name === '' || name.includes(':') || !loginPathPattern.test(path)) {
      throw new Error(
        `${JSON.stringify(text.slice(0, 80))} is not the address of a login: give the login service ` +
          'a route, and write its host and the path to ask, such as login.example.com/verify',
      );
    }
    return { host: parseHost(name), path };
  },
};

/** These frame or route a request, or tell the task where it came from. */
const reservedHeaders =
  /^(host|connection|upgrade|expect|te|trailer|keep-alive|content-.*|transfer-encoding|forwarded|x-real-ip|x-forwarded-(for|host|port|proto|prefix))$/;

/** Parses to lower case. */
export const authHeader: ValueType<string> = {
  syntax: 'the name of a header',
  parse: (text) => {
    const name = text.toLowerCase();
    if (!headerNamePattern.test(name)) {
      throw new Error(`${JSON.stringify(text.slice(0, 80))} is not ${authHeader.syntax}`);
    }
    if (!reservedHeaders.test(name.replaceAll('_', '-'))) return name;
    throw new Error(`a login service cannot set ${text}`);
  },
};

function parseHeader(entry: string): [string, string] {
  const [, given = '', value = ''] = /^([^:]*):(.*)$/s.exec(entry) ?? [];
  const name = responseHeaders.find((one) => one.toLowerCase() === given.trim().toLowerCase());
  if (name === undefined) {
    throw new Error(
      `${JSON.stringify(entry.slice(0, 80))} is not NAME: VALUE with one of the names ` +
        responseHeaders.join(', '),
    );
  }
  if (headerValuePattern.test(value.trim())) return [name, value.trim()];
  throw new Error(`the value of ${name} has a character other than printable ASCII`);
}

/** Parses to values by the names of `responseHeaders`. An empty value removes the header. */
export const headers: ValueType<Record<string, string>> = {
  syntax: 'NAME: VALUE; several are separated by "|" or line breaks',
  separator: '|',
  parse: (text) => {
    if (text.length > headersLengthMax) {
      throw new Error(`there are ${text.length} characters, ${headersLengthMax} are allowed`);
    }
    const lines = text.split(/[|\r\n]/).map((line) => line.trim());
    const entries = lines.filter((line) => line !== '').map(parseHeader);
    const twice = entries.find(([name], at) => entries.findIndex(([one]) => one === name) < at);
    if (twice !== undefined) throw new Error(`${twice[0]} is given twice`);
    return Object.fromEntries(entries);
  },
};

export interface RequestLimit {
  readonly requests: number;
  readonly isPerMinute: boolean;
}

export const requestLimit: ValueType<RequestLimit> = {
  syntax: 'REQUESTS/s or REQUESTS/m',
  parse: (text) => {
    const form = /^\s*(\d{1,7})\s*r?\/\s*(?:s|sec|second|(m|min|minute))\s*$/i;
    const [, digits, minute] = form.exec(text) ?? [];
    const requests = Number(digits);
    if (requests >= 1 && requests <= requestLimitMax) return { requests, isPerMinute: !!minute };
    throw new Error(
      `${JSON.stringify(text.slice(0, 80))} is not a limit such as 100/s or 600/m, ` +
        `of 1 to ${requestLimitMax} requests`,
    );
  },
};

export interface FallbackPorts {
  readonly http: number;
  readonly https: number;
}

/** Parses `false` to undefined. */
export const fallbackPorts: ValueType<FallbackPorts | undefined> = {
  syntax: 'HTTP_PORT,HTTPS_PORT, or true for 80,443',
  parse: (text) => {
    const word = text.trim().toLowerCase();
    if (word === 'false') return undefined;
    const ports = /^(\d{1,5})\s*,\s*(\d{1,5})$/.exec(word === 'true' ? '80,443' : word);
    const [http = 0, https = 0] = ports?.slice(1).map(Number) ?? [];
    const isValid = http !== https && [http, https].every((port) => port >= 1 && port <= portMax);
    if (isValid) return { http, https };
    throw new Error(
      `${JSON.stringify(text.slice(0, 80))} is not the two ports on which the tasks take HTTP ` +
        'and HTTPS, such as 80,443',
    );
  },
};
