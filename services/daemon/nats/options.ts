/** The `--nats-*` options of shoald. Errors never quote a URL, which may hold a password. */

import { explain, ShoalError } from '#lib/errors';
import { parseDuration } from '#lib/text/duration';
import { parseBytes } from '#lib/text/units';
import { nsPerMs } from '#lib/time-units';
import { type StreamKind, streamKinds } from './broker.ts';

export const natsOptions = {
  'nats-url': { type: 'string' },
  'nats-creds': { type: 'string' },
  'nats-tlscacert': { type: 'string' },
  'nats-tlscert': { type: 'string' },
  'nats-tlskey': { type: 'string' },
  'nats-domain': { type: 'string' },
  'nats-exclude': { type: 'string' },
  'nats-max-age': { type: 'string' },
  'nats-max-size': { type: 'string' },
  'nats-replicas': { type: 'string' },
  'nats-stats-interval': { type: 'string' },
} as const;

type OptionName = keyof typeof natsOptions;

export const natsUsage = `Archive in NATS JetStream (streams: ${streamKinds.join(', ')}):
      --nats-url string                      Comma-separated servers:
                                             nats://host[:port] or tls://...
      --nats-creds string                    File with user:password, a token,
                                             an NKey seed or NATS credentials
      --nats-tlscacert string                Trust only servers of this CA
      --nats-tlscert string                  Path to a client certificate
      --nats-tlskey string                   Path to its key
      --nats-domain string                   JetStream domain of the streams
      --nats-exclude string                  Comma-separated streams that this
                                             node does not send
      --nats-max-age string                  Age limits of the streams
                                             (default "7d,audit=90d")
      --nats-max-size string                 Size limits of the streams
                                             (default "256m,logs=1g")
      --nats-replicas number                 Servers that keep each stream
                                             (default 1)
      --nats-stats-interval duration         Time between the samples of a task
                                             (default 30s)
`;

export interface NatsServer {
  /** Without credentials. */
  readonly url: string;
  /** Without the brackets of an IPv6 address. */
  readonly host: string;
  readonly requiresTls: boolean;
  /** A token if there is no password. */
  readonly user: string;
  readonly password: string;
}

type PerStream = Partial<Record<StreamKind, number>>;

export interface NatsOptions {
  readonly servers: readonly NatsServer[];
  /** Paths; empty if not given. */
  readonly files: Readonly<Record<'creds' | 'ca' | 'cert' | 'key', string>>;
  /** Empty for the domain of the server that the node connects to. */
  readonly domain: string;
  readonly excluded: readonly StreamKind[];
  /** Only what the user has set: defaults must not undo what an operator has set in NATS. */
  readonly ageMsMax: PerStream;
  readonly bytesMax: PerStream;
  readonly replicas: number | undefined;
  readonly statsIntervalMs: number;
}

const defaultPort = '4222';
const secondMs = 1_000;
const dayMs = 86_400_000;
const mebibyte = 1024 * 1024;

/** Zero means no limit. */
export function ageMsMaxOf({ ageMsMax }: NatsOptions, kind: StreamKind): number {
  return ageMsMax[kind] ?? (kind === 'audit' ? 90 : 7) * dayMs;
}

export function bytesMaxOf({ bytesMax }: NatsOptions, kind: StreamKind): number {
  return bytesMax[kind] ?? (kind === 'logs' ? 1024 : 256) * mebibyte;
}

function itemsOf(text: string): readonly string[] {
  return text === '' ? [] : text.split(',').map((item) => item.trim());
}

function parseServer(text: string): NatsServer {
  const full = text.includes('://') ? text : `nats://${text}`;
  const form = 'nats://[user:password@]host[:port] or tls://…, with a percent-encoded password';
  if (!URL.canParse(full)) throw new Error(`each server must be ${form}`);
  const { protocol, hostname, port, username, password, pathname, search, hash } = new URL(full);
  const hasMore = pathname.length > 1 || search !== '' || hash !== '';
  if (!['nats:', 'tls:'].includes(protocol) || hostname === '' || port === '0' || hasMore) {
    throw new Error(`each server must be ${form}`);
  }
  return {
    url: `${protocol}//${hostname}:${port || defaultPort}`,
    host: hostname.replace(/^\[|\]$/g, ''),
    requiresTls: protocol === 'tls:',
    user: decodeURIComponent(username),
    password: decodeURIComponent(password),
  };
}

