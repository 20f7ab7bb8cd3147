/** The syntax of a route: `HOST[/PATH][:PORT]`. */
import { portMax } from '../../base/limits.ts';

export interface Route {
  /** In lower case and ASCII. It may begin with `*.`. */
  readonly host: string;
  /** Empty for the whole host; otherwise with a slash at the start and none at the end. */
  readonly path: string;
  /** Undefined if the user has not named one. */
  readonly port: number | undefined;
}

/** The label of a service that lists its routes. */
export const routeLabel = 'shoal.route';

export const routeSyntax = 'HOST[/PATH][:PORT]';

/** The limits of DNS. */
const hostLengthMax = 253;
const labelLengthMax = 63;
/** Each task stores the paths of its routes, and each node receives them. */
export const pathLengthMax = 200;
/** A longer text is cut in messages. */
const quotedLengthMax = 80;

/** The edge answers these paths itself. */
const reservedPaths = new Map<string, string>([
  ['/.shoal', 'health checks'],
  ['/.well-known/acme-challenge', 'the challenges of certificate authorities'],
]);

/** Identifies a route in the cluster: `HOST` or `HOST/PATH`. */
export function routeKey({ host, path }: Pick<Route, 'host' | 'path'>): string {
  return host + path;
}

/** The port that all entries have. Undefined if there are none, or if they differ. */
export function sharedPort(ports: readonly number[]): number | undefined {
  return new Set(ports).size === 1 ? ports[0] : undefined;
}

/** The port of a route that names none. `targets` are those of the published TCP ports. */
export function defaultPortAmong(targets: readonly number[]): number {
  return sharedPort(targets) ?? 80;
}

export function isWildcard(host: string): boolean {
  return host.startsWith('*.');
}

/** The wildcard that stands for the host, or is the host. Undefined for a single label. */
export function wildcardOver(host: string): string | undefined {
  const dot = host.indexOf('.');
  return dot < 0 ? undefined : `*${host.slice(dot)}`;
}

/** Throws an error that says what is wrong. */
export function parseRoute(text: string): Route {
  const refuse = (reason: string): never => {
    const shown = text.length > quotedLengthMax ? `${text.slice(0, quotedLengthMax)}…` : text;
    throw new Error(`${JSON.stringify(shown)} is not a route: ${reason}`);
  };
  const mistake = formMistake(text);
  if (mistake !== undefined) return refuse(mistake);
  const parts = /^([^/:]*)(\/[^:]*)?(?::([^:]*))?$/.exec(text);
  if (parts === null) return refuse(`write ${routeSyntax}, such as shop.example.com/api:8080`);
  const [, name = '', prefix = '', port] = parts;
  const host = asciiHost(name);
  const path = prefix.replace(/\/$/, '');
  const problem = hostProblem(host) ?? pathProblem(path) ?? portProblem(port);
  if (problem !== undefined) return refuse(problem);
  return { host, path, port: port === undefined ? undefined : Number(port) };
}

/**
 * Parses a path that may have any letters and escapes, to the form that a browser sends. Throws an
 * error that says what is wrong.
 */
