/** The addresses of log servers, as in `tcp://host:514` and `unix:///run/log.sock`. */
import { invalidOption } from './option-values.ts';

interface HostTarget<Kind> {
  readonly kind: Kind;
  /** A name, or an address without brackets. */
  readonly host: string;
  readonly port: number;
}

interface PathTarget<Kind> {
  readonly kind: Kind;
  readonly path: string;
}

export type LogTarget =
  | HostTarget<'tcp'>
  | HostTarget<'tls'>
  | HostTarget<'udp'>
  | PathTarget<'unix'>
  | PathTarget<'unixgram'>;

export type TargetOf<Kind> = Extract<LogTarget, { readonly kind: Kind }>;

export interface TargetRules<Kind> {
  readonly option: string;
  /** The schemes of the driver's addresses and what they stand for. */
  readonly schemes: Readonly<Record<string, Kind>>;
  /** Undefined if the address must name a port. */
  readonly defaultPort: number | undefined;
}

const portMax = 65_535;

export function parseLogTarget<Kind extends LogTarget['kind']>(
  text: string,
  rules: TargetRules<Kind>,
): TargetOf<Kind> {
  const { option, schemes } = rules;
  const [, scheme, rest = ''] = /^([a-z+]+):\/\/(.*)$/s.exec(text) ?? [];
  if (scheme === undefined) {
    throw invalidOption(option, `should be in form proto://address, got ${text}`);
  }
  const kind = Object.hasOwn(schemes, scheme) ? schemes[scheme] : undefined;
  if (kind === undefined) {
    const known = Object.keys(schemes).join(', ');
    throw invalidOption(option, `unsupported scheme: '${scheme}' (known are ${known})`);
  }
  if (kind === 'unix' || kind === 'unixgram') {
    if (/^\/+[^/\0]/.test(rest)) return { kind, path: rest } as TargetOf<Kind>;
    throw invalidOption(option, `"${text}": path is empty or not absolute`);
  }
  return { kind, ...hostAndPortOf(text, rest, rules) } as TargetOf<Kind>;
}

function hostAndPortOf(
  text: string,
  rest: string,
  { option, defaultPort }: TargetRules<unknown>,
): { readonly host: string; readonly port: number } {
  if (/[/?#]/.test(rest))
    throw invalidOption(option, `"${text}" should not contain a path element`);
  const match = /^(?:\[([\da-f:.]+(?:%\w+)?)\]|([\w.-]*))(?::(.*))?$/i.exec(rest);
  if (match === null) throw invalidOption(option, `"${text}" has no valid host`);
  const [, address, name, portText] = match;
  const port = portText === undefined ? defaultPort : portOf(portText);
  if (port === undefined) throw invalidOption(option, `"${text}": invalid port`);
  return { host: address ?? (name || '127.0.0.1'), port };
}

function portOf(text: string): number | undefined {
  const port = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  return port > 0 && port <= portMax ? port : undefined;
}