function parseKind(text: string): StreamKind {
  const kind = streamKinds.find((known) => known === text);
  if (kind !== undefined) return kind;
  throw new Error(`unknown stream "${text}": choose from ${streamKinds.join(', ')}`);
}

/** Parses `VALUE,stream=VALUE,…`. A bare value applies to the streams that are not named. */
function parsePerStream(text: string, parse: (value: string) => number): PerStream {
  const all: PerStream = {};
  const named: PerStream = {};
  for (const item of itemsOf(text)) {
    const at = item.indexOf('=');
    const value = parse(item.slice(at + 1));
    if (at >= 0) named[parseKind(item.slice(0, at))] = value;
    else for (const kind of streamKinds) all[kind] = value;
  }
  return { ...all, ...named };
}

function parseInterval(text: string): number {
  const ms = /^\d{1,4}d$/.test(text)
    ? Number.parseInt(text, 10) * dayMs
    : parseDuration(text) / nsPerMs;
  if (ms < secondMs) throw new Error(`${text} is too short: the minimum is 1s`);
  return Math.round(ms);
}

function parseAge(text: string): number {
  return text === '0' ? 0 : parseInterval(text);
}

function parseSize(text: string): number {
  const bytes = parseBytes(text);
  if (bytes === 0 || (bytes >= mebibyte && Number.isSafeInteger(bytes))) return bytes;
  throw new Error(`${text} must be between 1m and 8000t, or 0 for no limit`);
}

function parseReplicas(text: string): number | undefined {
  if (text === '') return undefined;
  if (/^[1-5]$/.test(text)) return Number(text);
  throw new Error(`${text} must be a number from 1 to 5`);
}

/** The domain becomes one token of the subjects of requests. */
function parseDomain(text: string): string {
  if (!/[\s.*>]/.test(text)) return text;
  throw new Error('must be a name without spaces, dots, "*" and ">"');
}

function invalid(name: OptionName, problem: string): ShoalError {
  return new ShoalError('invalid_argument', `--${name}: ${problem}\nSee 'shoald --help'.`);
}

/** `given` returns an option's value, or ''. The result is undefined without `--nats-url`. */
export function natsOptionsOf(given: (name: OptionName) => string): NatsOptions | undefined {
  const parsed = <T>(name: OptionName, parse: (text: string) => T): T => {
    try {
      return parse(given(name));
    } catch (error) {
      throw invalid(name, explain(error));
    }
  };
  const needs = (name: OptionName, other: OptionName): void => {
    if (given(name) !== '' && given(other) === '') throw invalid(name, `needs --${other}`);
  };
  for (const name of Object.keys(natsOptions)) needs(name as OptionName, 'nats-url');
  if (given('nats-url') === '') return undefined;
  needs('nats-tlscert', 'nats-tlskey');
  needs('nats-tlskey', 'nats-tlscert');
  const servers = parsed('nats-url', (text) => itemsOf(text).map(parseServer));
  if (given('nats-creds') !== '' && servers.some(({ user }) => user !== '')) {
    throw invalid('nats-creds', '--nats-url has credentials too: remove one of them');
  }
  return {
    servers,
    files: {
      creds: given('nats-creds'),
      ca: given('nats-tlscacert'),
      cert: given('nats-tlscert'),
      key: given('nats-tlskey'),
    },
    domain: parsed('nats-domain', parseDomain),
    excluded: parsed('nats-exclude', (text) => itemsOf(text).map(parseKind)),
    ageMsMax: parsed('nats-max-age', (text) => parsePerStream(text, parseAge)),
    bytesMax: parsed('nats-max-size', (text) => parsePerStream(text, parseSize)),
    replicas: parsed('nats-replicas', parseReplicas),
    statsIntervalMs: parsed('nats-stats-interval', (text) => parseInterval(text || '30s')),
  };
}