export function parsePath(text: string): string {
  const path = unescapedPath(text).replace(/\/$/, '');
  // Servers disagree about what these characters mean in a path. A space must be escaped.
  const [foreign] = /[\p{C}\uFFFD%;?#\\]/u.exec(path) ?? /\s/.exec(text) ?? [];
  const problem = foreign
    ? `it cannot contain ${characterName(foreign)}`
    : pathProblem(path.replace(/[^-/.*\w]/g, '_'));
  if (problem === undefined && path.startsWith('/'))
    return encodeURI(path).replace(/[,:]/g, encodeURIComponent);
  const reason = problem ?? 'write / and a name, such as /admin';
  throw new Error(`${JSON.stringify(text.slice(0, quotedLengthMax))} is not a path: ${reason}`);
}

/** Leaves a path with a broken escape as it is. */
export function unescapedPath(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}

const addressAdvice = 'a route needs a DNS name, not an IP address';

/** Recognizes what people write instead of a route. */
function formMistake(text: string): string | undefined {
  const [, scheme] = /^([a-z][a-z0-9+]{0,15}:\/\/)/i.exec(text) ?? [];
  if (scheme !== undefined) return `leave out ${scheme} and write ${routeSyntax}`;
  if (/^\[|^[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*$/i.test(text)) return addressAdvice;
  if (/^[^/:]+:\d+\//.test(text)) return `the port of the tasks comes last: write ${routeSyntax}`;
  return undefined;
}

/** Converts a name as browsers do. An invalid one is left for `hostProblem`. */
export function asciiHost(name: string): string {
  const prefix = isWildcard(name) ? '*.' : '';
  const rest = name.slice(prefix.length);
  // In a URL, other ASCII characters would end the host, or escape a character of it.
  const isInternational = /\P{ASCII}/u.test(rest) && /^[-.a-zA-Z0-9\P{ASCII}]+$/u.test(rest);
  const url = `http://${rest}/`;
  const ascii = isInternational && URL.canParse(url) ? new URL(url).hostname : rest;
  return prefix + ascii.replace(/[A-Z]/g, (letter) => letter.toLowerCase()).replace(/\.$/, '');
}

export function hostProblem(host: string): string | undefined {
  if (host === '') return `it has no host: write ${routeSyntax}`;
  if (host.length > hostLengthMax) {
    return `the host has ${host.length} characters, ${hostLengthMax} are allowed`;
  }
  const name = isWildcard(host) ? host.slice(2) : host;
  if (name.includes('*')) return '* can only be the whole first part of a name: *.example.com';
  const [foreign] = /[^-.a-z0-9]/u.exec(name) ?? [];
  if (foreign !== undefined) {
    return `a host has only letters, digits, hyphens and dots, not ${characterName(foreign)}`;
  }
  const labels = name.split('.');
  // Clients take a name that ends in a number for an IPv4 address.
  if (/^(\d+|0x[0-9a-f]*)$/.test(labels.at(-1) ?? '')) return addressAdvice;
  if (isWildcard(host) && labels.length < 2) {
    return 'clients accept a wildcard only below a name of two parts or more: *.example.com';
  }
  return labels.map(labelProblem).find((problem) => problem !== undefined);
}

function labelProblem(label: string): string | undefined {
  if (label === '') return 'the host begins with a dot, or has two dots in a row';
  if (label.length > labelLengthMax) {
    return `a part of the host has ${label.length} characters, ${labelLengthMax} are allowed`;
  }
  const hasOuterHyphen = label.startsWith('-') || label.endsWith('-');
  return hasOuterHyphen ? 'a part of the host begins or ends with a hyphen' : undefined;
}

function pathProblem(path: string): string | undefined {
  if (path.length > pathLengthMax) {
    return `the path has ${path.length} characters, ${pathLengthMax} are allowed`;
  }
  if (path.includes('*')) return 'a path includes everything below it: leave out the *';
  const [foreign] = /[^-/._~a-zA-Z0-9]/u.exec(path) ?? [];
  if (foreign !== undefined) {
    return `a path has only letters, digits and - . _ ~ /, not ${characterName(foreign)}`;
  }
  const segments = path.split('/').slice(1);
  if (segments.some((segment) => ['', '.', '..'].includes(segment))) {
    return 'a path cannot contain //, /./ or /../';
  }
  for (const [reserved, purpose] of reservedPaths) {
    if (`${path}/`.startsWith(`${reserved}/`)) return `${reserved} is reserved for ${purpose}`;
  }
  return undefined;
}

function portProblem(port: string | undefined): string | undefined {
  if (port === undefined || (/^[1-9]\d*$/.test(port) && Number(port) <= portMax)) return undefined;
  return `the port of the tasks is a number from 1 to ${portMax}`;
}

/** Characters that may be invisible are named by their code. */
function characterName(character: string): string {
  if (character === ' ') return 'a space (a comma separates routes)';
  if (/^[!-~]$/.test(character)) return JSON.stringify(character);
  return `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
}
