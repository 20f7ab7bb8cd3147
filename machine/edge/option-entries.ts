/**
 * Turns the options of a route into entries of HAProxy's maps. All keys contain a digest of the
 * options, so one change of `routes.map` switches a route from one complete set to the next.
 */

import { bitsOf, type IpBlock, parseIpBlock } from '#lib/ip/ip-block';
import { sha256Hex } from '#lib/sha256';
import { passwordSalt } from '#model/edge/password-digest';
import { unescapedPath } from '#model/settings/types/route';
import { burstSeconds, responseHeaders } from '#model/settings/types/route-options';
import { RouteOptions } from '#proto/gen/shoal';
import type { EdgeRoute } from './types.ts';

/** A route's entry has a letter for each option. A protection without its entries refuses all. */
export const letters = {
  closed: 'X',
  allow: 'A',
  deny: 'D',
  canonical: 'C',
  perSecond: 'S',
  perMinute: 'M',
  users: 'U',
  login: 'Q',
  strip: 'P',
  headers: 'H',
  log: 'L',
  affinity: 'K',
} as const;
export type Option = keyof typeof letters;

/** The proxy compares at most this many bytes of a path with the denied paths. */
export const deniedBytesMax = 4_096;

type Entry = readonly [key: string, value: string];

export interface OptionEntries {
  /** `LETTERS:ID:OWNER`, or empty for a route without options. */
  readonly summary: string;
  /** For `options.map`. */
  exact(): readonly Entry[];
  /** For `prefixes.map`. */
  prefixes(): readonly Entry[];
}

const noOptions = RouteOptions.create();
const noEntries: OptionEntries = { summary: '', exact: () => [], prefixes: () => [] };

/** `guardedPaths` are those of the protected routes below this one. */
export function optionEntries(
  route: EdgeRoute,
  guardedPaths: readonly string[],
  usersKey: string,
): OptionEntries {
  const { owner, host, path, lots, options = noOptions } = route;
  if (options === noOptions && guardedPaths.length + lots.length === 0) return noEntries;
  const { allow, users, limit, isLimitPerMinute, authHost, authPath, authHeaders } = options;
  const prefix = options.strip ? path : '';
  const stripped = prefix === '' ? [] : options.denyPaths.map((one) => prefix + one);
  const denied = [...options.denyPaths, ...stripped, ...guardedPaths];
  const values = {
    canonical: options.canonical === host ? '' : options.canonical,
    limit: limit === 0 ? '' : `${limit * (isLimitPerMinute ? 1 : burstSeconds)}`,
    salt: users.length === 0 ? '' : passwordSalt(usersKey, owner),
    login: authHost && base64(`${authHost} ${authPath} ${authHeaders.join(',')}`),
    prefix,
    headers: Object.keys(options.headers).length === 0 ? '' : base64(headerFields(options)),
  };
  const has: Record<Option, unknown> = {
    closed: options.isClosed,
    allow: allow.length,
    deny: denied.length,
    canonical: values.canonical,
    perSecond: limit && !isLimitPerMinute,
    perMinute: limit && isLimitPerMinute,
    users: users.length,
    login: values.login,
    strip: prefix,
    headers: values.headers,
    log: options.log,
    affinity: lots.length,
  };
  const flags = Object.entries(letters).map(([name, letter]) =>
    has[name as Option] ? letter : '',
  );
  const id = sha256Hex(JSON.stringify([allow, denied, users, values])).slice(0, 20);
  return {
    summary: `${flags.join('')}:${id}:${owner}`,
    exact: () => [
      ...Object.entries(values).flatMap(([name, value]): Entry[] =>
        value === '' ? [] : [[`${id}:${name}`, value]],
      ),
      ...users.map(({ name, digest }): Entry => [`${digest}:${id}`, base64(name)]),
    ],
    prefixes: () =>
      [
        ...allow
          .flatMap((text) => parseIpBlock(text) ?? [])
          .map(unmapped)
          .flatMap(hexPrefixes),
        ...denied.flatMap(deniedKeys),
      ].map((key): Entry => [`${id}:${key}`, '1']),
  };
}

/**
 * The path as `deniedPathRules` reads it, in hexadecimal. HAProxy knows only the case of ASCII
 * letters, so a path with others has a key for each usual spelling.
 */
function deniedKeys(path: string): string[] {
  const given = `${unescapedPath(path)}/`.replaceAll(/[. ]{1,16}\//g, '/');
  return [given, given.toLowerCase(), given.toUpperCase()]
    .flatMap((one) => [one, one.normalize('NFC'), one.normalize('NFD')])
    .map((one) =>
      one
        .replace(/[ıİ]/g, 'i')
        .replaceAll('ſ', 's')
        .replace(/[A-Z\u212A]/g, (letter) => letter.toLowerCase()),
    )
    .map((one) => Buffer.from(one).toString('hex', 0, deniedBytesMax).toUpperCase());
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}

/** One field for each of `responseHeaders`: `=VALUE` sets the header, and `-` removes it. */
function headerFields({ headers }: RouteOptions): string {
  return responseHeaders
    .map((name) => (headers[name] === undefined ? '' : headers[name] ? `=${headers[name]}` : '-'))
    .join('|');
}

/** The rules read ::ffff:192.0.2.1 as 192.0.2.1. */
function unmapped(block: IpBlock): IpBlock {
  if (block.first >> 32n !== 0xffffn) return block;
  return { family: 4, first: BigInt.asUintN(32, block.first), prefix: block.prefix - 96 };
}

/**
 * The at most eight beginnings that the addresses of a block have in hexadecimal. Each follows the
 * number of digits of a whole address, which tells the families apart.
 */
export function hexPrefixes({ family, first, prefix }: IpBlock): string[] {
  const digits = Math.ceil(prefix / 4);
  const start = first >> BigInt(bitsOf(family) - 4 * digits);
  return Array.from({ length: 2 ** (4 * digits - prefix) }, (_, offset) => {
    const hex = (start + BigInt(offset)).toString(16).toUpperCase().padStart(digits, '0');
    return `${bitsOf(family) / 4}:${hex.slice(0, digits)}`;
  });
}
